package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.invalid;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Converts between the content parts of messages and tool outputs, and content blocks. */
final class ResponsesContent {
  private static final String UNKNOWN_TYPE = "application/octet-stream";
  private static final String BASE64_MARK = ";base64";
  private static final Map<String, String> TYPES_BY_EXTENSION =
      Map.of(
          "pdf", "application/pdf",
          "txt", "text/plain",
          "md", "text/markdown",
          "csv", "text/csv",
          "html", "text/html",
          "json", "application/json",
          "docx", "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
          "xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet");

  /** Reads a string or a list of parts. */
  static List<ContentBlock> read(JsonNode content) {
    if (content.isTextual()) {
      return List.of(new ContentBlock.Text(content.textValue()));
    }
    if (!content.isArray() && !content.isNull() && !content.isMissingNode()) {
      throw invalid("input", "has content that is neither a string nor a list of parts.");
    }
    return content.valueStream().map(ResponsesContent::readPart).toList();
  }

  private static ContentBlock readPart(JsonNode part) {
    String type = string(part, "type");
    if (part.path("text").isTextual()) {
      return new ContentBlock.Text(string(part, "text"), cacheMarker(part));
    } else if (part.path("refusal").isTextual()) {
      return new ContentBlock.Refusal(string(part, "refusal"));
    } else if (type.equals("input_image") || part.hasNonNull("image_url")) {
      return media(part, "image/*", string(part, "image_url"), "");
    } else if (type.equals("input_file") || part.hasNonNull("file_data")) {
      String url = string(part, "file_url");
      String name = optionalString(part, "filename").orElse(url.replaceFirst("(?s)[?#].*", ""));
      return media(part, typeOfFile(name), url, string(part, "file_data"));
    } else if (type.equals("input_audio")) {
      JsonNode audio = part.has("input_audio") ? part.path("input_audio") : part;
      String format = optionalString(audio, "format").orElse("*").replace("mp3", "mpeg");
      return media(part, "audio/" + format, string(part, "audio_url"), string(audio, "data"));
    }
    throw invalid(
        "input",
        "has a content part of type "
            + quote(type)
            + ", which this model cannot read. Send text, images, audio or files.");
  }

  private static String typeOfFile(String name) {
    String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return TYPES_BY_EXTENSION.getOrDefault(extension, UNKNOWN_TYPE);
  }

  private static ContentBlock media(JsonNode part, String assumedType, String url, String data) {
    String location = data.isEmpty() ? url : data;
    String mediaType = assumedType;
    ContentBlock.MediaSource source;
    if (location.startsWith("data:")) {
      int comma = location.indexOf(',');
      String header = location.substring("data:".length(), Math.max(comma, "data:".length()));
      if (!header.endsWith(BASE64_MARK)) {
        throw invalid("input", "has a data URL that is not in Base64. Use data:TYPE;base64,DATA.");
      }
      String declared = header.substring(0, header.indexOf(';')).toLowerCase(Locale.ROOT);
      mediaType = declared.isEmpty() || declared.equals(UNKNOWN_TYPE) ? assumedType : declared;
      source = new ContentBlock.MediaSource.Inline(location.substring(comma + 1));
    } else if (!data.isEmpty()) {
      source = new ContentBlock.MediaSource.Inline(data);
    } else if (!url.isEmpty()) {
      source = new ContentBlock.MediaSource.Url(url);
    } else {
      String error = "has an image or file without data, URL or file_id.";
      String fileId = optionalString(part, "file_id").orElseThrow(() -> invalid("input", error));
      source = new ContentBlock.MediaSource.Uploaded(ModelApi.RESPONSES, fileId);
    }
    Optional<String> detail = optionalString(part, "detail").filter(it -> !it.equals("auto"));
    return new ContentBlock.Media(
        mediaType, source, optionalString(part, "filename"), detail, cacheMarker(part));
  }

  /** A breakpoint's lifetime is a minimum of at least 30 minutes, which only an hour satisfies. */
  private static Optional<CacheMarker> cacheMarker(JsonNode part) {
    return part.path("prompt_cache_breakpoint") instanceof ObjectNode breakpoint
        ? Optional.of(new CacheMarker(optionalString(breakpoint, "ttl").map(_ -> "1h")))
        : Optional.empty();
  }

  /** Reads the image in an {@code image_generation_call} item, if it has one. */
  static Optional<ContentBlock> readGeneratedImage(JsonNode item) {
    String format = optionalString(item, "output_format").orElse("png").replace("svg", "svg+xml");
    return optionalString(item, "result")
        .map(ContentBlock.MediaSource.Inline::new)
        .map(it -> ContentBlock.Media.of("image/" + format, it, Optional.empty()));
  }

  /** Writes an image, an audio file or a document as an input part. */
  static ObjectNode write(ContentBlock.Media media) {
    if (media.mediaType().startsWith("video/")) {
      throw RefusalException.invalid(
          "The Responses API cannot read a video ("
              + media.mediaType()
              + "). Remove it or use a model that accepts videos.");
    }
    String kind =
        media.isImage() ? "image" : media.mediaType().startsWith("audio/") ? "audio" : "file";
    ObjectNode part = typed("input_" + kind);
    switch (media.source()) {
      case ContentBlock.MediaSource.Inline it -> {
        String dataUrl = "data:" + media.mediaType() + BASE64_MARK + "," + it.base64();
        if (kind.equals("file")) {
          part.put("filename", media.filename().orElseGet(() -> filenameFor(media.mediaType())))
              .put("file_data", dataUrl);
        } else {
          part.put(kind + "_url", dataUrl);
        }
      }
      case ContentBlock.MediaSource.Url it -> part.put(kind + "_url", it.url());
      case ContentBlock.MediaSource.Uploaded it -> {
        if (it.api() != ModelApi.RESPONSES && it.api() != ModelApi.CHAT) {
          throw RefusalException.invalid(
              "The file %s was uploaded to a provider of the %s API, so this model cannot read it. Send the file's data instead."
                  .formatted(quote(it.fileId()), it.api().id()));
        }
        part.put("file_id", it.fileId());
      }
    }
    return media.isImage() ? part.put("detail", media.detail().orElse("auto")) : part;
  }

  /** OpenAI requires a name for a file that is sent as data, and takes its type from the name. */
  private static String filenameFor(String mediaType) {
    var matching =
        TYPES_BY_EXTENSION.entrySet().stream().filter(it -> it.getValue().equals(mediaType));
    return matching.map(it -> "document." + it.getKey()).findAny().orElse("document");
  }
}
