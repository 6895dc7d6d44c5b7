package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * Completes a provider's response with every field that OpenAI clients rely on. Token counts that
 * the provider omits are estimated.
 */
final class CompletionNormalizer {
  private CompletionNormalizer() {}

  static ModelAnswer normalize(
      String provider, JsonNode request, ProviderFormat format, ProviderResponse reply) {
    return ChatFormat.isEmbeddingRequest(request)
        ? normalizeEmbeddings(provider, request, CanonicalChatFormat.copyObject(reply.body()))
        : normalizeChat(provider, request, reply, format.toCompletion(reply));
  }

  private static ModelAnswer normalizeChat(
      String provider, JsonNode request, ProviderResponse reply, ObjectNode response) {
    boolean isEmpty = reply.finish().isEmpty() && reply.text().isEmpty() && reply.calls().isEmpty();
    if (isEmpty
        || !response.path("choices").isArray()
        || !response.path("choices").valueStream().allMatch(it -> it.path("message").isObject())) {
      return new ModelAnswer.Failed(502, provider + " responded without a message", reply.usage());
    }
    response
        .put("object", "chat.completion")
        .put("created", Instant.now().getEpochSecond())
        .put(
            "id",
            reply.body().hasNonNull("id")
                ? reply.body().get("id").asText()
                : randomId("chatcmpl-"));
    for (int i = 0; i < response.get("choices").size(); i++) {
      for (JsonNode it :
          response.withObject("/choices/" + i).put("index", i).at("/message/tool_calls")) {
        if (it instanceof ObjectNode call) {
          call.put("type", call.path("type").asText("function")).remove("index");
          if (call.path("id").asText("").isEmpty()) {
            call.put("id", randomId("call_"));
          }
        }
      }
    }
    Usage usage =
        reply.usage().inputTokens() > 0
            ? reply.usage()
            : new Usage(
                1,
                PromptProfile.of(request).tokens(),
                PromptProfile.of(response.get("choices")).tokens(),
                0);
    response.set(
        "usage",
        CanonicalChatFormat.copyObject(response.path("usage"))
            .put("completion_tokens", usage.outputTokens()));
    return toAnswer(
        reply.text(),
        response.put("model", reply.body().path("model").asText(request.path("model").asText())),
        usage);
  }

  private static ModelAnswer normalizeEmbeddings(
      String provider, JsonNode request, ObjectNode response) {
    JsonNode input = request.path("input");
    int expectedCount = input.isArray() && !input.path(0).isNumber() ? input.size() : 1;
    if (response.path("data").size() != expectedCount
        || !response.path("data").valueStream().allMatch(it -> it.hasNonNull("embedding"))) {
      return new ModelAnswer.Failed(502, provider + " did not return one embedding for each input");
    }
    long reportedTokens = response.at("/usage/prompt_tokens").asLong();
    response.putObject("usage");
    return toAnswer(
        "",
        response
            .put("object", "list")
            .put("model", response.path("model").asText(request.path("model").asText())),
        new Usage(1, reportedTokens > 0 ? reportedTokens : PromptProfile.of(input).tokens(), 0, 0));
  }

  private static ModelAnswer toAnswer(String text, ObjectNode response, Usage usage) {
    response
        .withObjectProperty("usage")
        .put("prompt_tokens", usage.inputTokens())
        .put("total_tokens", usage.inputTokens() + usage.outputTokens());
    return new ModelAnswer.Text(text, Json.object(), usage, Optional.of(response));
  }

  private static String randomId(String prefix) {
    return prefix + UUID.randomUUID().toString().replace("-", "");
  }
}
