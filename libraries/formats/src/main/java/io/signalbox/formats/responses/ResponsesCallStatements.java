package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares what the events of a stream say about its local calls. A stream states each call up to
 * four times, and clients differ in the statement that they execute. Instances are not thread-safe.
 */
final class ResponsesCallStatements {
  private final List<ObjectNode> expected;

  /** The calls that have been added and are not done, by their output index. */
  private final Map<Integer, OpenCall> open = new HashMap<>();

  private int added;
  private int done;

  private record OpenCall(JsonNode expected, StringBuilder input) {}

  private ResponsesCallStatements(List<ObjectNode> expected) {
    this.expected = expected;
  }

  /** Returns whether every event agrees with the calls of the response. */
  static boolean agree(List<ServerSentEvents.Event> events, JsonNode response) {
    ResponsesCallStatements statements = new ResponsesCallStatements(calls(response));
    return events.stream().allMatch(it -> statements.accept(it.type(), it.data()))
        && statements.open.values().stream().allMatch(ResponsesCallStatements::hasWholeInput);
  }

  private static List<ObjectNode> calls(JsonNode response) {
    return objects(response, "output").stream().filter(ResponsesHostedTools::isClientCall).toList();
  }

  private boolean accept(String type, JsonNode data) {
    int index = data.path("output_index").asInt(-1);
    if (data.has("response")) {
      List<ObjectNode> listed = calls(data.path("response"));
      return listed.isEmpty() || read(listed).equals(read(expected));
    }
    if (ResponsesHostedTools.isClientCall(data.path("item"))) {
      return switch (type) {
        case "response.output_item.added" -> add(index, data.path("item"));
        case "response.output_item.done" -> finish(index, data.path("item"));
        default -> false;
      };
    }
    OpenCall call = open.get(index);
    if (call == null) {
      return !ResponsesHostedTools.isClientCallEvent(type);
    }
    boolean isAboutCall =
        isAbsentOrSame(data, "item_id", string(call.expected(), "id"))
            && isAbsentOrSame(data, "name", string(call.expected(), "name"));
    return isAboutCall
        && switch (type) {
          case "response.function_call_arguments.delta",
              "response.custom_tool_call_input.delta" -> {
            call.input().append(string(data, "delta"));
            yield true;
          }
          case "response.function_call_arguments.done", "response.custom_tool_call_input.done" ->
              isAbsentOrSame(data, inputField(call.expected()), input(call.expected()));
          default -> false;
        };
  }

  private boolean add(int index, JsonNode item) {
    if (added == expected.size() || open.containsKey(index)) {
      return false;
    }
    JsonNode call = expected.get(added++);
    open.put(index, new OpenCall(call, new StringBuilder(input(item))));
    boolean awaitsInput = item.path(inputField(call)).isTextual() || !item.has(inputField(call));
    return isSame(awaitsInput ? shallowCopy(item).put(inputField(call), input(call)) : item, call);
  }

  private boolean finish(int index, JsonNode item) {
    OpenCall call = open.remove(index);
    return done < expected.size()
        && isSame(item, expected.get(done++))
        && (call == null || (isSame(item, call.expected()) && hasWholeInput(call)));
  }

  /** Some servers send no deltas. */
  private static boolean hasWholeInput(OpenCall call) {
    return call.input().isEmpty() || input(call.expected()).contentEquals(call.input());
  }

  private static boolean isAbsentOrSame(JsonNode data, String field, String value) {
    return !data.hasNonNull(field) || value.equals(data.get(field).textValue());
  }

  private static String inputField(JsonNode call) {
    return string(call, "type").equals(ResponsesCallKind.CUSTOM.itemType) ? "input" : "arguments";
  }

  private static String input(JsonNode call) {
    return string(call, inputField(call));
  }

  private static boolean isSame(JsonNode one, JsonNode other) {
    return ResponsesLocalCalls.read(one).equals(ResponsesLocalCalls.read(other));
  }

  private static List<LocalToolCall> read(List<ObjectNode> calls) {
    return calls.stream().map(ResponsesLocalCalls::read).toList();
  }
}
