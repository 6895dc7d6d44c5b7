package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Separates the content of one message from its structure. A name is structural only in an object
 * that the API defines. Any other value is content as a whole, whatever names it has inside.
 */
final class MessageWalker {
  private final List<ContentField> own = new ArrayList<>();
  private final List<ContentField> untrusted = new ArrayList<>();
  private final List<ContentPosition> logprobs = new ArrayList<>();

  /** The author of a value. */
  enum Source {
    /** The author of the instructions, or the model. */
    OWN,
    USER,
    TOOL
  }

  List<ContentField> own() {
    return own;
  }

  List<ContentField> untrusted() {
    return untrusted;
  }

  List<ContentPosition> logprobs() {
    return logprobs;
  }

  /** Reads a message, an item or a plain text. */
  void readMessage(ContentPosition message, Source source) {
    if (message.value().isObject()) {
      readObject(message, source);
    } else {
      add(ContentField.of(message, ContentEncoding.PLAIN), source);
    }
  }

  /** Reads a field that no API defines. */
  void readUnknown(ContentPosition field, Source source) {
    if (field.value().isTextual() || field.value().isContainerNode()) {
      add(ContentField.labelled(field), source);
    }
  }

  private void readObject(ContentPosition object, Source outer) {
    String type = object.type();
    String role = object.value().path("role").asText();
    boolean isResult =
        type.endsWith("_result")
            || type.endsWith("_output")
            || role.equals("tool")
            || role.equals("function");
    for (ContentPosition field : object.children()) {
      boolean fromTool = isResult || ContentVocabulary.RESULTS.contains(field.key());
      readField(object, field, fromTool ? Source.TOOL : outer);
    }
  }

  private void readField(ContentPosition object, ContentPosition field, Source source) {
    String key = field.key();
    if (ContentVocabulary.LOGPROBS.contains(key)) {
      logprobs.add(field);
    } else if (field.value().isTextual()) {
      readString(object, field, source);
    } else if (ContentVocabulary.CONTAINERS.contains(key)) {
      readContainer(field, key, source);
    } else if (ContentVocabulary.TEXTS.contains(key) || key.equals("arguments")) {
      add(ContentField.of(field, ContentEncoding.PLAIN), source);
    } else if (!key.equals("tools") || !ContentVocabulary.TOOL_LISTS.contains(object.type())) {
      readUnknown(field, source);
    }
  }

  private void readString(ContentPosition object, ContentPosition field, Source source) {
    String key = field.key();
    if (ContentVocabulary.STRUCTURAL.contains(key)) {
      return;
    }
    MediaFields.Kind kind = MediaFields.classify(object, field);
    if (kind == MediaFields.Kind.OPAQUE) {
      return;
    }
    if (kind == MediaFields.Kind.BASE64_TEXT) {
      add(ContentField.of(field, ContentEncoding.BASE64_TEXT), source);
    } else if (key.equals("arguments")) {
      add(ContentField.of(field, ContentEncoding.JSON_STRING), source);
    } else if (ContentVocabulary.TEXTS.contains(key)
        || ContentVocabulary.CONTAINERS.contains(key)) {
      add(ContentField.of(field, ContentEncoding.PLAIN), source);
    } else {
      readUnknown(field, source);
    }
  }

  private void readContainer(ContentPosition at, String key, Source source) {
    if (at.value().isArray()) {
      at.children().forEach(it -> readContainer(it, key, source));
    } else if (at.value().isObject() && isDefinedByApi(at, key, source)) {
      readObject(at, source);
    } else {
      add(ContentField.of(at, ContentEncoding.PLAIN), source);
    }
  }

  /** A tool may return any JSON in the place where an API expects typed parts. */
  private static boolean isDefinedByApi(ContentPosition object, String key, Source source) {
    if (!key.equals("content") && !key.startsWith("output")) {
      return true;
    }
    return source == Source.TOOL
        ? ContentVocabulary.RESULT_PARTS.contains(object.type())
        : !object.type().isEmpty() || object.value().has("parts") || object.value().has("role");
  }

  private void add(ContentField field, Source source) {
    JsonNode value = field.position().value();
    if (!value.isNull() && !(value.isContainerNode() && value.isEmpty())) {
      (source == Source.OWN ? own : untrusted).add(field);
    }
  }
}
