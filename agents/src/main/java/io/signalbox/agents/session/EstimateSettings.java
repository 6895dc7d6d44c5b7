package io.signalbox.agents.session;

import com.typesafe.config.Config;
import io.signalbox.agents.model.Line;
import io.signalbox.agents.model.ModelRequest;
import io.signalbox.protocol.run.Usage;
import java.nio.charset.StandardCharsets;

/**
 * Estimates the maximum number of tokens of a model call before it is made.
 *
 * @param bytesPerToken the minimum number of text bytes per token
 * @param perLine the token overhead of each message and each tool
 */
public record EstimateSettings(double bytesPerToken, int perLine) {
  public EstimateSettings {
    if (!(bytesPerToken >= 1 && bytesPerToken <= 16) || perLine < 0 || perLine > 1000) {
      throw new IllegalArgumentException(
          "signalbox.agents.quota: bytes-per-token must be from 1 to 16, tokens-per-line from 0 to"
              + " 1000");
    }
  }

  /** Reads the {@code quota} section. */
  public static EstimateSettings from(Config config) {
    return new EstimateSettings(
        config.getDouble("bytes-per-token"), config.getInt("tokens-per-line"));
  }

  static long size(ModelRequest request) {
    long bytes = bytes(request.system());
    for (Line line : request.lines()) {
      bytes +=
          switch (line) {
            case Line.User it -> bytes(it.text());
            case Line.Agent it ->
                bytes(it.text())
                    + bytes(it.calls().toString())
                    + it.attached().map(back -> bytes(back.toString())).orElse(0L);
            case Line.Tool it -> bytes(it.text());
          };
    }
    for (var tool : request.tools()) {
      bytes += bytes(tool.name()) + bytes(tool.description()) + bytes(tool.parameters().toString());
    }
    return bytes;
  }

  Usage of(ModelRequest request) {
    return of(
        size(request),
        request.lines().size() + request.tools().size(),
        request.agent().limits().maxOutputTokens());
  }

  /**
   * Estimates the usage from the input size, the number of messages and tools, and the output token
   * limit.
   */
  public Usage of(long bytes, int lines, long output) {
    return new Usage(
        1, (long) Math.ceil(bytes / bytesPerToken) + (1L + lines) * perLine, output, 0);
  }

  private static long bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}
