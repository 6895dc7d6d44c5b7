package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.TokenUsage;

/** Converts the usage of a chat completion. */
final class ChatUsage {
  /** Reads the usage of a response under all the names that servers give its parts. */
  static TokenUsage read(JsonNode body) {
    JsonNode usage = body.path("usage").isEmpty() ? body.at("/x_groq/usage") : body.path("usage");
    long input = count(usage.path("prompt_tokens"));
    long completion = count(usage.path("completion_tokens"));
    JsonNode detailed = usage.path("completion_tokens_details").path("reasoning_tokens");
    long reasoning = count(detailed, usage.path("reasoning_tokens"));
    long total = count(usage.path("total_tokens"));
    // Some servers count reasoning only in the total, or beside the completion.
    long withoutTotal = reasoning > completion ? completion + reasoning : completion;
    long output = total > 0 ? Math.max(completion, total - input) : withoutTotal;
    return new TokenUsage(
        excludesCache(usage) ? input + count(cached(usage)) : input,
        count(
            cached(usage),
            usage.path("prompt_token_details").path("cached_tokens"),
            usage.path("num_cached_tokens"),
            usage.path("prompt_cache_hit_tokens"),
            usage.path("cached_tokens"),
            usage.path("cache_read_input_tokens")),
        count(
            usage.path("prompt_tokens_details").path("cache_write_tokens"),
            usage.path("cache_creation_input_tokens")),
        0,
        output,
        reasoning == 0 && usage.has("completion_tokens") ? output - completion : reasoning);
  }

  /**
   * Azure counts the cached tokens of some models beside the prompt, which they can then exceed.
   */
  private static boolean excludesCache(JsonNode usage) {
    long prompt = count(usage.path("prompt_tokens"));
    return prompt > 0 && count(cached(usage)) > prompt;
  }

  private static JsonNode cached(JsonNode usage) {
    return usage.path("prompt_tokens_details").path("cached_tokens");
  }

  /** Returns the largest of the values, which servers report under different names. */
  private static long count(JsonNode... values) {
    long largest = 0;
    for (JsonNode value : values) {
      largest = Math.max(largest, value.asLong());
    }
    return Math.min(largest, Integer.MAX_VALUE);
  }

  static ObjectNode write(TokenUsage usage) {
    ObjectNode written = update(Json.object(), usage);
    var details =
        written.putObject("prompt_tokens_details").put("cached_tokens", (int) usage.cachedInput());
    details.put("cache_write_tokens", (int) usage.cacheWrite());
    written.putObject("completion_tokens_details").put("reasoning_tokens", (int) usage.reasoning());
    return written;
  }

  /** Returns a server's usage with the counts in the fields where OpenAI's clients read them. */
  static ObjectNode update(JsonNode reported, TokenUsage usage) {
    ObjectNode updated = ChatParts.copy(reported);
    if (excludesCache(reported)) {
      return updated;
    }
    long input = reportsFreePrompt(reported) ? 0 : usage.input();
    put(updated, "prompt_tokens", input);
    put(updated, "completion_tokens", usage.output());
    put(updated, "total_tokens", input + usage.output());
    putDetail(updated, "prompt_tokens_details", "cached_tokens", usage.cachedInput());
    putDetail(updated, "prompt_tokens_details", "cache_write_tokens", usage.cacheWrite());
    putDetail(updated, "completion_tokens_details", "reasoning_tokens", usage.reasoning());
    return updated;
  }

  /**
   * OpenRouter reports no prompt tokens for some videos. The gateway estimates them for the cost,
   * but the client gets the server's own count.
   */
  private static boolean reportsFreePrompt(JsonNode usage) {
    JsonNode prompt = usage.path("prompt_tokens");
    return prompt.isNumber() && prompt.asLong() == 0 && count(usage.path("completion_tokens")) > 0;
  }

  private static void putDetail(ObjectNode usage, String group, String name, long count) {
    if (count > usage.path(group).path(name).asLong()) {
      usage.set(group, put(ChatParts.copy(usage.path(group)), name, count));
    }
  }

  /** Writes the node type that a parser yields, so that an unchanged usage stays equal. */
  private static ObjectNode put(ObjectNode owner, String name, long count) {
    JsonNode old = owner.path(name);
    return old.isIntegralNumber() && old.asLong() == count ? owner : owner.put(name, (int) count);
  }
}
