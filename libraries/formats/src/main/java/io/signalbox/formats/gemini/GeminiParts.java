package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.anthropic.ToolInputs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.net.URLConnection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts single parts, which look the same in requests and in responses. */
final class GeminiParts {
  private static final String UNKNOWN_TYPE = "application/octet-stream";

  /** The fields that describe a part's data. Any other field is the data. */
  static final Set<String> ANNOTATIONS =
      Set.of(
          "thought",
          GeminiSignatures.FIELD,
          "partMetadata",
          "videoMetadata",
          "speechMetadata",
          "mediaResolution",
          "mediaProcessing");

  /** Only Google can read its own file store and YouTube videos. */
  private static final Pattern GOOGLE_ONLY =
      Pattern.compile(
          "(?!https?://)|https?://(generativelanguage\\.googleapis\\.com|([a-z]+\\.)?youtube\\.com|youtu\\.be)/");

  /** Returns the name of the field that holds the part's data, or {@code text} if there is none. */
  static String kind(JsonNode part) {
    for (Map.Entry<String, JsonNode> field : part.properties()) {
      String name = GeminiFields.camelCase(field.getKey());
      if (field.getValue().isObject() && !ANNOTATIONS.contains(name)) {
        return name;
      }
    }
    return "text";
  }

  static String text(JsonNode part) {
    return GeminiFields.get(part, "text").asText();
  }

  static boolean isThought(JsonNode part) {
    return part.path("thought").asBoolean();
  }

  /** Reads the value of {@code inlineData} or {@code fileData}. */
  static ContentBlock.Media readMedia(JsonNode data) {
    String uri = GeminiFields.get(data, "fileUri").asText();
    String type = GeminiFields.get(data, "mimeType").asText();
    ContentBlock.MediaSource source;
    if (uri.isEmpty()) {
      source =
          new ContentBlock.MediaSource.Inline(
              GeminiFields.standardBase64(GeminiFields.get(data, "data").asText()));
    } else if (GOOGLE_ONLY.matcher(uri).lookingAt()) {
      source = new ContentBlock.MediaSource.Uploaded(ModelApi.GEMINI, uri);
    } else {
      source = new ContentBlock.MediaSource.Url(uri);
    }
    String mediaType = type.isEmpty() ? typeByExtension(uri).orElse(UNKNOWN_TYPE) : type;
    return ContentBlock.Media.of(
        mediaType, source, Optional.ofNullable(GeminiFields.get(data, "displayName").textValue()));
  }

  static ObjectNode writeMedia(ContentBlock.Media media) {
    ObjectNode part = Json.object();
    switch (media.source()) {
      case ContentBlock.MediaSource.Inline it ->
          part.putObject("inlineData").put("mimeType", media.mediaType()).put("data", it.base64());
      case ContentBlock.MediaSource.Url it -> part.set("fileData", file(media, it.url()));
      case ContentBlock.MediaSource.Uploaded it -> part.set("fileData", file(media, it.fileId()));
    }
    return part;
  }

  private static ObjectNode file(ContentBlock.Media media, String uri) {
    ObjectNode file = Json.object();
    Optional.of(media.mediaType())
        .filter(it -> !it.endsWith("/*") && !it.equals(UNKNOWN_TYPE))
        .or(() -> typeByExtension(uri))
        // Vertex AI requires a type, and it accepts an image of another format under this one.
        .or(() -> media.isImage() ? Optional.of("image/jpeg") : Optional.empty())
        .ifPresent(it -> file.put("mimeType", it));
    return file.put("fileUri", uri);
  }

  private static Optional<String> typeByExtension(String uri) {
    return Optional.ofNullable(URLConnection.guessContentTypeFromName(uri.split("[?#]", 2)[0]));
  }

  /** Returns the arguments of a call, unless the model wrote something other than an object. */
  static Optional<JsonNode> arguments(ContentBlock.ToolCall call) {
    return Optional.of(ToolInputs.parse(call.arguments())).filter(JsonNode::isObject);
  }
}
