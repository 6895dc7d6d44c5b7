package io.signalbox.agents.guardrail.content;

import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the fields that hold Base64 media or encrypted reasoning. */
final class MediaFields {
  private static final Set<String> MEDIA_OBJECTS = Set.of("inlinedata", "inputaudio", "audio");
  private static final Set<String> URL_FIELDS = Set.of("url", "imageurl", "filedata");
  private static final Set<String> ENCRYPTED = Set.of("redacted_thinking", "reasoning.encrypted");
  private static final Pattern TEXT_MEDIA =
      Pattern.compile(
          "(?i)\\s*(text/|application/([\\w.-]+\\+)?(x-)?(json|xml|yaml|javascript|python|sql|sh)\\b)");

  /** What a string holds. */
  enum Kind {
    TEXT,
    BASE64_TEXT,
    OPAQUE
  }

  private MediaFields() {}

  /** Classifies a string field of an object that the API defines. */
  static Kind classify(ContentPosition owner, ContentPosition field) {
    String key = field.key();
    String text = field.value().asText();
    if (key.equals("data") && ENCRYPTED.contains(owner.type())) {
      return Kind.OPAQUE;
    }
    int start = ContentEncoding.payloadStart(text);
    if (start > 0 && URL_FIELDS.contains(key) && text.startsWith(";base64,", start - 8)) {
      return classify(text.substring("data:".length(), start), text, start);
    }
    boolean isMedia =
        switch (key) {
          case "data" -> owner.type().equals("base64") || MEDIA_OBJECTS.contains(owner.key());
          case "result" -> owner.type().equals("image_generation_call");
          default -> key.equals("filedata");
        };
    return isMedia ? classify(mediaType(owner), text, 0) : Kind.TEXT;
  }

  private static Kind classify(String mediaType, String text, int start) {
    for (int i = start; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > 'z' || !(Character.isLetterOrDigit(c) || "+/=-_\r\n".indexOf(c) >= 0)) {
        return Kind.TEXT;
      }
    }
    return TEXT_MEDIA.matcher(mediaType).lookingAt() ? Kind.BASE64_TEXT : Kind.OPAQUE;
  }

  private static String mediaType(ContentPosition owner) {
    return owner.children().stream()
        .filter(it -> it.key().equals("mediatype") || it.key().equals("mimetype"))
        .map(it -> it.value().asText())
        .findFirst()
        .orElse("");
  }
}
