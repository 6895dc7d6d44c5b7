package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.Text;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the content blocks of a request. Blocks that only Anthropic has become text if they can.
 */
record AnthropicBlockReader(AnthropicToolNames names, TranslationLosses losses) {

  static Optional<CacheMarker> marker(JsonNode owner) {
    JsonNode control = owner.path("cache_control");
    return control.isObject()
        ? Optional.of(new CacheMarker(Optional.ofNullable(control.path("ttl").textValue())))
        : Optional.empty();
  }

  static String requireText(JsonNode owner, String field, String path) {
    if (!owner.path(field).isTextual()) {
      throw RefusalException.invalid("'" + path + "." + field + "' must be a string.");
    }
    return owner.get(field).textValue();
  }

  /** Reads content, which is a string or a list of blocks. */
  List<ContentBlock> read(JsonNode content, String path) {
    if (content.isTextual()) {
      return List.of(new Text(content.textValue()));
    }
    if (!content.isArray()) {
      throw RefusalException.invalid("'" + path + "' must be a string or an array of blocks.");
    }
    List<ContentBlock> blocks = new ArrayList<>();
    for (int i = 0; i < content.size(); i++) {
      blocks.addAll(readBlock(content.get(i), path + "." + i));
    }
    return blocks;
  }

  private List<ContentBlock> readBlock(JsonNode block, String path) {
    String type = requireText(block, "type", path);
    JsonNode citations = block.path("citations");
    if (citations.isArray() ? !citations.isEmpty() : citations.path("enabled").asBoolean()) {
      losses.report("citations");
    }
    return switch (type) {
      case "text" -> text(requireText(block, "text", path), block);
      case "image" -> List.of(media(block, "image/*", path));
      case "document" -> document(block, path);
      case "thinking", "redacted_thinking" ->
          List.of(AnthropicProviderCodec.decodeBlock(block, ""));
      case "tool_use" -> {
        String id = callId(block, "id", path);
        String name = names.toProviderName(requireText(block, "name", path));
        String input = ToolInputs.toText(block.path("input"));
        yield List.of(new ContentBlock.ToolCall(id, name, input, marker(block)));
      }
      case "tool_result" -> List.of(result(block, path));
      case "search_result" -> searchResult(block, path);
      case "tool_reference" ->
          text("The tool " + name(block.path("tool_name")) + " is now available.", block);
      case "tool_addition", "tool_removal" -> toolChange(block, type);
      case "compaction" ->
          block.path("content").isTextual()
              ? text(block.get("content").textValue(), block)
              : List.of();
      case "fallback", "mcp_tool_listing" -> {
        losses.report("content." + type);
        yield List.of();
      }
      default ->
          type.endsWith("_tool_use")
                  || type.endsWith("_tool_result")
                  || type.equals("browser_state")
              ? recordAsText(block, type)
              : List.of(new ContentBlock.Native(ModelApi.ANTHROPIC, type, block));
    };
  }

  private static List<ContentBlock> text(String text, JsonNode block) {
    return List.of(new Text(text, marker(block)));
  }

  private String name(JsonNode name) {
    return names.toProviderName(name.asText());
  }

  private static String callId(JsonNode block, String field, String path) {
    String id = requireText(block, field, path);
    if (id.isEmpty()) {
      throw RefusalException.invalid("'" + path + "." + field + "' must not be empty.");
    }
    return AnthropicToolNames.toProviderId(id);
  }

  private ContentBlock result(JsonNode block, String path) {
    String status = block.path("status").asText();
    if (status.equals("running")) {
      losses.report("tool_result.status");
    }
    return new ContentBlock.ToolResult(
        callId(block, "tool_use_id", path),
        block.hasNonNull("content") ? read(block.get("content"), path + ".content") : List.of(),
        block.path("is_error").asBoolean() || status.equals("failed"),
        marker(block));
  }

  private ContentBlock media(JsonNode block, String presumedType, String path) {
    JsonNode source = block.path("source");
    String at = path + ".source";
    String kind = requireText(source, "type", at);
    if (block.hasNonNull("transformations")) {
      losses.report("image.transformations");
    }
    return new ContentBlock.Media(
        source.path("media_type").asText(presumedType),
        switch (kind) {
          case "base64" -> new ContentBlock.MediaSource.Inline(requireText(source, "data", at));
          case "url" -> new ContentBlock.MediaSource.Url(requireText(source, "url", at));
          case "file" ->
              new ContentBlock.MediaSource.Uploaded(
                  ModelApi.ANTHROPIC, requireText(source, "file_id", at));
          default ->
              throw RefusalException.invalid(
                  "'%s.type' is '%s'. Use base64, url or file.".formatted(at, kind));
        },
        Optional.ofNullable(block.path("title").textValue()),
        Optional.empty(),
        marker(block));
  }

  private List<ContentBlock> document(JsonNode block, String path) {
    JsonNode source = block.path("source");
    String context = labelled("Context", block.path("context"));
    String heading = "<document>\n" + labelled("Title", block.path("title")) + context;
    return switch (source.path("type").asText()) {
      case "text" ->
          text(heading + requireText(source, "data", path + ".source") + "\n</document>", block);
      case "content" -> {
        var content = read(source.path("content"), path + ".source.content");
        yield enclose(heading, content, "</document>", block);
      }
      default -> {
        ContentBlock file = media(block, "application/pdf", path);
        yield context.isEmpty() ? List.of(file) : List.of(new Text(context), file);
      }
    };
  }

  private List<ContentBlock> searchResult(JsonNode block, String path) {
    String source = labelled("Source", block.path("source"));
    String heading = "<search_result>\n" + labelled("Title", block.path("title")) + source;
    return enclose(
        heading, read(block.path("content"), path + ".content"), "</search_result>", block);
  }

  private static String labelled(String label, JsonNode value) {
    return value.asText("").isEmpty() ? "" : label + ": " + value.asText() + "\n";
  }

  /** Joins a heading, the content and an ending into as few blocks as its images allow. */
  private static List<ContentBlock> enclose(
      String heading, List<ContentBlock> content, String ending, JsonNode owner) {
    List<ContentBlock> blocks = new ArrayList<>();
    StringBuilder text = new StringBuilder(heading);
    Optional<CacheMarker> marker = marker(owner);
    for (ContentBlock block : content) {
      if (block instanceof Text it) {
        text.append(it.text()).append('\n');
        marker = marker.or(it::cache);
      } else {
        if (!text.isEmpty()) {
          blocks.add(new Text(text.toString()));
        }
        blocks.add(block);
        text.setLength(0);
      }
    }
    blocks.add(new Text(text + ending, marker));
    return blocks;
  }

  private List<ContentBlock> toolChange(JsonNode block, String type) {
    JsonNode tool = block.path("tool");
    JsonNode name = tool.has("definition") ? tool.at("/definition/name") : tool.path("name");
    String state = type.equals("tool_addition") ? "now" : "no longer";
    return name.isTextual()
        ? text("The tool " + name(name) + " is " + state + " available.", block)
        : List.of();
  }

  /** Keeps what a hosted tool did readable. Only Anthropic can read the encrypted parts. */
  private List<ContentBlock> recordAsText(JsonNode block, String type) {
    ObjectNode readable = block.deepCopy();
    readable.remove("cache_control");
    for (String field : List.of("encrypted_content", "encrypted_stdout", "data")) {
      for (JsonNode owner : readable.findParents(field)) {
        if (!field.equals("data") || owner.path("type").asText().equals("base64")) {
          ((ObjectNode) owner).remove(field);
          losses.report("content." + type + "." + field);
        }
      }
    }
    return text(readable.toString(), block);
  }
}
