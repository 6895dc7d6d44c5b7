package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes a conversation as a client of one of the four model APIs sends it. */
final class ClientTranscript {

  static final List<ModelApi> APIS =
      List.of(ModelApi.CHAT, ModelApi.RESPONSES, ModelApi.ANTHROPIC, ModelApi.GEMINI);

  private final ModelApi api;
  private final ObjectNode body = Json.object().put("model", "m");
  private final ArrayNode messages;
  private int calls;

  ClientTranscript(ModelApi api) {
    this.api = api;
    this.messages = body.putArray(api.messagesField());
  }

  ObjectNode body() {
    return body;
  }

  ClientRequest request() {
    return new ClientRequest(api, "m", false, RawJson.of(body), Map.of());
  }

  ClientTranscript offer(String name, String description, JsonNode schema) {
    ObjectNode function = Json.object().put("name", name).put("description", description);
    function.set(api == ModelApi.ANTHROPIC ? "input_schema" : "parameters", schema);
    body.withArrayProperty("tools")
        .add(
            Json.tree(
                switch (api) {
                  case CHAT -> Map.of("type", "function", "function", function);
                  case RESPONSES -> function.put("type", "function");
                  case GEMINI -> Map.of("functionDeclarations", List.of(function));
                  default -> function;
                }));
    return this;
  }

  ClientTranscript system(String text) {
    switch (api) {
      case CHAT -> add(Map.of("role", "system", "content", text));
      case GEMINI ->
          body.set(api.systemField(), Json.tree(Map.of("parts", List.of(Map.of("text", text)))));
      default -> body.put(api.systemField(), text);
    }
    return this;
  }

  ClientTranscript user(String... blocks) {
    return message("user", api == ModelApi.RESPONSES ? "input_text" : "text", blocks);
  }

  ClientTranscript assistant(String text) {
    return message(
        api == ModelApi.GEMINI ? "model" : "assistant",
        api == ModelApi.RESPONSES ? "output_text" : "text",
        text);
  }

  private ClientTranscript message(String role, String type, String... texts) {
    return blocks(
        role,
        Stream.of(texts)
            .map(
                it ->
                    api == ModelApi.GEMINI ? Map.of("text", it) : Map.of("type", type, "text", it))
            .toList());
  }

  /** Adds a tool call and its result. */
  ClientTranscript called(String name, JsonNode arguments, JsonNode result) {
    String id = "call_" + ++calls;
    Map<String, String> function = Map.of("name", name, "arguments", arguments.toString());
    switch (api) {
      case CHAT ->
          add(
              Map.of(
                  "role",
                  "assistant",
                  "tool_calls",
                  List.of(Map.of("id", id, "function", function))));
      case RESPONSES ->
          add(
              Map.of(
                  "type",
                  "function_call",
                  "call_id",
                  id,
                  "name",
                  name,
                  "arguments",
                  arguments.toString()));
      case GEMINI ->
          blocks("model", List.of(Map.of("functionCall", Map.of("name", name, "args", arguments))));
      default ->
          blocks(
              "assistant",
              List.of(Map.of("type", "tool_use", "id", id, "name", name, "input", arguments)));
    }
    return result(id, name, result);
  }

  ClientTranscript result(String id, String name, JsonNode result) {
    String text = result.isTextual() ? result.textValue() : result.toString();
    return switch (api) {
      case CHAT -> add(Map.of("role", "tool", "tool_call_id", id, "content", text));
      case RESPONSES -> add(Map.of("type", "function_call_output", "call_id", id, "output", text));
      case GEMINI ->
          blocks(
              "user",
              List.of(
                  Map.of(
                      "functionResponse",
                      Map.of("name", name, "response", Map.of("output", result)))));
      default ->
          blocks(
              "user", List.of(Map.of("type", "tool_result", "tool_use_id", id, "content", text)));
    };
  }

  ClientTranscript blocks(String role, List<?> blocks) {
    return add(Map.of("role", role, api == ModelApi.GEMINI ? "parts" : "content", blocks));
  }

  ClientTranscript add(Object message) {
    messages.add(Json.tree(message));
    return this;
  }
}
