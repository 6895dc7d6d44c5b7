package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges the chunks of one choice of a streamed completion. */
final class ChatChoiceMerger {
  private final ObjectNode fields = Json.object();
  private final ChatDeltaMerger message = new ChatDeltaMerger();
  private final ChatDeltaMerger logprobs = new ChatDeltaMerger();
  private final List<ChatDeltaMerger> calls = new ArrayList<>();

  /** The position in {@link #calls} of the latest call with each of the server's indexes. */
  private final Map<Integer, Integer> positions = new HashMap<>();

  private final Map<String, Integer> positionsById = new HashMap<>();
  private boolean hasDeltas;
  private boolean isIrregular;

  /** Merges a choice of a chunk and returns its delta. */
  JsonNode merge(JsonNode choice) {
    // Some servers send their whole response as one event.
    JsonNode delta = choice.path(hasDeltas || choice.has("delta") ? "delta" : "message");
    hasDeltas |= delta.isObject();
    isIrregular |= delta.isObject() && !choice.has("delta");
    for (Map.Entry<String, JsonNode> field : choice.properties()) {
      switch (field.getKey()) {
        case "delta", "message", "index" -> {}
        case "logprobs" -> logprobs.merge("logprobs", field.getValue());
        default -> ChatChunkMerger.keepLatest(fields, field.getKey(), field.getValue());
      }
    }
    for (Map.Entry<String, JsonNode> field : delta.properties()) {
      if (!field.getKey().equals("tool_calls")) {
        message.merge(field.getKey(), field.getValue());
      } else if (field.getValue().isArray()) {
        field.getValue().forEach(this::mergeCall);
      }
    }
    return delta;
  }

  private void mergeCall(JsonNode call) {
    if (!call.isObject()) {
      return;
    }
    JsonNode index = call.path("index");
    String id = string(call.path("id"));
    int position = position(call, id);
    if (position == calls.size()) {
      calls.add(new ChatDeltaMerger());
    } else {
      // Clients concatenate a repeated id or name.
      isIrregular |= !id.isEmpty() || !string(call.path("function").path("name")).isEmpty();
    }
    isIrregular |= !index.isInt() || index.intValue() != position;
    if (index.isInt()) {
      positions.put(index.intValue(), position);
    }
    if (!id.isEmpty()) {
      positionsById.put(id, position);
    }
    calls.get(position).merge(call);
  }

  /** Some servers give every call the same index or none, so a name can also start a new call. */
  private int position(JsonNode call, String id) {
    JsonNode index = call.path("index");
    int known =
        index.isInt()
            ? positions.getOrDefault(index.intValue(), -1)
            : positionsById.getOrDefault(id, calls.size() - 1);
    if (known < 0) {
      return calls.size();
    }
    if (string(call.path("function").path("name")).isEmpty()) {
      return known;
    }
    String knownId = calls.get(known).string("id");
    boolean isNew =
        (!id.isEmpty() && !knownId.isEmpty() && !id.equals("null"))
            ? !id.equals(knownId)
            : (!index.isInt() || !ChatParts.isUnset(call.path("function").path("arguments")))
                && hasWholeArguments(known);
    return isNew ? calls.size() : known;
  }

  private boolean hasWholeArguments(int position) {
    ChatDeltaMerger call = calls.get(position);
    return call.mayEndObject("function", "arguments")
        && ChatFormat.arguments(call.build().at("/function/arguments")).isObject();
  }

  boolean isFinished() {
    return !ChatFinishReasons.word(fields).isEmpty();
  }

  /** Returns whether a client that merges deltas in the standard way would get another message. */
  boolean isIrregular() {
    return isIrregular;
  }

  boolean hasRole() {
    return !message.string("role").isEmpty();
  }

  ObjectNode build(int index) {
    ObjectNode built = message.build();
    for (ChatDeltaMerger call : calls) {
      built.withArrayProperty("tool_calls").add(call.build().<JsonNode>without("index"));
    }
    ObjectNode choice = Json.object().put("index", index).set("message", built);
    choice.setAll(logprobs.build());
    return choice.setAll(fields.deepCopy());
  }
}
