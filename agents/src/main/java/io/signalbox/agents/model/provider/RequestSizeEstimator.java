package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Estimates how much text a request amounts to, in any API. Providers count an image or a document
 * by what it shows and not by its bytes, so each counts as a fixed amount per picture or page. All
 * methods are pure.
 */
final class RequestSizeEstimator {
  private static final int BYTES_PER_IMAGE = 8_000;

  /** Every reference has a JSON string that starts with one of these words. */
  static final List<String> HINTS =
      List.of("file_id", "file_u", "file_data", "fileData", "document", "video_url", "audio");

  private static final int BYTES_PER_PAGE = 8_000;

  /** Assumed for a PDF whose list of pages is compressed. */
  private static final int FILE_BYTES_PER_PAGE = 25_000;

  /** Audio and video take far fewer tokens than this share of their Base64 text would. */
  private static final int RECORDING_COMPRESSION = 50;

  private static final List<String> MEDIA_HINTS =
      Stream.concat(
              Stream.of(
                  "image",
                  "input_image",
                  "computer_screenshot",
                  "base64",
                  "inlineData",
                  "inline_data",
                  "input_audio"),
              HINTS.stream())
          .toList();

  /** The media hints by their first letter. */
  private static final byte[][][] HINTS_BY_INITIAL = new byte[256][][];

  static {
    Arrays.setAll(
        HINTS_BY_INITIAL,
        initial ->
            MEDIA_HINTS.stream()
                .filter(it -> it.charAt(0) == initial)
                .map(it -> it.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new));
  }

  private static final Set<String> IMAGE_TYPES =
      Set.of("image", "image_url", "input_image", "computer_screenshot");
  private static final Set<String> DATA_FIELDS = Set.of("data", "file_data", "url");
  private static final byte[] ASCII_ESCAPE = "\\u00".getBytes(StandardCharsets.US_ASCII);
  private static final Pattern BASE64_START = Pattern.compile("[\\w+/-]{200}");
  private static final Pattern PDF_PAGE = Pattern.compile("/Type\\s{0,9}/Page\\b");

  static PromptProfile profile(RawJson request) {
    boolean tools = !request.elements(ModelApi.TOOLS_FIELD).isEmpty();
    if (!mayHaveMedia(request.bytes())) {
      return new PromptProfile(request.bytes().length, tools, false, false);
    }
    Size size = size("", request.tree());
    return new PromptProfile(size.bytes(), tools, size.images(), size.references());
  }

  static long size(Attachment file) {
    String data = file.data().orElse("");
    return file.mediaType().startsWith("image/")
        ? BYTES_PER_IMAGE
        : fileSize(data).orElse((long) data.length());
  }

  /**
   * Looks in one pass for a JSON string that starts with a hint, and for an ASCII letter that is
   * written as an escape, which would hide one.
   */
  private static boolean mayHaveMedia(byte[] json) {
    // Braces enclose every quote and every escape.
    for (int at = 1; at < json.length - 1; at++) {
      if (json[at] == '"' && json[at - 1] != '\\') {
        for (byte[] hint : HINTS_BY_INITIAL[json[at + 1] & 0xFF]) {
          if (startsWith(json, at + 1, hint)) {
            return true;
          }
        }
      } else if (json[at] == '\\' && startsWith(json, at, ASCII_ESCAPE)) {
        byte digit = json[at + ASCII_ESCAPE.length];
        if (digit >= '4' && digit <= '7') {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean startsWith(byte[] json, int at, byte[] prefix) {
    int matched = 0;
    while (matched < prefix.length
        && at + matched < json.length
        && json[at + matched] == prefix[matched]) {
      matched++;
    }
    return matched == prefix.length;
  }

  private record Size(long bytes, boolean images, boolean references) {
    Size plus(Size other) {
      return new Size(bytes + other.bytes, images || other.images, references || other.references);
    }
  }

  private static Size size(String name, JsonNode value) {
    if (isImage(value)) {
      return new Size(BYTES_PER_IMAGE + textBesideImage("", value), true, containsReference(value));
    }
    if (value.isObject()) {
      var sizes = value.propertyStream().map(it -> size(it.getKey(), it.getValue()));
      return sizes.reduce(new Size(name.length(), false, isReference(value)), Size::plus);
    }
    if (value.isArray()) {
      var ofName = new Size(name.length(), false, false);
      return value.valueStream().map(it -> size("", it)).reduce(ofName, Size::plus);
    }
    String text = value.asText();
    long bytes =
        (DATA_FIELDS.contains(name) ? fileSize(text) : Optional.<Long>empty())
            .orElseGet(() -> (long) text.getBytes(StandardCharsets.UTF_8).length);
    return new Size(name.length() + bytes + 2, false, false);
  }

  private static boolean containsReference(JsonNode value) {
    return isReference(value)
        || value.valueStream().anyMatch(RequestSizeEstimator::containsReference);
  }

  /** Any object can have the fields of an image, so all but the picture itself counts as text. */
  private static long textBesideImage(String name, JsonNode value) {
    if (value.isContainerNode()) {
      var sizes =
          value.isObject()
              ? value.propertyStream().mapToLong(it -> textBesideImage(it.getKey(), it.getValue()))
              : value.valueStream().mapToLong(it -> textBesideImage("", it));
      return name.length() + sizes.sum();
    }
    String text = value.asText();
    boolean isPicture =
        (DATA_FIELDS.contains(name) || name.equals("image_url"))
            && (text.startsWith("data:") || BASE64_START.matcher(text).lookingAt());
    return name.length() + (isPicture ? 0L : text.getBytes(StandardCharsets.UTF_8).length);
  }

  static boolean isImage(JsonNode value) {
    return (IMAGE_TYPES.contains(value.path("type").asText())
            && (value.has("image_url") || value.has("source") || value.has("file_id")))
        || Stream.of("mimeType", "mime_type")
            .anyMatch(it -> value.path(it).asText().startsWith("image/"));
  }

  /** Returns the size that a file in Base64 stands for, or empty if it may be text. */
  private static Optional<Long> fileSize(String text) {
    boolean isDataUrl = text.startsWith("data:");
    String base64 = isDataUrl ? text.substring(text.indexOf(',') + 1) : text;
    if (!BASE64_START.matcher(base64).lookingAt()) {
      return Optional.empty();
    }
    byte[] file;
    try {
      file = Base64.getDecoder().decode(base64.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    String content = new String(file, StandardCharsets.ISO_8859_1);
    if (content.startsWith("%PDF")) {
      long pages = PDF_PAGE.matcher(content).results().count();
      return Optional.of(
          BYTES_PER_PAGE * (pages > 0 ? pages : Math.ceilDiv(file.length, FILE_BYTES_PER_PAGE)));
    }
    boolean isRecording =
        Stream.of("RIFF", "ID3", "OggS", "fLaC").anyMatch(content::startsWith)
            || content.startsWith("ftyp", 4);
    return Optional.of(
        (long) (isRecording ? base64.length() / RECORDING_COMPRESSION : file.length));
  }

  /**
   * Recognizes the parts of a request that name a document or a recording instead of containing it,
   * in any API. The arguments of a tool may have fields with the same names, so a part is
   * recognized by its type as well.
   */
  private static boolean isReference(JsonNode part) {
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
