package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads a provider's event stream. The response in the final event is the body. The items that were
 * collected on the way stand in for its output if it has none, or if the stream breaks.
 */
final class ResponsesStreamDecoder implements StreamDecoder {
  private final NavigableMap<Integer, ResponsesStreamedItem> items = new TreeMap<>();

  /** The items with text or reasoning that the listener has not yet received in full. */
  private final NavigableMap<Integer, ResponsesStreamedItem> unannounced = new TreeMap<>();

  private ObjectNode response =
      Json.object().put("object", "response").put("status", "in_progress");
  private boolean complete;
  private Optional<JsonNode> error = Optional.empty();

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    String event = optionalString(data, "type").orElse(type);
    if (event.equals("error")
        || event.equals("response.error")
        || (data.hasNonNull("error") && !event.startsWith("response."))) {
      return fail(data.hasNonNull("error") ? data : Json.object().set("error", data));
    }
    if (complete || !data.isObject()) {
      return Release.AFTER_JOURNAL;
    }
    return switch (event) {
      case "response.created", "response.queued", "response.in_progress" -> {
        response = shallowCopy(data.path("response")).put("status", "in_progress");
        yield release(data, event);
      }
      case "response.completed", "response.incomplete" -> {
        end(event, data);
        complete = true;
        yield Release.AFTER_JOURNAL;
      }
      case "response.failed" -> {
        end(event, data);
        JsonNode cause = response.path("error");
        yield fail(
            Json.object()
                .set(
                    "error",
                    cause.isObject()
                        ? cause
                        : Json.object().put("message", "The response failed without a reason.")));
      }
      default -> {
        collect(event, data, listener);
        yield release(data, event);
      }
    };
  }

  private Release fail(JsonNode cause) {
    error = error.or(() -> Optional.of(cause));
    return Release.NEVER;
  }

  private void end(String event, JsonNode data) {
    if (data.path("response").isObject()) {
      response = shallowCopy(data.path("response"));
    } else {
      response.remove("status");
    }
    if (!response.hasNonNull("status")) {
      response.put("status", event.substring("response.".length()));
    }
  }

  private void collect(String event, JsonNode data, Listener listener) {
    switch (event) {
      case "response.output_item.added" -> {
        if (data.path("item") instanceof ObjectNode item) {
          itemAt(data.path("output_index").asInt(nextIndex()), () -> item);
        }
      }
      case "response.output_item.done" -> {
        if (data.path("item") instanceof ObjectNode item) {
          itemAt(indexOf(data), () -> item).complete(item);
          while (!unannounced.isEmpty() && unannounced.firstEntry().getValue().isDone()) {
            unannounced.pollFirstEntry().getValue().announceRest(listener);
          }
        }
      }
      case "response.output_text.delta" -> appendText("message", "output_text", data, listener);
      case "response.refusal.delta" -> appendText("message", "refusal", data, listener);
      case "response.reasoning_text.delta" ->
          appendText("reasoning", "reasoning_text", data, listener);
      case "response.reasoning_summary_text.delta" ->
          appendText("reasoning", "summary_text", data, listener);
      case "response.function_call_arguments.delta", "response.custom_tool_call_input.delta" -> {
        ResponsesStreamedItem item = items.get(indexOf(data));
        if (item != null && !item.isDone()) {
          item.appendCallInput(string(data, "delta"));
        }
      }
      default -> {}
    }
  }

  private void appendText(String itemType, String partType, JsonNode data, Listener listener) {
    int index = indexOf(data);
    ResponsesStreamedItem item =
        itemAt(index, () -> typed(itemType).put("id", string(data, "item_id")));
    item.appendText(
        partType,
        data.path(partType.equals("summary_text") ? "summary_index" : "content_index").asInt(),
        string(data, "delta"),
        !unannounced.isEmpty() && unannounced.firstKey() == index,
        listener);
  }

  private ResponsesStreamedItem itemAt(int index, Supplier<ObjectNode> initial) {
    return items.computeIfAbsent(
        index,
        _ -> {
          ResponsesStreamedItem item = new ResponsesStreamedItem(initial.get());
          if (item.isReadable()) {
            unannounced.put(index, item);
          }
          return item;
        });
  }

  /** Some servers leave out the index. Their events belong to the item that is open. */
  private int indexOf(JsonNode data) {
    if (data.path("output_index").isNumber()) {
      return data.path("output_index").intValue();
    }
    return items.isEmpty() || items.lastEntry().getValue().isDone() ? nextIndex() : items.lastKey();
  }

  private int nextIndex() {
    return items.isEmpty() ? 0 : items.lastKey() + 1;
  }

  private Release release(JsonNode data, String event) {
    ResponsesStreamedItem item = items.get(indexOf(data));
    boolean held;
    if (data.has("response")) {
      held =
          objects(data.path("response"), "output").stream()
              .anyMatch(ResponsesHostedTools::isClientCall);
    } else if (data.has("item")) {
      held = ResponsesHostedTools.isClientCall(data.path("item"));
    } else if (item != null && data.has("output_index")) {
      held =
          item.isClientCall()
              || (ResponsesHostedTools.isClientCallEvent(event)
                  && !event.startsWith("response." + item.type()));
    } else {
      held = ResponsesHostedTools.isClientCallEvent(event);
    }
    return held ? Release.AFTER_JOURNAL : Release.NOW;
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public Optional<JsonNode> error() {
    return error;
  }

  @Override
  public ObjectNode body() {
    ObjectNode body = shallowCopy(response);
    if (objects(body, "output").isEmpty() || (!complete && error.isEmpty() && !items.isEmpty())) {
      ArrayNode output = body.putArray("output");
      items.values().forEach(it -> output.add(it.toJson()));
    } else {
      addOmittedCalls(body);
    }
    return body;
  }

  /** Some clients execute the calls that were streamed, even if the final event lacks them. */
  private void addOmittedCalls(ObjectNode body) {
    List<ObjectNode> streamed =
        items.values().stream()
            .filter(ResponsesStreamedItem::isClientCall)
            .map(ResponsesStreamedItem::toJson)
            .toList();
    List<ObjectNode> output = objects(body, "output");
    List<ObjectNode> listed = output.stream().filter(ResponsesHostedTools::isClientCall).toList();
    if (streamed.size() > listed.size()) {
      Set<String> ids =
          listed.stream().map(it -> string(it, "call_id")).collect(Collectors.toSet());
      body.putArray("output")
          .addAll(output)
          .addAll(streamed.stream().filter(it -> !ids.contains(string(it, "call_id"))).toList());
    }
  }
}
