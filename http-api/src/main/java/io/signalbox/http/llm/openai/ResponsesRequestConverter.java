package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts a Responses API request to a chat completion request, which every provider accepts.
 * Features that only OpenAI's servers offer are rejected by name.
 *
 * @param pastExchanges finds the exchange that the ID of a response, or of one of its items,
 *     belongs to
 */
record ResponsesRequestConverter(
    Function<String, ModelExchangeService.PastExchange> pastExchanges) {
  private static final int MAX_REFERENCES = 500;

  ObjectNode toChatRequest(JsonNode request) {
    Stream.of("conversation", "prompt", "background")
        .filter(it -> request.hasNonNull(it) && request.get(it).asBoolean(true))
        .findAny()
        .ifPresent(
            it -> {
              throw OpenAiErrors.invalidParameter(
                  it, "is not supported; use input and previous_response_id");
            });
    ObjectNode chat = Json.object();
    Stream.of("model", "stream", "temperature", "top_p", "user")
        .filter(request::hasNonNull)
        .forEach(it -> chat.set(it, request.get(it)));
    Map.of(
            "/max_output_tokens",
            "max_completion_tokens",
            "/reasoning/effort",
            "reasoning_effort",
            "/text/verbosity",
            "verbosity")
        .forEach(
            (from, to) -> {
              if (!request.at(from).asText("").isEmpty()) {
                chat.set(to, request.at(from));
              }
            });
    if (request.at("/text/format") instanceof ObjectNode format) {
      chat.set("response_format", format.has("schema") ? nestUnderType(format) : format);
    }
    addTools(request, chat);
    ArrayNode messages = chat.putArray("messages");
    if (request.hasNonNull("instructions")) {
      messages.addObject().put("role", "system").set("content", request.get("instructions"));
    }
    if (request.hasNonNull("previous_response_id")) {
      ModelExchangeService.PastExchange past =
          pastExchanges.apply(request.get("previous_response_id").asText());
      messages
          .addAll(past.messages())
          .add(past.reply().<ObjectNode>deepCopy().without(List.of("refusal", "annotations")));
    }
    JsonNode input = request.path("input");
    if (input.isTextual()) {
      messages.addObject().put("role", "user").set("content", input);
    } else if (!input.isArray()
        || input
                .valueStream()
                .filter(it -> it.path("type").asText().equals("item_reference"))
                .count()
            > MAX_REFERENCES) {
      throw OpenAiErrors.invalidParameter(
          "input",
          "must be a string or a list of items with at most " + MAX_REFERENCES + " references");
    }
    input.forEach(it -> addItem(messages, it));
    return chat;
  }

  private static void addTools(JsonNode request, ObjectNode chat) {
    for (JsonNode tool : request.path("tools")) {
      if (!tool.path("type").asText().equals("function")) {
        throw OpenAiErrors.invalidParameter(
            "tools",
            "may contain only functions, because "
                + tool.path("type")
                + " would bypass the gateway");
      }
      chat.withArrayProperty("tools").add(nestUnderType((ObjectNode) tool));
    }
    Stream.of("tool_choice", "parallel_tool_calls")
        .filter(it -> chat.has("tools") && request.hasNonNull(it))
        .forEach(
            it ->
                chat.set(
                    it,
                    request.get(it) instanceof ObjectNode named
                        ? nestUnderType(named)
                        : request.get(it)));
  }

  /** Chat completions nest the details in a field named after the type. */
  private static ObjectNode nestUnderType(ObjectNode flat) {
    String type = flat.path("type").asText();
    return Json.object().put("type", type).set(type, flat.deepCopy().removeNulls().without("type"));
  }

  private void addItem(ArrayNode messages, JsonNode item) {
    switch (item.path("type").asText("message")) {
      case "message" ->
          messages
              .addObject()
              .put("role", item.path("role").asText())
              .set("content", convertContent(item.path("content")));
      case "function_call" -> {
        JsonNode last = messages.path(messages.size() - 1);
        ObjectNode assistantMessage =
            last.path("role").asText().equals("assistant")
                ? (ObjectNode) last
                : messages.addObject().put("role", "assistant").putNull("content");
        assistantMessage
            .withArrayProperty("tool_calls")
            .addObject()
            .put("id", item.path("call_id").asText())
            .put("type", "function")
            .putObject("function")
            .put("name", item.path("name").asText())
            .put("arguments", item.path("arguments").asText());
      }
      case "function_call_output" ->
          messages
              .addObject()
              .put("role", "tool")
              .put("tool_call_id", item.path("call_id").asText())
              .set("content", convertContent(item.path("output")));
      case "item_reference" -> {
        ModelExchangeService.PastExchange past = pastExchanges.apply(item.path("id").asText());
        addItem(
            messages,
            ResponsesApiWriter.outputItems(past.exchangeId(), past.reply()).stream()
                .filter(it -> it.path("id").equals(item.path("id")))
                .findAny()
                .orElseThrow(
                    () ->
                        OpenAiErrors.invalidParameter(
                            "input", "refers to an item that does not exist")));
      }
      case "reasoning" -> {} // The gateway never produces reasoning items, and no other provider
      // could read them.
      default ->
          throw OpenAiErrors.invalidParameter(
              "input", "cannot contain items of type " + item.path("type"));
    }
  }

  private static JsonNode convertContent(JsonNode inputParts) {
    if (inputParts.valueStream().allMatch(it -> it.has("text"))) {
      return TextNode.valueOf(ChatFormat.text(inputParts));
    }
    ArrayNode parts = Json.MAPPER.createArrayNode();
    for (JsonNode it : inputParts) {
      if (it.hasNonNull("image_url")) {
        parts
            .addObject()
            .put("type", "image_url")
            .putObject("image_url")
            .put("detail", it.path("detail").asText("auto"))
            .set("url", it.get("image_url"));
      } else if (it.hasNonNull("file_data")) {
        parts.add(nestUnderType(it.<ObjectNode>deepCopy().put("type", "file")));
      } else if (it.has("text") || it.has("refusal")) {
        parts
            .addObject()
            .put("type", "text")
            .put("text", it.path("text").asText(it.path("refusal").asText()));
      } else {
        throw OpenAiErrors.invalidParameter(
            "input", "accepts text, images by URL and files as data, but not " + it.path("type"));
      }
    }
    return parts;
  }
}
