package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.MediaSource;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts the content parts and cache markers of chat messages in both directions. */
final class ChatParts {
  static final String CACHE_CONTROL = "cache_control";

  /** The part types that carry an image or a file. */
  static final Set<String> MEDIA_TYPES = Set.of("image_url", "file", "input_audio", "video_url");

  private static final String BASE64 = ";base64,";
  private static final String UNKNOWN_TYPE = "application/octet-stream";
  private static final String PDF = "application/pdf";

  /** Returns a string's value, or an empty string for any other node. */
  static String string(JsonNode node) {
    return node.isTextual() ? node.textValue() : "";
  }

  static Optional<String> nonEmpty(JsonNode node) {
    return Optional.of(string(node)).filter(it -> !it.isEmpty());
  }

  /** Returns the elements of an array, and none for any other node. */
  static List<JsonNode> elements(JsonNode node) {
    return node.isArray() ? node.valueStream().toList() : List.of();
  }

  /** Returns whether a value is absent, null, an empty string or an empty container. */
  static boolean isUnset(JsonNode value) {
    return value.isTextual()
        ? value.textValue().isEmpty()
        : value.isEmpty() && !value.isNumber() && !value.isBoolean();
  }

  /** Returns a shallow copy, or an empty object if the node is not an object. */
  static ObjectNode copy(JsonNode node) {
    return node instanceof ObjectNode object ? Json.object().setAll(object) : Json.object();
  }

  /** Reads a message's content. A part that is unknown or malformed becomes a native block. */
  static List<ContentBlock> read(JsonNode content) {
    return content.isTextual()
        ? List.of(new ContentBlock.Text(content.textValue()))
        : elements(content).stream().map(ChatParts::readPart).toList();
  }

  private static ContentBlock readPart(JsonNode part) {
    if (part.isTextual()) {
      return new ContentBlock.Text(part.textValue());
    }
    String type = nonEmpty(part.path("type")).orElse("text");
    JsonNode value = part.path(type);
    Optional<ContentBlock> block =
        switch (type) {
          case "refusal" -> Optional.of(new ContentBlock.Refusal(string(value)));
          case "image_url" -> url(value).map(it -> addressed(it, "image/*", part, value));
          case "video_url" -> url(value).map(it -> addressed(it, "video/*", part, value));
          case "document_url" -> url(value).map(it -> addressed(it, PDF, part, value));
          case "file" -> readFile(part, value);
          case "input_audio" ->
              nonEmpty(value.path("data"))
                  .map(it -> media(audioType(value), new MediaSource.Inline(it), part, value));
          default ->
              part.path("text").isTextual()
                  ? Optional.of(new ContentBlock.Text(string(part.get("text")), readCache(part)))
                  : Optional.empty();
        };
    return block.orElseGet(() -> new ContentBlock.Native(ModelApi.CHAT, type, part));
  }

  private static Optional<String> url(JsonNode value) {
    return nonEmpty(value.isObject() ? value.path("url") : value);
  }

  private static String audioType(JsonNode audio) {
    String format = nonEmpty(audio.path("format")).orElse("wav");
    return "audio/" + (format.equals("mp3") ? "mpeg" : format);
  }

  private static Optional<ContentBlock> readFile(JsonNode part, JsonNode file) {
    String name = string(file.path("filename")).toLowerCase(Locale.ROOT);
    String data = string(file.path("file_data"));
    // Every PDF begins with the bytes that "JVBER" encodes.
    boolean isPdf = name.endsWith(".pdf") || data.endsWith(".pdf") || data.startsWith("JVBER");
    String type =
        isPdf ? PDF : name.endsWith(".txt") || name.endsWith(".md") ? "text/plain" : UNKNOWN_TYPE;
    if (data.isEmpty()) {
      return nonEmpty(file.path("file_id"))
          .map(it -> media(type, new MediaSource.Uploaded(ModelApi.CHAT, it), part, file));
    }
    return Optional.of(
        data.contains(":")
            ? addressed(data, type, part, file)
            : media(type, new MediaSource.Inline(data), part, file));
  }

  private static ContentBlock addressed(String url, String type, JsonNode part, JsonNode value) {
    int marker = url.startsWith("data:") ? url.indexOf(BASE64) : -1;
    if (marker < 0) {
      return media(type, new MediaSource.Url(url), part, value);
    }
    String stated = url.substring("data:".length(), url.indexOf(';'));
    MediaSource bytes = new MediaSource.Inline(url.substring(marker + BASE64.length()));
    return media(stated.isEmpty() ? type : stated, bytes, part, value);
  }

  private static ContentBlock media(
      String type, MediaSource source, JsonNode part, JsonNode value) {
    Optional<String> filename = nonEmpty(value.path("filename"));
    return new ContentBlock.Media(
        type, source, filename, nonEmpty(value.path("detail")), readCache(part));
  }

  /** Reads the marker of a part, message, tool or request, in Anthropic's or OpenAI's form. */
  static Optional<CacheMarker> readCache(JsonNode owner) {
    if (owner.path(CACHE_CONTROL) instanceof ObjectNode control) {
      return Optional.of(new CacheMarker(nonEmpty(control.path("ttl"))));
    }
    // Both of OpenAI's lifetimes exceed the five minutes that other providers have by default.
    return owner.path("prompt_cache_breakpoint") instanceof ObjectNode breakpoint
        ? Optional.of(new CacheMarker(nonEmpty(breakpoint.path("ttl")).map(_ -> "1h")))
        : Optional.empty();
  }

