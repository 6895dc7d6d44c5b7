package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * Completes a provider's response with every field that OpenAI clients rely on. Token counts that
 * the provider omits are estimated.
 */
final class Completions {
  private Completions() {}

  static ModelAnswer of(String provider, JsonNode request, Format format, Reply reply) {
    return Chat.embeds(request)
        ? embeddings(provider, request, Chats.object(reply.about()))
        : chat(provider, request, reply, format.completion(reply));
  }

  private static ModelAnswer chat(
      String provider, JsonNode request, Reply reply, ObjectNode whole) {
    boolean nothing = reply.finish().isEmpty() && reply.text().isEmpty() && reply.calls().isEmpty();
    if (nothing
        || !whole.path("choices").isArray()
        || !whole.path("choices").valueStream().allMatch(it -> it.path("message").isObject())) {
      return new ModelAnswer.Failed(502, provider + " answered without a message", reply.usage());
    }
    whole
        .put("object", "chat.completion")
        .put("created", Instant.now().getEpochSecond())
        .put(
            "id",
            reply.about().hasNonNull("id") ? reply.about().get("id").asText() : fresh("chatcmpl-"));
    for (int i = 0; i < whole.get("choices").size(); i++) {
      for (JsonNode it :
          whole.withObject("/choices/" + i).put("index", i).at("/message/tool_calls")) {
        if (it instanceof ObjectNode call) {
          call.put("type", call.path("type").asText("function")).remove("index");
          if (call.path("id").asText("").isEmpty()) {
            call.put("id", fresh("call_"));
          }
        }
      }
    }
    Usage usage =
        reply.usage().inputTokens() > 0
            ? reply.usage()
            : new Usage(1, Load.of(request).tokens(), Load.of(whole.get("choices")).tokens(), 0);
    whole.set(
        "usage", Chats.object(whole.path("usage")).put("completion_tokens", usage.outputTokens()));
    return answer(
        reply.text(),
        whole.put("model", reply.about().path("model").asText(request.path("model").asText())),
        usage);
  }

  private static ModelAnswer embeddings(String provider, JsonNode request, ObjectNode whole) {
    JsonNode input = request.path("input");
    int wanted = input.isArray() && !input.path(0).isNumber() ? input.size() : 1;
    if (whole.path("data").size() != wanted
        || !whole.path("data").valueStream().allMatch(it -> it.hasNonNull("embedding"))) {
      return new ModelAnswer.Failed(502, provider + " did not return one embedding for each input");
    }
    long counted = whole.at("/usage/prompt_tokens").asLong();
    whole.putObject("usage");
    return answer(
        "",
        whole
            .put("object", "list")
            .put("model", whole.path("model").asText(request.path("model").asText())),
        new Usage(1, counted > 0 ? counted : Load.of(input).tokens(), 0, 0));
  }

  private static ModelAnswer answer(String text, ObjectNode whole, Usage usage) {
    whole
        .withObjectProperty("usage")
        .put("prompt_tokens", usage.inputTokens())
        .put("total_tokens", usage.inputTokens() + usage.outputTokens());
    return new ModelAnswer.Text(text, Json.object(), usage, Optional.of(whole));
  }

  private static String fresh(String prefix) {
    return prefix + UUID.randomUUID().toString().replace("-", "");
  }
}
