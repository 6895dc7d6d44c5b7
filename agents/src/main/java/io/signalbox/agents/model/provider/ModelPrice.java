package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.run.Usage;
import java.util.Map;
import java.util.stream.Collectors;

/** The price of a model's tokens, in dollars per million tokens. */
public record ModelPrice(double input, double output) {
  public ModelPrice {
    if (!(input >= 0 && output >= 0 && input + output < 1_000_000)) {
      throw new IllegalArgumentException(
          "A price must state input and output in dollars per million tokens, not "
              + input
              + " and "
              + output
              + ".");
    }
  }

  static Map<String, ModelPrice> readAll(Config prices) {
    return prices.root().keySet().stream()
        .collect(
            Collectors.toUnmodifiableMap(
                model -> model,
                model -> {
                  Config price = prices.root().toConfig().getConfig(quoted(model));
                  return new ModelPrice(price.getDouble("input"), price.getDouble("output"));
                }));
  }

  private static String quoted(String key) {
    return ConfigUtil.joinPath(key);
  }

  /**
   * Returns the usage with its cost. One dollar per million tokens equals one microdollar per
   * token.
   */
  public Usage applyTo(Usage usage) {
    long micros = Math.round(usage.inputTokens() * input + usage.outputTokens() * output);
    return new Usage(usage.calls(), usage.inputTokens(), usage.outputTokens(), micros);
  }
}
