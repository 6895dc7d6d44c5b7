package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.Reply.Finish;
import io.signalbox.agents.model.Reply.Wanted;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * OpenAI's chat completions format, which many other providers implement with extensions. Fields
 * that a server adds to a message are sent back with it, because some servers require them.
 */
record OpenAiFormat(Dialect dialect) implements Format {
  /** The provider's variant of the format. */
  enum Dialect {
    OPENAI,
    AZURE,
    /** Azure's dated API versions, which have the deployment name in the path. */
    AZURE_DATED,
    GEMINI,
    MISTRAL,
    OTHER
  }

  private static final String OLD_LIMIT = "max_tokens";
  private static final String NEW_LIMIT = "max_completion_tokens";

  /** The message fields that are not kept as provider-specific data to send back. */
  private static final List<String> TOLD_ONCE =
      List.of("role", "tool_calls", "refusal", "annotations", "audio", "function_call");

  /** Returns whether the host serves OpenAI's own models. Newer ones reject {@code max_tokens}. */
  static boolean isOpenAi(String host) {
    return host.equals("openai.com") || host.endsWith(".openai.com");
  }

  /** Infers the dialect from the host. */
  static OpenAiFormat at(String host) {
    boolean azure = Stream.of(".azure.com", ".azure.us", ".azure.cn").anyMatch(host::endsWith);
    return new OpenAiFormat(
        isOpenAi(host) ? Dialect.OPENAI : azure ? Dialect.AZURE : Dialect.OTHER);
  }

  private boolean isAzure() {
    return dialect == Dialect.AZURE || dialect == Dialect.AZURE_DATED;
  }

  @Override
  public String path(String model) {
    return deployment(model) + "/chat/completions";
  }

  @Override
  public Optional<String> embeddings(String model) {
    return Optional.of(deployment(model) + "/embeddings");
  }

  private String deployment(String model) {
    return dialect == Dialect.AZURE_DATED ? "/deployments/" + ProviderSettings.segment(model) : "";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(
            it ->
                isAzure()
                    ? Map.of("Authorization", "Bearer " + it, "api-key", it)
                    : Map.of("Authorization", "Bearer " + it))
        .orElse(Map.of());
  }

  @Override
  public ObjectNode body(ObjectNode chat) {
    boolean own = dialect == Dialect.OPENAI || isAzure();
    Optional<Integer> limit = Chat.limit(chat);
    chat.remove(List.of(OLD_LIMIT, NEW_LIMIT, "stream_options"));
    limit.ifPresent(it -> chat.put(own ? NEW_LIMIT : OLD_LIMIT, it));
    for (JsonNode it : chat.path("messages")) {
      if (it instanceof ObjectNode message) {
        message.remove(List.of(Chats.BLOCKS, Chats.FAILED));
        if (!own && Chat.instructs(message)) {
          message.put("role", "system");
        }
        // Gemini rejects a tool call without a signature, and documents this value for calls that
        // other models made.
        if (dialect == Dialect.GEMINI
            && message.at("/tool_calls/0") instanceof ObjectNode call
            && !call.has("extra_content")) {
          call.putObject("extra_content")
              .putObject("google")
              .put("thought_signature", "skip_thought_signature_validator");
        }
      }
    }
    return (dialect == Dialect.MISTRAL ? strict(chat) : chat).put("stream", false);
  }

  /** Mistral rejects unknown fields, and call ids that are not nine letters and digits. */
  private static ObjectNode strict(ObjectNode chat) {
    Optional.ofNullable(chat.remove("seed")).ifPresent(it -> chat.set("random_seed", it));
    for (JsonNode message : chat.path("messages")) {
      nine(message, "tool_call_id");
      message.path("tool_calls").forEach(it -> nine(it, "id"));
    }
    return chat.remove(List.of("user", "store", "service_tier"));
  }

