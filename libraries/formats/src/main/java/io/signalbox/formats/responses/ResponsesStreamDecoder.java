package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
        JsonNode unexplained =
            Json.object().put("message", "The response failed without a reason.");
        yield fail(Json.object().set("error", cause.isObject() ? cause : unexplained));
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
          while (!unannounced.isEmpty() && unannounced.firstEntry().getValue().done) {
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
        if (item != null && !item.done) {
          item.callInput.append(string(data, "delta"));
        }
      }
      default -> {}
    }
  }

  private void appendText(String itemType, String partType, JsonNode data, Listener listener) {
    int index = indexOf(data);
    ResponsesStreamedItem item =
        itemAt(index, () -> typed(itemType).put("id", string(data, "item_id")));
    JsonNode part = data.path(partType.equals("summary_text") ? "summary_index" : "content_index");
    boolean isNext = !unannounced.isEmpty() && unannounced.firstKey() == index;
    item.appendText(partType, part.asInt(), string(data, "delta"), isNext, listener);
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
    return items.isEmpty() || items.lastEntry().getValue().done ? nextIndex() : items.lastKey();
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
          item.clientCall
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
    var clientCalls = items.values().stream().filter(it -> it.clientCall);
    List<ObjectNode> streamed = clientCalls.map(ResponsesStreamedItem::toJson).toList();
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

  /** One output item while its events arrive. Instances are not thread-safe. */
  private static final class ResponsesStreamedItem {
    /** The text of one part, or the input of a call, so far. */
    private record Piece(String type, StringBuilder text) {}

    private final SortedMap<Integer, Piece> summary = new TreeMap<>();
    private final SortedMap<Integer, Piece> content = new TreeMap<>();
    private final StringBuilder callInput = new StringBuilder();
    private ObjectNode item;
    private boolean done;
    private boolean clientCall;

    /** The number of characters that the listener has received. */
    private int announced;

    /** Whether the listener missed a delta, so that it must wait for the complete item. */
    private boolean missedDelta;

    private @Nullable Piece lastAnnounced;

    ResponsesStreamedItem(ObjectNode item) {
      this.item = item;
      this.clientCall = ResponsesHostedTools.isClientCall(item);
    }

    String type() {
      return string(item, "type");
    }

    /** Returns whether the item has text or reasoning for the listener. */
    boolean isReadable() {
      return isReasoning() || type().equals("message");
    }

    private boolean isReasoning() {
      return type().equals("reasoning");
    }

    void complete(ObjectNode completed) {
      item = completed;
      done = true;
      clientCall |= ResponsesHostedTools.isClientCall(completed);
      summary.clear();
      content.clear();
      callInput.setLength(0);
    }

    /**
     * Adds text to a part.
     *
     * @param current whether all earlier items are complete, so that the listener may get the text
     */
    void appendText(
        String partType, int partIndex, String delta, boolean current, Listener listener) {
      if (done || delta.isEmpty()) {
        return;
      }
      boolean inSummary = partType.equals("summary_text");
      SortedMap<Integer, Piece> parts = inSummary ? summary : content;
      Piece piece = parts.computeIfAbsent(partIndex, _ -> new Piece(partType, new StringBuilder()));
      piece.text().append(delta);
      if (partType.equals("refusal") || (inSummary && !content.isEmpty())) {
        return;
      }
      missedDelta |= !current || parts.lastKey() != partIndex || (!inSummary && !summary.isEmpty());
      if (!missedDelta) {
        boolean separate = isReasoning() && lastAnnounced != null && !lastAnnounced.equals(piece);
        announce(separate ? ResponsesReasoning.PART_SEPARATOR + delta : delta, listener);
        lastAnnounced = piece;
      }
    }

    /** Gives the listener whatever the complete item holds beyond the deltas that it received. */
    void announceRest(Listener listener) {
      String text =
          isReasoning()
              ? ResponsesReasoning.text(item)
              : ResponsesProviderCodec.messageBlocks(item).stream()
                  .map(it -> it instanceof ContentBlock.Text part ? part.text() : "")
                  .collect(Collectors.joining());
      if (text.length() > announced) {
        announce(text.substring(announced), listener);
      }
      if (isReasoning()) {
        ResponsesReasoning.read(item).ifPresent(listener::onReasoningEnd);
      }
    }

    private void announce(String text, Listener listener) {
      announced += text.length();
      if (isReasoning()) {
        listener.onReasoning(text);
      } else {
        listener.onText(text);
      }
    }

    /** Returns the item with everything that has arrived. */
    ObjectNode toJson() {
      ObjectNode assembled = shallowCopy(item);
      writeParts(assembled, "summary", summary);
      writeParts(assembled, "content", content);
      if (!callInput.isEmpty()) {
        assembled.put(
            type().equals("custom_tool_call") ? "input" : "arguments", callInput.toString());
      }
      return assembled;
    }

    private static void writeParts(
        ObjectNode item, String field, SortedMap<Integer, Piece> pieces) {
      if (!pieces.isEmpty()) {
        ArrayNode parts = item.putArray(field);
        for (Piece piece : pieces.values()) {
          parts.add(
              typed(piece.type())
                  .put(ResponsesEventWriter.textField(piece.type()), piece.text().toString()));
        }
      }
    }
  }
}
