package io.signalbox.agents.model.provider;

import io.signalbox.protocol.llm.TokenUsage;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The prices of models. Every model name has the form {@code provider/model}.
 *
 * @param byModel the operator's prices, keyed by model or by a wildcard for all models of a
 *     provider
 */
public record ModelPriceTable(Map<String, ModelPrice> byModel) {
  private static final ModelPrice FREE = new ModelPrice(0, 0);

  public ModelPriceTable {
    byModel = Map.copyOf(byModel);
  }

  /** Returns the price of a model, or a price of zero if it has none. */
  public ModelPrice of(String model) {
    return find(model).orElse(FREE);
  }

  /** Returns the price of a model, if it has one. */
  public Optional<ModelPrice> find(String model) {
    return candidates(model).findFirst();
  }

  /** Returns the cost of a call in millionths of a dollar, or nothing if the model has no price. */
  public Optional<Long> costMicros(String model, TokenUsage usage) {
    return find(model).map(it -> it.costMicros(usage));
  }

  /**
   * Returns the amount to reserve for a call with at most this many tokens. It allows for cache
   * writes and long-context tiers, and it is zero if the model has no price.
   */
  public long maxCostMicros(String model, long inputTokens, long outputTokens) {
    return of(model).maxCostMicros(inputTokens, outputTokens);
  }

  /** Returns the length of the longest response that the model can produce, if it is known. */
  public Optional<Integer> maxOutputTokens(String model) {
    return candidates(model).flatMap(it -> it.maxOutputTokens().stream()).findFirst();
  }

  /** Returns the entries that match the model, in order of precedence. */
  private Stream<ModelPrice> candidates(String model) {
    String provider = model.substring(0, Math.max(0, model.indexOf('/')));
    return Stream.of(model, provider + "/*").flatMap(it -> Stream.ofNullable(byModel.get(it)));
  }
}
