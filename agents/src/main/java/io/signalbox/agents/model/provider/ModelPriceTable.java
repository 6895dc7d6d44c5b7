package io.signalbox.agents.model.provider;

import java.util.Map;

/**
 * The prices of models, keyed by {@code provider/model}, or by a wildcard for all models of a
 * provider.
 */
public record ModelPriceTable(Map<String, ModelPrice> byModel) {
  private static final ModelPrice FREE = new ModelPrice(0, 0);

  public ModelPriceTable {
    byModel = Map.copyOf(byModel);
  }

  /** Returns the price of a model. A model without a price is free. */
  public ModelPrice of(String model) {
    ModelPrice exact = byModel.get(model);
    return exact != null
        ? exact
        : byModel.getOrDefault(model.substring(0, Math.max(0, model.indexOf('/'))) + "/*", FREE);
  }
}
