package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The size of a request's input, and whether it has tools or images.
 *
 * @param bytes the size of the text; an image counts as a fixed amount regardless of its size
 */
public record PromptProfile(long bytes, boolean tools, boolean images) {
  private static final int BYTES_PER_IMAGE = 8_000;
  private static final int BYTES_PER_TOKEN = 4;
  private static final Pattern FILE_START =
      Pattern.compile("data:[\\w/+.-]{1,100};base64,|(?=.{0,99}[A-Z])(?=.{0,99}\\d)[\\w+/-]{500}");

  /** Measures a request in OpenAI's format. */
  public static PromptProfile of(JsonNode request) {
    return new PromptProfile(
        size(request),
        !request.path("tools").isEmpty(),
        request.path("messages").findValue("image_url") != null);
  }

  /** Measures a request in any API. It builds a tree, so it is not meant for every call. */
  static PromptProfile of(RawJson request) {
    return of(request.tree());
  }

  private static long size(JsonNode value) {
    if (value.isTextual() && FILE_START.matcher(value.textValue()).lookingAt()) {
      return Math.min(value.textValue().length(), BYTES_PER_IMAGE);
    }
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
