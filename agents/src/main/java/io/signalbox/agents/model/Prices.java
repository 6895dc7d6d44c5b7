package io.signalbox.agents.model;

import java.util.Map;

/**
 * The prices of models, keyed by {@code provider/model}, or by a wildcard for all models of a
 * provider.
 */
public record Prices(Map<String, Price> byModel) {
  private static final Price FREE = new Price(0, 0);

  public Prices {
    byModel = Map.copyOf(byModel);
  }

  /** Returns the price of a model. A model without a price is free. */
  public Price of(String model) {
    Price own = byModel.get(model);
    return own != null
        ? own
        : byModel.getOrDefault(model.substring(0, Math.max(0, model.indexOf('/'))) + "/*", FREE);
  }
}
