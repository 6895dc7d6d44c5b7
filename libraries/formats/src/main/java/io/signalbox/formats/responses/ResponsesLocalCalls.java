package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The local calls among a response's items. A call of an unknown kind is named after its type. */
public final class ResponsesLocalCalls implements LocalCallFormat {

  private static final String COMPUTER_CALL = "computer_call";
  private static final List<String> ACTIONS = List.of("action", "actions");
  private static final List<String> ENVELOPE = List.of("id", "call_id", "type", "status");

  @Override
  public List<CallGroup> find(ObjectNode body) {
    List<CallSite> sites = calls(body).stream().map(it -> new CallSite(read(it), it)).toList();
    return sites.isEmpty() ? List.of() : List.of(new CallGroup(body, sites));
  }

  private static List<ObjectNode> calls(JsonNode response) {
    return objects(response, "output").stream().filter(ResponsesHostedTools::isClientCall).toList();
  }

  static LocalToolCall read(JsonNode item) {
    return readKind(item).withNamespace(optionalString(item, "namespace"));
  }

  private static LocalToolCall readKind(JsonNode item) {
    String id = optionalString(item, "call_id").orElse(string(item, "id"));
    String type = string(item, "type");
    if (type.equals(COMPUTER_CALL)) {
      return LocalToolCall.parse(id, "computer", shallowCopy(item).retain(ACTIONS).toString());
    }
    return ResponsesCallKind.ofItem(type)
        .map(
            kind ->
                kind == ResponsesCallKind.CUSTOM
                    ? LocalToolCall.freeForm(id, kind.nameIn(item), string(item, "input"))
                    : LocalToolCall.parse(id, kind.nameIn(item), kind.arguments(item)))
        .orElseGet(
            () -> LocalToolCall.parse(id, type, shallowCopy(item).remove(ENVELOPE).toString()));
  }

  @Override
  public boolean edit(CallSite site, JsonNode arguments) {
    ObjectNode item = site.item();
    Optional<ResponsesCallKind> kind = ResponsesCallKind.ofItem(string(item, "type"));
    if (kind.isEmpty()) {
      item.remove(site.call().arguments().propertyStream().map(Map.Entry::getKey).toList());
      item.setAll(shallowCopy(arguments).remove(ENVELOPE));
      return true;
    }
    if (kind.get() == ResponsesCallKind.CUSTOM
        && !arguments.path(LocalToolCall.INPUT).isTextual()) {
      return false;
    }
    Optional<ObjectNode> fields = kind.get().itemFields(arguments.toString());
    fields.ifPresent(item::setAll);
    return fields.isPresent();
  }

  /** The notice comes last, because a call must directly follow its reasoning item. */
  @Override
  public void deny(CallGroup group, Denial denial) {
    ArrayNode output = group.owner().withArrayProperty("output");
    int first = denial.removeFrom(output);
    if (denial.addsPlaceholder()) {
      output.insert(
          first,
          typed("function_call")
              .put("id", "fc_" + denial.placeholderId())
              .put("call_id", denial.placeholderId())
              .put("name", PLACEHOLDER_TOOL)
              .put("arguments", "{}")
              .put("status", "completed"));
    }
    List<ObjectNode> parts = List.of(ResponsesStreamEncoder.textPart(denial.notice()));
    if (!denial.notice().isEmpty()) {
      output.add(ResponsesStreamEncoder.message("msg_notice_" + denial.id(), "completed", parts));
    }
  }

  @Override
  public boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body) {
    return new ResponsesCallStatements(calls(body)).agree(events);
  }

  @Override
  public String rewriteEvents(
      List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite) {
    ResponsesStreamDecoder decoder = new ResponsesStreamDecoder();
    List<ServerSentEvents.Event> kept = new ArrayList<>();
    JsonNode firstHeld = MissingNode.getInstance();
    ServerSentEvents.Event last = events.getLast();
    for (ServerSentEvents.Event event : events) {
      JsonNode data = event.data();
      boolean isFree =
          decoder.accept(event.type(), data, StreamDecoder.Listener.NONE)
              == StreamDecoder.Release.NOW;
      if (isFree && (firstHeld.isMissingNode() || isEarlier(data, firstHeld))) {
        kept.add(event);
      } else if (firstHeld.isMissingNode()) {
        firstHeld = data;
      }
      last = data.path("response").isObject() ? event : last;
    }
    ObjectNode body = decoder.body();
    ObjectNode changed = rewrite.apply(body);
    var items = objects(body, "output").stream();
    long position = items.takeWhile(it -> !ResponsesHostedTools.isClientCall(it)).count();
    var successors = kept.stream().mapToInt(it -> it.data().path("sequence_number").asInt() + 1);
    int sequence = successors.reduce(firstHeld.path("sequence_number").asInt(), Math::max);
    ResponsesEventWriter writer = ResponsesEventWriter.from(sequence);
    int index = firstHeld.path("output_index").asInt((int) position);
    for (ObjectNode item : objects(changed, "output").stream().skip(position).toList()) {
      writer.item(index++, item);
    }
    if (last.data().at("/response/output").isEmpty()) {
      // This provider leaves the items out of its last event, and the earlier ones are not at hand.
      changed.putArray("output");
    }
    writer.lifecycle(last.type().substring(last.type().indexOf('.') + 1), changed);
    return kept.stream().map(it -> it.raw().text()).collect(Collectors.joining()) + writer.take();
  }

  private static boolean isEarlier(JsonNode event, JsonNode other) {
    return event.path("output_index").asInt(Integer.MAX_VALUE) < other.path("output_index").asInt();
  }

  /**
   * Compares what the events of a stream say about its local calls. A stream states each call up to
   * four times, and clients differ in the statement that they execute. Instances are not
   * thread-safe.
   */
  private static final class ResponsesCallStatements {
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
    boolean agree(List<ServerSentEvents.Event> events) {
      return events.stream().allMatch(it -> accept(it.type(), it.data()))
          && open.values().stream().allMatch(ResponsesCallStatements::hasWholeInput);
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
      return isSame(
          awaitsInput ? shallowCopy(item).put(inputField(call), input(call)) : item, call);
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
}
