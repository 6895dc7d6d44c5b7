package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.Json;
import java.util.Optional;
import java.util.stream.Stream;

/** Formats the events of one stream and numbers them. Instances are not thread-safe. */
final class ResponsesEventWriter {
  private final StringBuilder pending = new StringBuilder();
  private final boolean enabled;
  private int sequence;

  /** Creates a writer. One that is not enabled serves a response that is not streamed. */
  ResponsesEventWriter(boolean enabled) {
    this.enabled = enabled;
  }

  /** Creates a writer that continues a stream at this sequence number. */
  static ResponsesEventWriter from(int sequence) {
    ResponsesEventWriter writer = new ResponsesEventWriter(true);
    writer.sequence = sequence;
    return writer;
  }

  /** The place of a content part or a summary part in the response. */
  record PartPosition(int outputIndex, String itemId, boolean summary, int partIndex) {
    ObjectNode toEvent() {
      var event = Json.object().put("item_id", itemId).put("output_index", outputIndex);
      return event.put(summary ? "summary_index" : "content_index", partIndex);
    }

    String partEvent() {
      return summary ? "reasoning_summary_part" : "content_part";
    }
  }

  /** Returns the events that were written since the last call. */
  String take() {
    String events = pending.toString();
    pending.setLength(0);
    return events;
  }

  void open(JsonNode emptyResponse) {
    lifecycle("created", emptyResponse);
    lifecycle("in_progress", emptyResponse);
  }

  void lifecycle(String name, JsonNode response) {
    write(name, Json.object().set("response", response));
  }

  /** Writes all events of a complete item. */
  void item(int index, ObjectNode item) {
    if (!enabled) {
      return;
    }
    ObjectNode empty = shallowCopy(item);
    if (item.has("status")) {
      empty.put("status", "in_progress");
    }
    switch (string(item, "type")) {
      case "message", "reasoning" -> {
        Stream.of("summary", "content")
            .filter(it -> item.path(it).isArray())
            .forEach(empty::putArray);
        itemAdded(index, empty);
        parts(index, item, true);
        parts(index, item, false);
      }
      case "function_call" -> call(index, item, empty, "function_call_arguments", "arguments");
      case "custom_tool_call" -> call(index, item, empty, "custom_tool_call_input", "input");
      default -> itemAdded(index, empty);
    }
    itemDone(index, item);
  }

  private void parts(int index, JsonNode item, boolean summary) {
    int partIndex = 0;
    for (ObjectNode part : objects(item, summary ? "summary" : "content")) {
      PartPosition position = new PartPosition(index, string(item, "id"), summary, partIndex++);
      ObjectNode empty = shallowCopy(part);
      String type = string(part, "type");
      if (part.has("annotations")) {
        empty.putArray("annotations");
      }
      boolean hasText = textEvent(type).isPresent();
      partAdded(position, hasText ? empty.put(textField(type), "") : part);
      if (hasText) {
        delta(position, type, string(part, textField(type)));
      }
      partDone(position, part);
    }
  }

  private void call(int index, JsonNode item, ObjectNode empty, String event, String field) {
    itemAdded(index, empty.put(field, ""));
    ObjectNode position =
        Json.object().put("item_id", string(item, "id")).put("output_index", index);
    write(event + ".delta", shallowCopy(position).put("delta", string(item, field)));
    write(
        event + ".done",
        position.put("name", string(item, "name")).put(field, string(item, field)));
  }

  void itemAdded(int index, JsonNode item) {
    write("output_item.added", Json.object().put("output_index", index).set("item", item));
  }

  void itemDone(int index, JsonNode item) {
    write("output_item.done", Json.object().put("output_index", index).set("item", item));
  }

  void partAdded(PartPosition position, JsonNode emptyPart) {
    write(position.partEvent() + ".added", position.toEvent().set("part", emptyPart));
  }

  void delta(PartPosition position, String partType, String delta) {
    writeText(partType, ".delta", position.toEvent().put("delta", delta));
  }

  void partDone(PartPosition position, JsonNode part) {
    int annotationIndex = 0;
    for (ObjectNode annotation : objects(part, "annotations")) {
      var event = position.toEvent().put("annotation_index", annotationIndex++);
      write("output_text.annotation.added", event.set("annotation", annotation));
    }
    String type = string(part, "type");
    writeText(
        type, ".done", position.toEvent().put(textField(type), string(part, textField(type))));
    write(position.partEvent() + ".done", position.toEvent().set("part", part));
  }

  private void writeText(String partType, String suffix, ObjectNode data) {
    if (partType.equals("output_text")) {
      data.putArray("logprobs");
    }
    textEvent(partType).ifPresent(it -> write(it + suffix, data));
  }

  private static Optional<String> textEvent(String partType) {
    return switch (partType) {
      case "output_text", "refusal", "reasoning_text" -> Optional.of(partType);
      case "summary_text" -> Optional.of("reasoning_summary_text");
      default -> Optional.empty();
    };
  }

  /** Returns the field in which a part of this type has its text. */
  static String textField(String partType) {
    return partType.equals("refusal") ? "refusal" : "text";
  }

  private void write(String name, ObjectNode data) {
    if (enabled) {
      pending.append(
          ServerSentEvents.typed(
              typed("response." + name).put("sequence_number", sequence++).setAll(data)));
    }
  }
}
