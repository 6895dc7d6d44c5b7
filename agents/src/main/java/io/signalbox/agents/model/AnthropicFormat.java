package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.Reply.Finish;
import io.signalbox.agents.model.Reply.Wanted;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.job.Want;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The format of Anthropic's Messages API. Thinking blocks are sent back unchanged and in their
 * original position among the tool calls.
 */
record AnthropicFormat() implements Format {
  private static final String VERSION = "2023-06-01";
  private static final Set<String> PLAIN = Set.of("text", "tool_use");

  @Override
  public StreamAssembler newStreamAssembler() {
    return new AnthropicStreamAssembler();
  }

  @Override
  public String path(String model) {
    return "/messages";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(it -> Map.of("anthropic-version", VERSION, "x-api-key", it))
        .orElse(Map.of("anthropic-version", VERSION));
  }

  @Override
  public ObjectNode body(ObjectNode chat) {
    Chats.oneChoice(chat);
    ObjectNode body =
        Json.object()
            .put(
                "max_tokens",
                Chat.limit(chat).orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens()));
    Chats.copy(chat, body, "model", "temperature", "top_p", "top_k", "thinking");
    Chats.stops(chat).ifPresent(it -> body.set("stop_sequences", it));
    List<String> system = new ArrayList<>();
    ArrayNode messages = body.putArray("messages");
    for (JsonNode message : chat.path("messages")) {
      if (Chat.instructs(message)) {
        system.add(Chat.text(message.path("content")));
      } else {
        add(messages, message);
      }
    }
    if (chat.at("/response_format/type").asText().startsWith("json")) {
      system.add(
          "Your final reply is one JSON value and nothing around it. "
              + chat.at("/response_format/json_schema/schema"));
    }
    if (!system.isEmpty()) {
      body.put("system", String.join("\n\n", system));
    }
    tools(chat, body);
    return body.put("stream", false);
  }

  private static void tools(ObjectNode chat, ObjectNode body) {
    for (JsonNode tool : chat.path("tools")) {
      ObjectNode offered = body.withArrayProperty("tools").addObject();
      Chats.copy(tool.path("function"), offered, "name", "description");
      offered.set(
          "input_schema", Chats.object(tool.at("/function/parameters")).put("type", "object"));
    }
    JsonNode wanted = chat.path("tool_choice");
    boolean single =
        !chat.path("parallel_tool_calls").asBoolean(true) && !wanted.asText().equals("none");
    if (body.has("tools") && (chat.hasNonNull("tool_choice") || single)) {
      ObjectNode choice =
          body.putObject("tool_choice")
              .put(
                  "type",
                  wanted.isObject() ? "tool" : wanted.asText("auto").replace("required", "any"));
      Chats.copy(wanted.path("function"), choice, "name");
      if (single) {
        choice.put("disable_parallel_tool_use", true);
      }
    }
  }

  /** Adds a message. All tool results for one response must be in a single message. */
  private static void add(ArrayNode messages, JsonNode message) {
    String from = message.path("role").asText();
    String role = from.equals("assistant") ? from : "user";
    JsonNode last = messages.path(messages.size() - 1);
    ArrayNode content =
        last.path("role").asText().equals(role)
            ? (ArrayNode) last.get("content")
            : messages.addObject().put("role", role).putArray("content");
    switch (from) {
      case "assistant" -> said(content, message);
      case "tool" ->
          content
              .addObject()
              .put("type", "tool_result")
              .put("tool_use_id", id(message.path("tool_call_id").asText()))
              .put("content", Chat.text(message.path("content")))
              .put(Chats.FAILED, message.path(Chats.FAILED).asBoolean());
      default -> Chats.parts(message).forEach(it -> content.add(part(it)));
    }
  }

  private static ObjectNode part(JsonNode part) {
    return switch (part.path("type").asText()) {
      case "text" -> text(part.path("text").asText());
      case "image_url" -> source("image", part.at("/image_url/url").asText());
      case "file" -> source("document", part.at("/file/file_data").asText());
      default -> throw Refusing.invalid("it does not accept content of type " + part.path("type"));
    };
  }

  private static ObjectNode source(String type, String address) {
    return Json.object()
        .put("type", type)
        .set(
            "source",
            Chats.inline(address)
                .map(
                    it ->
                        Json.object()
                            .put("type", "base64")
                            .put("media_type", it.mediaType())
                            .put("data", it.base64()))
                .orElseGet(() -> Json.object().put("type", "url").put("url", address)));
  }

  private static ObjectNode text(String text) {
    return Json.object().put("type", "text").put("text", text.isBlank() ? "-" : text);
  }

  private static void said(ArrayNode content, JsonNode message) {
    Iterator<Want> calls = Want.in(message).iterator();
    String text = Chat.text(message.path("content"));
    if (message.path(Chats.BLOCKS).isEmpty() && (!text.isBlank() || !calls.hasNext())) {
      content.add(text(text));
    }
    for (JsonNode block : message.path(Chats.BLOCKS)) {
      if (!block.path("type").asText().equals("tool_use")) {
        content.add(block);
      } else if (calls.hasNext()) {
        content.add(use(calls.next()));
      }
    }
    calls.forEachRemaining(call -> content.add(use(call)));
  }

  private static ObjectNode use(Want call) {
    return Json.object()
        .put("type", "tool_use")
        .put("id", id(call.id()))
        .put("name", call.name())
        .set("input", Reply.shown(call.arguments()));
  }

  /** Another model of the route may have made the call, with an id that Anthropic rejects. */
  private static String id(String given) {
    return given.replaceAll("[^A-Za-z0-9_-]", "_");
  }

  @Override
  public Reply read(JsonNode body) {
    List<Wanted> calls = new ArrayList<>();
    ArrayNode blocks = Json.MAPPER.createArrayNode();
    boolean more = false;
    for (JsonNode block : body.path("content")) {
      String type = block.path("type").asText();
      more |= !PLAIN.contains(type);
      if (type.equals("tool_use")) {
        calls.add(
            new Wanted(
                block.path("id").asText(),
                block.path("name").asText(),
                Chat.arguments(block.path("input"))));
        blocks.addObject().put("type", type);
      } else if (!type.equals("text") || !block.path("text").asText().isBlank()) {
        blocks.add(block);
      }
    }
    return new Reply(
        Chat.text(body.path("content")),
        Optional.of(body.at("/stop_details/explanation"))
            .filter(JsonNode::isTextual)
            .map(JsonNode::textValue),
        calls,
        finish(body.path("stop_reason")),
        usage(body.path("usage")),
        more ? Optional.of(blocks) : Optional.empty(),
        body);
  }

  private static Optional<Finish> finish(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue()) {
                  case "end_turn", "stop_sequence" -> Finish.STOP;
                  case "tool_use" -> Finish.TOOL_EXECUTION;
                  case "max_tokens", "model_context_window_exceeded", "pause_turn" -> Finish.LENGTH;
                  case "refusal" -> Finish.REFUSAL;
                  case "content_filtered", "guardrail_intervened" ->
                      Finish.CONTENT_FILTER; // Bedrock uses these stop reasons.

                  default -> Finish.OTHER;
                });
  }

  /**
   * Anthropic reports the tokens read from and written to the prompt cache separately, so they are
   * added to the input.
   */
  private static Usage usage(JsonNode usage) {
    Usage told = Reply.usage(usage.path("input_tokens"), usage.path("output_tokens"));
    long cached =
        usage.path("cache_creation_input_tokens").asLong()
            + usage.path("cache_read_input_tokens").asLong();
    return new Usage(1, told.inputTokens() + cached, told.outputTokens(), 0);
  }
}
