package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;

/**
 * Recognizes the parts of a request that name a document or a recording instead of containing it,
 * in any API. The arguments of a tool may have fields with the same names, so a part is recognized
 * by its type as well.
 */
final class FileReferences {
  /** Every reference has a JSON string that starts with one of these words. */
  static final List<String> HINTS =
      List.of("file_id", "file_u", "file_data", "fileData", "document", "video_url", "audio");

  private FileReferences() {}

  static boolean isReference(JsonNode part) {
    String type = part.path("type").asText();
    return switch (type) {
      case "file" -> namesFile(part.path("file"));
      case "input_file" -> namesFile(part);
      case "document" -> Set.of("url", "file").contains(part.at("/source/type").asText());
      case "document_url", "video_url", "audio_url" ->
          isAddress(part.path(type)) || isAddress(part.path(type).path("url"));
      default ->
          isGeminiFile(part.path("fileData"))
              || isGeminiFile(part.path("file_data"))
              || (part.has("role") && part.at("/audio/id").isTextual());
    };
  }

  private static boolean namesFile(JsonNode file) {
    return isAddress(file.path("file_id"))
        || isAddress(file.path("file_url"))
        // Base64 has no colon, so this is a URL.
        || (isAddress(file.path("file_data")) && file.path("file_data").asText().contains(":"));
  }

  /** A provider scales an image down, so its size is bounded wherever it comes from. */
  private static boolean isGeminiFile(JsonNode file) {
    return (isAddress(file.path("fileUri")) || isAddress(file.path("file_uri")))
        && !RequestSizeEstimator.isImage(file);
  }

  private static boolean isAddress(JsonNode value) {
    return value.isTextual() && !value.asText().isEmpty() && !value.asText().startsWith("data:");
  }
}
