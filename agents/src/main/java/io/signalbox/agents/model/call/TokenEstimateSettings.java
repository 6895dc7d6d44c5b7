package io.signalbox.agents.model.call;

import com.typesafe.config.Config;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.run.Usage;
import java.nio.charset.StandardCharsets;

/**
 * Estimates the maximum number of tokens of a model call before it is made.
 *
 * @param bytesPerToken the minimum number of text bytes per token
 * @param tokensPerMessage the token overhead of each message and each tool
 */
public record TokenEstimateSettings(double bytesPerToken, int tokensPerMessage) {
  public TokenEstimateSettings {
    if (!(bytesPerToken >= 1 && bytesPerToken <= 16)
        || tokensPerMessage < 0
        || tokensPerMessage > 1000) {
      throw new IllegalArgumentException(
          "signalbox.agents.quota: bytes-per-token must be from 1 to 16, tokens-per-message from 0 to"
              + " 1000");
    }
  }

  /** Reads the {@code quota} section. */
  public static TokenEstimateSettings from(Config config) {
    return new TokenEstimateSettings(
        config.getDouble("bytes-per-token"), config.getInt("tokens-per-message"));
  }

  static long size(ModelRequest request) {
    long bytes = bytes(request.system());
    for (PromptMessage line : request.messages()) {
      bytes +=
          switch (line) {
            case PromptMessage.User it -> bytes(it.text());
            case PromptMessage.Agent it ->
                bytes(it.text())
                    + bytes(it.calls().toString())
                    + it.attached().map(attached -> bytes(attached.toString())).orElse(0L);
            case PromptMessage.Tool it -> bytes(it.text());
          };
    }
    for (var tool : request.tools()) {
      bytes += bytes(tool.name()) + bytes(tool.description()) + bytes(tool.parameters().toString());
    }
    return bytes;
  }

  Usage estimate(ModelRequest request) {
    return estimate(
        size(request),
        request.messages().size() + request.tools().size(),
        request.agent().limits().maxOutputTokens());
  }

  /**
   * Estimates the usage from the input size, the number of messages and tools, and the output token
   * limit.
   */
  public Usage estimate(long bytes, int lines, long output) {
    return new Usage(
        1, (long) Math.ceil(bytes / bytesPerToken) + (1L + lines) * tokensPerMessage, output, 0);
  }

  private static long bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
