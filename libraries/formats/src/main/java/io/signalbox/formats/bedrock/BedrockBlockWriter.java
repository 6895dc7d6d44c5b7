package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.anthropic.MediaTypes;
import io.signalbox.formats.anthropic.ToolInputs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the content blocks of one Converse request, without their cache points. */
final class BedrockBlockWriter {
  private static final int MAX_NAME_LENGTH = 180;
  private static final String OFFICE = "application/vnd.openxmlformats-officedocument.";
  private static final Map<String, String> FORMATS =
      Map.ofEntries(
          Map.entry("image/png", "png"),
          Map.entry("image/jpeg", "jpeg"),
          Map.entry("image/gif", "gif"),
          Map.entry("image/webp", "webp"),
          Map.entry("application/pdf", "pdf"),
          Map.entry("application/json", "txt"),
          Map.entry("application/xml", "txt"),
          Map.entry("application/msword", "doc"),
          Map.entry("application/vnd.ms-excel", "xls"),
          Map.entry(OFFICE + "wordprocessingml.document", "docx"),
          Map.entry(OFFICE + "spreadsheetml.sheet", "xlsx"),
          Map.entry("text/csv", "csv"),
          Map.entry("text/html", "html"),
          Map.entry("text/markdown", "md"),
          Map.entry("video/mp4", "mp4"),
          Map.entry("video/mpeg", "mpeg"),
          Map.entry("video/webm", "webm"),
          Map.entry("video/quicktime", "mov"),
          Map.entry("video/x-matroska", "mkv"),
          Map.entry("video/x-flv", "flv"),
          Map.entry("video/x-ms-wmv", "wmv"),
          Map.entry("video/3gpp", "three_gp"),
          Map.entry("audio/mpeg", "mp3"),
          Map.entry("audio/mp3", "mp3"),
          Map.entry("audio/wav", "wav"),
          Map.entry("audio/x-wav", "wav"),
          Map.entry("audio/aac", "aac"),
          Map.entry("audio/flac", "flac"),
          Map.entry("audio/ogg", "ogg"),
          Map.entry("audio/opus", "opus"),
          Map.entry("audio/mp4", "mp4"),
          Map.entry("audio/webm", "webm"));

  private final BedrockModel model;
  private final TranslationLosses losses;
  private final Map<String, Integer> documentNames = new HashMap<>();

  BedrockBlockWriter(BedrockModel model, TranslationLosses losses) {
    this.model = model;
    this.losses = losses;
  }

  ObjectNode write(ContentBlock block) {
    ObjectNode written = Json.object();
    switch (block) {
      case ContentBlock.Text it -> written.put("text", it.text());
      case ContentBlock.Refusal it -> written.put("text", it.text());
      case ContentBlock.Media it -> addMedia(it, written);
      case ContentBlock.Reasoning it -> addReasoning(it, written.putObject("reasoningContent"));
      case ContentBlock.ToolCall it ->
          written
              .putObject("toolUse")
              .put("toolUseId", it.id())
              .put("name", it.name())
              .set("input", ToolInputs.toObject(it.arguments()));
      case ContentBlock.ToolResult it -> addResult(it, written.putObject("toolResult"));
      case ContentBlock.Native it ->
          it.value().properties().forEach(field -> written.set(field.getKey(), field.getValue()));
    }
    return written;
  }

  private static void addReasoning(ContentBlock.Reasoning reasoning, ObjectNode content) {
    ReasoningSignature signature = reasoning.signature().orElseThrow();
    if (signature.redacted()) {
      content.put("redactedContent", BedrockSignatures.toBlob(signature.value()));
    } else {
      content
          .putObject("reasoningText")
          .put("text", reasoning.text())
          .put("signature", signature.value());
    }
  }

  private void addResult(ContentBlock.ToolResult result, ObjectNode written) {
    ArrayNode content = written.put("toolUseId", result.callId()).putArray("content");
    if (result.failed() && model.takesResultStatus()) {
      written.put("status", "error");
    } else if (result.failed()) {
      content.addObject().put("text", "The tool call failed.");
    }
    result.content().forEach(it -> content.add(write(it)));
  }

  private void addMedia(ContentBlock.Media media, ObjectNode written) {
    String type = MediaTypes.detect(media);
    String format = FORMATS.getOrDefault(type, type.startsWith("text/") ? "txt" : "");
    // An S3 address would be read with the gateway's credentials, so it is refused like any other.
    if (!(media.source() instanceof ContentBlock.MediaSource.Inline inline)) {
      throw RefusalException.invalid(
          "Bedrock accepts no URL or file id for content of type '%s'. Send the bytes, for example as a data: address."
              .formatted(type));
    }
    if (format.isEmpty()) {
      throw RefusalException.invalid(
          "Bedrock does not accept content of type '%s'. Convert the file, for example to PDF or PNG."
              .formatted(type));
    }
    String kind =
        Stream.of("image", "video", "audio").filter(type::startsWith).findAny().orElse("document");
    ObjectNode file = written.putObject(kind).put("format", format);
    if (kind.equals("document")) {
      file.put("name", documentName(media.filename().orElse("")));
    }
    file.putObject("source").put("bytes", inline.base64());
    if (!media.detail().orElse("auto").equals("auto")) {
      losses.report("image.detail");
    }
  }

  /** Names must be unique in a request, and may have few kinds of characters. */
  private String documentName(String filename) {
    String plain = filename.replaceAll("[^A-Za-z0-9()-]+", " ");
    String name = plain.substring(0, Math.min(plain.length(), MAX_NAME_LENGTH)).strip();
    String base = name.isEmpty() ? "document" : name;
    int count = documentNames.merge(base, 1, Integer::sum);
    return count == 1 ? base : base + " [" + count + "]";
  }
}
