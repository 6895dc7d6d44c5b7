package io.signalbox.protocol.quota;

import java.util.List;
import java.util.Optional;

/**
 * What a list of models says about one that has a price.
 *
 * @param maxInputTokens the length of the longest prompt, if it is known
 * @param maxOutputTokens the length of the longest response, if it is known
 */
public record ModelFacts(
    Rates pricing, Optional<Integer> maxInputTokens, Optional<Integer> maxOutputTokens) {
  /** The base prices, in dollars per million tokens. */
  public record Rates(double input, double output, double cachedInput, double cacheWrite) {}

  /** A model's purpose, such as {@code chat}, and its features, such as {@code vision}. */
  public record Abilities(String mode, List<String> supports) {
    public Abilities {
      supports = List.copyOf(supports);
    }
  }
}
