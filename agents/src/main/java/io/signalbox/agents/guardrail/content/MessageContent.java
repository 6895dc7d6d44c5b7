package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The content of one message that has one level of trust. It has no ids or cache markers, so it is
 * equal whenever a client resends the message.
 */
public final class MessageContent {
  private final List<ContentField> fields;
  private final ContentOrigin origin;
  private final int index;
  private final Optional<String> unreadableType;
  private final ArrayNode content = Json.MAPPER.createArrayNode();

  MessageContent(
      List<ContentField> fields, ContentOrigin origin, int index, Optional<String> unreadableType) {
    this.unreadableType = unreadableType;
    this.fields = List.copyOf(fields);
    this.origin = origin;
    this.index = index;
    fields.forEach(it -> content.add(it.content()));
  }

  /** Returns the values to inspect. They must not be changed. */
  public JsonNode content() {
    return content;
  }

  /** Returns the author of the content. */
  public ContentOrigin origin() {
    return origin;
  }

  /** Returns whether a notice can stand in for a part without making the request invalid. */
  public boolean takesNotices() {
    return origin.kind() != ContentOrigin.Kind.DEFINITION
        && (unreadableType.isEmpty() || enclosingBlock().isPresent());
  }

  /** Returns the indexes of the parts that a JSON pointer into {@link #content} refers to. */
  public List<Integer> partsAt(String pointer) {
    return pointer.isEmpty()
        ? IntStream.range(0, fields.size()).boxed().toList()
        : List.of(JsonPointer.compile(pointer).getMatchingIndex());
  }

  /** Returns a copy of the content, which may be redacted, with notices in place of some parts. */
  public JsonNode withNotices(JsonNode redacted, Map<Integer, String> notices) {
    ArrayNode copy = Json.MAPPER.createArrayNode().addAll((ArrayNode) redacted);
    notices.forEach((part, notice) -> copy.set(part, fields.get(part).standIn(notice)));
    return copy;
  }

  /** Returns the block of a message that holds a file, as the element of a list. */
  private Optional<ContentPosition> enclosingBlock() {
    return path().stream()
        .skip(2)
        .filter(it -> it.value().isObject() && it.parent().orElseThrow().value().isArray())
        .reduce((_, inner) -> inner);
  }

  /** A file's field cannot hold text, so a text block of the same API replaces its block. */
  private static void replaceFile(ContentPosition block, String notice) {
    ObjectNode text = Json.object();
    if (!block.type().isEmpty()) {
      boolean isResponses = block.path().getFirst().name().equals("input");
      text.put("type", isResponses ? "input_text" : "text");
    }
    ((ArrayNode) block.parent().orElseThrow().value())
        .set(Integer.parseInt(block.name()), text.put("text", notice));
  }

  /** Returns the media type of content that detectors cannot read, such as a binary file. */
  public Optional<String> unreadableType() {
    return unreadableType;
  }

  /** Converts a JSON pointer into {@link #content} to one into the request or response. */
  public String locate(String pointer) {
    if (unreadableType.isPresent()) {
      return fields.getFirst().position().pointer();
    }
    if (pointer.isEmpty()) {
      List<ContentPosition> path = path();
      return path.get(index < 0 ? 0 : Math.min(1, path.size() - 1)).pointer();
    }
    JsonPointer parsed = JsonPointer.compile(pointer);
    ContentField field = fields.get(parsed.getMatchingIndex());
    ContentPosition position = field.position();
    return (field.isLabelled() ? position.parent().orElseThrow() : position).pointer()
        + parsed.tail();
  }

  /** Returns the positions from a top-level field down to the first value. */
  List<ContentPosition> path() {
    return fields.getFirst().position().path();
  }

  /** Returns the place in the conversation, or -1 for instructions and other top-level fields. */
  int index() {
    return index;
  }

  /** Writes a redacted copy of the content to the document, and returns what has changed. */
  List<ContentPosition> write(JsonNode redacted) {
    if (unreadableType.isPresent()) {
      replaceFile(enclosingBlock().orElseThrow(), redacted.path(0).asText());
      return List.of(fields.getFirst().position());
    }
    List<ContentPosition> changed = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      if (!redacted.path(i).equals(content.get(i))) {
        fields.get(i).write(redacted.path(i));
        changed.add(fields.get(i).position());
      }
    }
    return changed;
  }
}
