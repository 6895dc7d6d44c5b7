package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.Reply.Finish;
import io.signalbox.agents.model.Reply.Wanted;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.job.Want;
import io.signalbox.protocol.model.Chat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The format of Ollama's chat API. By default Ollama has a context of a few thousand tokens and
 * silently drops the oldest messages beyond it. Each request therefore states the context size it
 * needs and disables truncation.
 */
record OllamaFormat() implements Format {
  private static final int LEAST_ROOM = 8192;
  private static final int MOST_ROOM = 262_144;

  @Override
  public StreamAssembler newStreamAssembler() {
    return new OllamaStreamAssembler();
  }

  @Override
  public String path(String model) {
    return "/api/chat";
  }

  @Override
  public Optional<String> embeddings(String model) {
    return Optional.of("/v1/embeddings");
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(it -> Map.of("Authorization", "Bearer " + it)).orElse(Map.of());
  }

  @Override
  public ObjectNode body(ObjectNode chat) {
    Chats.oneChoice(chat);
    ObjectNode body = Json.object();
    Chats.copy(chat, body, "model", "tools");
    if (chat.path("tool_choice").asText().equals("none")) {
      body.remove("tools");
    }
    Map<String, String> tools = new HashMap<>();
    chat.path("messages").forEach(it -> body.withArrayProperty("messages").add(message(it, tools)));
    if (chat.at("/response_format/type").asText().startsWith("json")) {
      JsonNode schema = chat.at("/response_format/json_schema/schema");
      body.set("format", schema.isObject() ? schema : TextNode.valueOf("json"));
    }
    int most = Chat.limit(chat).orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens());
    ObjectNode options = Json.object().put("num_predict", most).put("num_ctx", room(chat, most));
    Chats.copy(
        chat, options, "temperature", "top_p", "seed", "frequency_penalty", "presence_penalty");
    Chats.stops(chat).ifPresent(it -> options.set("stop", it));
    return body.put("stream", false).put("truncate", false).set("options", options);
  }

  /**
   * Grows the context size in steps, because Ollama reloads the model whenever the size changes.
   */
  private static int room(ObjectNode chat, int most) {
    long needed = Load.of(chat).bytes() / 2 + most;
    int room = LEAST_ROOM;
    while (room < needed && room < MOST_ROOM) {
      room *= 2;
    }
    return room;
  }

  /** Ollama identifies a tool result by the tool's name, which {@code tools} holds by call id. */
  private static ObjectNode message(JsonNode given, Map<String, String> tools) {
    ObjectNode message =
        Json.object()
            .put("role", Chat.instructs(given) ? "system" : given.path("role").asText())
            .put("content", Chat.text(given.path("content")));
    Chats.parts(given).stream()
        .filter(it -> !it.has("text"))
        .forEach(
            it ->
                message
                    .withArrayProperty("images")
                    .add(
                        Chats.inline(it.at("/image_url/url").asText())
                            .orElseThrow(
                                () ->
                                    Refusing.invalid(
                                        "it accepts only text, and images as data: addresses"))
                            .base64()));
    Optional.ofNullable(given.get(Chats.THOUGHTS)).ifPresent(it -> message.set("thinking", it));
    for (Want call : Want.in(given)) {
      tools.put(call.id(), call.name());
      message
          .withArrayProperty("tool_calls")
          .addObject()
          .put("id", call.id())
          .putObject("function")
          .put("name", call.name())
          .set("arguments", Reply.shown(call.arguments()));
    }
    Chats.copy(given, message, "tool_call_id");
    Optional.ofNullable(tools.get(given.path("tool_call_id").asText()))
        .ifPresent(it -> message.put("tool_name", it));
    return message;
  }

  @Override
  public Reply read(JsonNode body) {
    JsonNode message = body.path("message");
    List<Wanted> calls = new ArrayList<>();
    for (JsonNode call : message.path("tool_calls")) {
      JsonNode function = call.path("function");
      calls.add(
          new Wanted(
              call.path("id").asText(),
              function.path("name").asText(),
              Chat.arguments(function.path("arguments"))));
    }
    return new Reply(
        message.path("content").asText(),
        Optional.empty(),
        calls,
        finish(body.path("done_reason")),
        Reply.usage(body.path("prompt_eval_count"), body.path("eval_count")),
        Optional.of(message.path("thinking")).filter(it -> !it.asText().isBlank()),
        body);
  }

  private static Optional<Finish> finish(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue()) {
                  case "stop" -> Finish.STOP;
                  case "length" -> Finish.LENGTH;
                  default -> Finish.OTHER;
                });
  }
}
