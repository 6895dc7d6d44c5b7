package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Writes a prompt as a chat request with all extensions. It leaves nothing out. */
final class ChatRequestWriter {
  static ObjectNode write(Prompt prompt) {
    ObjectNode request = Json.object();
    request.set("messages", messages(prompt, ChatRequestWriter::assistantMessage));
    writeTools(prompt.tools(), request);
    GenerationOptions options = prompt.options();
    writeOptions(options, request);
    if (options.thinking().isPresent()) {
      var thinking = options.thinking().get();
      thinking.effort().ifPresent(it -> request.put("reasoning_effort", it));
      if (thinking.budgetTokens().isPresent() || thinking.effort().isEmpty()) {
        ObjectNode wish = request.putObject("thinking").put("type", "adaptive");
        thinking
            .budgetTokens()
            .ifPresent(it -> wish.put("type", "enabled").put("budget_tokens", it));
      }
    }
    options.extras().forEach((name, value) -> request.putIfAbsent(name, value.deepCopy()));
    return request;
  }

  static ArrayNode messages(Prompt prompt, Function<List<ContentBlock>, ObjectNode> assistant) {
    ArrayNode messages = Json.MAPPER.createArrayNode();
    if (!prompt.system().isEmpty()) {
      messages.add(message("system", prompt.system()));
    }
    for (Prompt.Turn turn : prompt.turns()) {
      switch (turn.role()) {
        case SYSTEM -> messages.add(message("system", turn.blocks()));
        case ASSISTANT -> messages.add(assistant.apply(turn.blocks()));
        case USER -> addUserTurn(messages, turn.blocks());
      }
    }
    return messages;
  }

  private static ObjectNode message(String role, List<? extends ContentBlock> content) {
    return Json.object().put("role", role).set("content", ChatParts.write(content));
  }

  /** Results come first, because they must directly follow their calls. */
  private static void addUserTurn(ArrayNode messages, List<ContentBlock> blocks) {
    List<ContentBlock> others = new ArrayList<>();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.ToolResult it) {
        ObjectNode result =
            message("tool", ChatParts.markLast(it.content(), it.cache()))
                .put("tool_call_id", it.callId());
        messages.add(it.failed() ? result.put("is_error", true) : result);
      } else {
        others.add(block);
      }
    }
    if (!others.isEmpty() || blocks.isEmpty()) {
      messages.add(message("user", others));
    }
  }

  static ObjectNode assistantMessage(List<ContentBlock> blocks) {
    ObjectNode message =
        ChatAssistantMessages.write(
            blocks.stream().filter(it -> !(it instanceof ContentBlock.Native)).toList());
    List<ContentBlock> parts =
        blocks.stream()
            .filter(it -> it instanceof ContentBlock.Text || it instanceof ContentBlock.Native)
            .toList();
    if (parts.stream()
        .anyMatch(it -> !(it instanceof ContentBlock.Text text) || text.cache().isPresent())) {
      message.set("content", ChatParts.write(parts));
    }
    return message;
  }

  static void writeTools(Prompt.Tools tools, ObjectNode request) {
    for (PromptTool tool : tools.offered()) {
      switch (tool) {
        case PromptTool.Function it -> request.withArrayProperty("tools").add(function(it));
        case PromptTool.Native it when it.api() != ModelApi.CHAT ->
            request
                .withArrayProperty("tools")
                .add(
                    ChatParts.writePart(
                        new ContentBlock.Native(it.api(), it.type(), it.definition())));
        case PromptTool.Native it
            when it.type().equals(ChatToolsReader.WEB_SEARCH) && !it.definition().has("type") ->
            request.set(ChatToolsReader.WEB_SEARCH_OPTIONS, it.definition().deepCopy());
        case PromptTool.Native it ->
            request.withArrayProperty("tools").add(it.definition().<JsonNode>deepCopy());
      }
    }
    tools.choice().ifPresent(it -> request.set("tool_choice", choice(it)));
    tools.parallel().ifPresent(it -> request.put("parallel_tool_calls", it));
  }

  private static ObjectNode function(PromptTool.Function tool) {
    ObjectNode written = Json.object().put("type", "function");
    ObjectNode function = written.putObject("function").put("name", tool.name());
    if (!tool.description().isEmpty()) {
      function.put("description", tool.description());
    }
    if (tool.parameters().isObject()) {
      function.set("parameters", tool.parameters());
    }
    if (tool.strict()) {
      function.put("strict", true);
    }
    return ChatParts.writeCache(written, tool.cache());
  }

  private static JsonNode choice(Prompt.ToolChoice choice) {
    return switch (choice) {
      case Prompt.ToolChoice.Auto _ -> TextNode.valueOf("auto");
      case Prompt.ToolChoice.None _ -> TextNode.valueOf("none");
      case Prompt.ToolChoice.Required _ -> TextNode.valueOf("required");
      case Prompt.ToolChoice.Named it ->
          Json.object()
              .put("type", "function")
              .set("function", Json.object().put("name", it.name()));
    };
  }

  /** Writes the options other than the thinking and the extras. */
  static void writeOptions(GenerationOptions options, ObjectNode request) {
    options.maxOutputTokens().ifPresent(it -> request.put(ChatOptionsReader.OLD_LIMIT, it));
    GenerationOptions.Sampling sampling = options.sampling();
    sampling.temperature().ifPresent(it -> request.put("temperature", it));
    sampling.topP().ifPresent(it -> request.put("top_p", it));
    sampling.topK().ifPresent(it -> request.put("top_k", it));
    sampling.stopSequences().forEach(it -> request.withArrayProperty("stop").add(it));
    options.format().ifPresent(it -> request.set("response_format", format(it)));
    ChatParts.writeCache(request, options.cache());
  }

  private static ObjectNode format(GenerationOptions.OutputFormat format) {
    if (format.schema().isEmpty()) {
      return Json.object().put("type", "json_object");
    }
    ObjectNode written = Json.object().put("type", "json_schema");
    written
        .putObject("json_schema")
        .put("name", format.name().isEmpty() ? "response" : format.name())
        .put("strict", format.strict())
        .set("schema", format.schema().get().deepCopy());
    return written;
  }
}