  static ObjectNode writeCache(ObjectNode owner, Optional<CacheMarker> cache) {
    cache.ifPresent(
        marker -> {
          ObjectNode control = owner.putObject(CACHE_CONTROL).put("type", "ephemeral");
          marker.ttl().ifPresent(it -> control.put("ttl", it));
        });
    return owner;
  }

  /** Returns the blocks with the marker on the last one that can have a marker. */
  static List<ContentBlock> markLast(List<ContentBlock> blocks, Optional<CacheMarker> cache) {
    List<ContentBlock> marked = new ArrayList<>(blocks);
    for (int i = marked.size() - 1; i >= 0 && cache.isPresent(); i--) {
      marked.set(i, withCache(blocks.get(i), cache));
      if (cacheOf(marked.get(i)).isPresent()) {
        break;
      }
    }
    return marked;
  }

  static ContentBlock withCache(ContentBlock block, Optional<CacheMarker> cache) {
    return switch (block) {
      case ContentBlock.Text it -> new ContentBlock.Text(it.text(), cache);
      case ContentBlock.Media it ->
          new ContentBlock.Media(it.mediaType(), it.source(), it.filename(), it.detail(), cache);
      case ContentBlock.ToolCall it ->
          new ContentBlock.ToolCall(it.id(), it.name(), it.arguments(), cache);
      case ContentBlock.ToolResult it ->
          new ContentBlock.ToolResult(it.callId(), it.content(), it.failed(), cache);
      case ContentBlock.Reasoning _, ContentBlock.Refusal _, ContentBlock.Native _ -> block;
    };
  }

  static Optional<CacheMarker> cacheOf(ContentBlock block) {
    return switch (block) {
      case ContentBlock.Text it -> it.cache();
      case ContentBlock.Media it -> it.cache();
      case ContentBlock.ToolCall it -> it.cache();
      case ContentBlock.ToolResult it -> it.cache();
      case ContentBlock.Reasoning _, ContentBlock.Refusal _, ContentBlock.Native _ ->
          Optional.empty();
    };
  }

  /** Writes a message's content, as a string if it is at most one plain text. */
  static JsonNode write(List<? extends ContentBlock> blocks) {
    if (blocks.isEmpty()) {
      return TextNode.valueOf("");
    }
    if (blocks.size() == 1
        && blocks.getFirst() instanceof ContentBlock.Text it
        && it.cache().isEmpty()) {
      return TextNode.valueOf(it.text());
    }
    ArrayNode parts = Json.MAPPER.createArrayNode();
    blocks.forEach(it -> parts.add(writePart(it)));
    return parts;
  }

  /** Writes any block. One that the API cannot express becomes a part of its own type. */
  static ObjectNode writePart(ContentBlock block) {
    ObjectNode part =
        switch (block) {
          case ContentBlock.Text it -> textPart(it.text());
          case ContentBlock.Media it -> writeMedia(it);
          case ContentBlock.Refusal it -> part("refusal", TextNode.valueOf(it.text()));
          case ContentBlock.Native it ->
              it.api() == ModelApi.CHAT && it.value() instanceof ObjectNode own
                  ? own.deepCopy()
                  : part(it.api().id() + "." + it.type(), it.value().deepCopy());
          case ContentBlock.ToolCall it -> part("tool_call", ChatToolCalls.write(it));
          case ContentBlock.ToolResult it ->
              part("tool_result", write(it.content())).put("tool_call_id", it.callId());
          case ContentBlock.Reasoning it -> ChatThinkingBlocks.writeReasoning(it);
        };
    return writeCache(part, cacheOf(block));
  }

  static ObjectNode textPart(String text) {
    return part("text", TextNode.valueOf(text));
  }

  private static ObjectNode part(String type, JsonNode value) {
    return Json.object().put("type", type).set(type, value);
  }

  private static ObjectNode writeMedia(ContentBlock.Media media) {
    String type = media.mediaType();
    ObjectNode value = Json.object();
    if (media.source() instanceof MediaSource.Inline it && type.startsWith("audio/")) {
      String format = type.substring("audio/".length()).replace("x-", "").replace("mpeg", "mp3");
      return part("input_audio", value.put("data", it.base64()).put("format", format));
    }
    String address =
        switch (media.source()) {
          case MediaSource.Inline it -> "data:" + type + BASE64 + it.base64();
          case MediaSource.Url it -> it.url();
          case MediaSource.Uploaded it -> it.fileId();
        };
    boolean isUploaded = media.source() instanceof MediaSource.Uploaded;
    if (!isUploaded && (media.isImage() || type.startsWith("video/"))) {
      value.put("url", address);
      media.detail().ifPresent(it -> value.put("detail", it));
      return part(media.isImage() ? "image_url" : "video_url", value);
    }
    if (!isUploaded) {
      // OpenAI refuses file data without a name.
      value.put("filename", media.filename().orElse(type.equals(PDF) ? "file.pdf" : "file"));
    }
    return part("file", value.put(isUploaded ? "file_id" : "file_data", address));
  }

  /** Returns the text of content that is a string or a list of parts, without any thoughts. */
  static String text(JsonNode content) {
    return content.isArray() ? ChatFormat.text(content) : string(content);
  }

  /** Returns the text of the thinking parts that Mistral puts into a message's content. */
  static String thoughts(JsonNode content) {
    return content.isArray()
        ? content.valueStream().map(it -> text(it.path("thinking"))).collect(Collectors.joining())
        : "";
  }
}