  private static void nine(JsonNode holder, String name) {
    if (holder instanceof ObjectNode it
        && it.has(name)
        && !it.get(name).asText().matches("[A-Za-z0-9]{9}")) {
      it.put(name, Prints.of(it.get(name)).substring(0, 9));
    }
  }

  /**
   * Keeps every field of the response and converts values to the types that OpenAI clients expect.
   */
  @Override
  public ObjectNode completion(Reply reply) {
    ObjectNode whole = Chats.object(reply.about());
    if (whole.at(Chat.MESSAGE) instanceof ObjectNode message) {
      whole.withObject("/choices/0").put("finish_reason", reply.finishReason());
      message.put("role", "assistant").put("content", reply.text().isEmpty() ? null : reply.text());
      for (JsonNode call : message.path("tool_calls")) {
        if (call.path("function") instanceof ObjectNode function
            && function.path("arguments").asText("").isBlank()) {
          function.put("arguments", Chat.arguments(function.path("arguments")).toString());
        }
      }
    }
    return whole;
  }

  @Override
  public Reply read(JsonNode body) {
    JsonNode choice = body.path("choices").path(0);
    JsonNode message = choice.path("message");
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
        Chat.text(message.path("content")),
        Parts.refusal(message),
        calls,
        finish(choice.path("finish_reason")),
        usage(body.path("usage")),
        attached(message),
        body);
  }

  private static Optional<Finish> finish(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue().toLowerCase(Locale.ROOT)) {
                  case "stop", "end_turn", "eos" -> Finish.STOP;
                  case "length", "max_tokens", "model_length" -> Finish.LENGTH;
                  case "tool_calls", "function_call" -> Finish.TOOL_EXECUTION;
                  case "content_filter", "safety", "recitation" -> Finish.CONTENT_FILTER;
                  case "refusal" -> Finish.REFUSAL;
                  default -> Finish.OTHER;
                });
  }

  /** Some providers count reasoning tokens only in the total. */
  private static Usage usage(JsonNode usage) {
    Usage told = Reply.usage(usage.path("prompt_tokens"), usage.path("completion_tokens"));
    long out =
        Math.max(told.outputTokens(), usage.path("total_tokens").asLong() - told.inputTokens());
    return new Usage(1, told.inputTokens(), out, 0);
  }

  private static Optional<JsonNode> attached(JsonNode message) {
    ObjectNode rest = Chats.object(message);
    if (!rest.path("content").isArray()) {
      rest.remove("content");
    }
    rest.remove(TOLD_ONCE);
    rest.properties().removeIf(field -> field.getValue().isNull());
    ArrayNode calls = Json.MAPPER.createArrayNode();
    for (JsonNode call : message.path("tool_calls")) {
      ObjectNode more = Chats.object(call).remove(List.of("id", "type", "index"));
      ObjectNode function =
          Chats.object(call.path("function")).remove(List.of("name", "arguments"));
      more.set("function", function);
      calls.add(function.isEmpty() ? more.without("function") : more);
    }
    for (JsonNode call : calls) {
      if (!call.isEmpty()) {
        rest.set("tool_calls", calls);
      }
    }
    return rest.isEmpty() ? Optional.empty() : Optional.of(rest);
  }

  @Override
  public Optional<ObjectNode> instead(ObjectNode refused, String words) {
    ObjectNode other = refused.deepCopy();
    if (words.contains("stream_options") && other.remove("stream_options") != null) {
      return Optional.of(other);
    }
    boolean old = refused.has(OLD_LIMIT);
    if (words.contains(NEW_LIMIT) && Chat.limit(refused).isPresent()) {
      JsonNode most = other.remove(old ? OLD_LIMIT : NEW_LIMIT);
      return Optional.of(other.set(old ? NEW_LIMIT : OLD_LIMIT, most));
    }
    return Attached.without(other, words);
  }

  @Override
  public ObjectNode streamed(ObjectNode body) {
    if (dialect != Dialect.MISTRAL) {
      body.putObject("stream_options").put("include_usage", true);
    }
    return body.put("stream", true);
  }
}
