package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;

/**
 * The size of a request's input, and whether it has tools or images.
 *
 * @param bytes the size of the text; an image counts as a fixed amount regardless of its size
 */
public record PromptProfile(long bytes, boolean tools, boolean images) {
  private static final int BYTES_PER_IMAGE = 8_000;
  private static final int BYTES_PER_TOKEN = 4;

  /** Measures a request in OpenAI's format. */
  public static PromptProfile of(JsonNode request) {
    return new PromptProfile(
        size(request),
        !request.path("tools").isEmpty(),
        request.path("messages").findValue("image_url") != null);
  }

  private static long size(JsonNode value) {
    if (value.isObject()) {
      return value.path("type").asText().equals("image_url")
          ? BYTES_PER_IMAGE
          : value
              .propertyStream()
              .mapToLong(it -> it.getKey().length() + size(it.getValue()))
              .sum();
    }
    return value.isArray()
        ? value.valueStream().mapToLong(PromptProfile::size).sum()
        : value.asText().getBytes(StandardCharsets.UTF_8).length + 2L;
  }

  /** Estimates the token count for prose. The estimate is not an upper bound. */
  public long tokens() {
    return tokens(bytes);
  }

  static long tokens(long bytes) {
    return Math.ceilDiv(bytes, BYTES_PER_TOKEN);
  }
}
