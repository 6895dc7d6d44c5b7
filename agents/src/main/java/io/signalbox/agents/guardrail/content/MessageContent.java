package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The content of one message that has one level of trust. It has no ids or cache markers, so it is
 * equal whenever a client resends the message.
 */
public final class MessageContent {
  private final List<ContentField> fields;
  private final boolean isOwn;
  private final int index;
  private final Optional<String> unreadableType;
  private final ArrayNode content = Json.MAPPER.createArrayNode();

  MessageContent(
      List<ContentField> fields, boolean isOwn, int index, Optional<String> unreadableType) {
    this.unreadableType = unreadableType;
    this.fields = List.copyOf(fields);
    this.isOwn = isOwn;
    this.index = index;
    fields.forEach(it -> content.add(it.content()));
  }

  /** Returns the values to inspect. They must not be changed. */
  public JsonNode content() {
    return content;
  }

  /** Returns whether these are instructions or the model's own earlier words. */
  public boolean isOwn() {
    return isOwn;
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
      List<ContentPosition> path = fields.getFirst().position().path();
      return path.get(index < 0 ? 0 : Math.min(1, path.size() - 1)).pointer();
    }
    JsonPointer parsed = JsonPointer.compile(pointer);
    ContentField field = fields.get(parsed.getMatchingIndex());
    ContentPosition position = field.position();
    return (field.isLabelled() ? position.parent().orElseThrow() : position).pointer()
        + parsed.tail();
  }

  /** Returns the place in the conversation, or -1 for instructions and other top-level fields. */
  int index() {
    return index;
  }

  /** Writes a redacted copy of the content to the document, and returns what has changed. */
  List<ContentPosition> write(JsonNode redacted) {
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
