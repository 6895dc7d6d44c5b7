package io.signalbox.agents.model.provider;

import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.ModelFacts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The prices of models, which are the operator's and otherwise those that Signalbox ships with.
 * Every model name has the form {@code provider/model}.
 *
 * @param byModel the operator's prices, keyed by model or by a wildcard for all models of a
 *     provider
 * @param vendors the kind whose list prices apply to a provider that has another name
 */
public record ModelPriceTable(Map<String, ModelPrice> byModel, Map<String, String> vendors)
    implements TenantPrices {
  private static final ModelPrice FREE = new ModelPrice(0, 0);

  /** The providers at which a call names a deployment or a versioned id instead of the model. */
  static final Set<String> UNLISTED_PROVIDERS = Set.of("azure", "bedrock");

  public ModelPriceTable {
    byModel = Map.copyOf(byModel);
    vendors = Map.copyOf(vendors);
  }

  public ModelPriceTable(Map<String, ModelPrice> byModel) {
    this(byModel, Map.of());
  }

  /** Returns this table, which is the same for all tenants. */
  @Override
  public ModelPriceTable forTenant(String tenant) {
    return this;
  }

  /** Returns the price of a model, or a price of zero if it has none. */
  public ModelPrice of(String model) {
    return find(model).orElse(FREE);
  }

  /** Returns the price of a model, if it has one. */
  public Optional<ModelPrice> find(String model) {
    return candidates(model).findFirst();
  }

  /** Returns whether a price is listed under exactly this name. */
  public boolean lists(String model) {
    return byModel.containsKey(model) || ShippedModelPrices.BY_MODEL.containsKey(model);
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

  /** Returns the prices and sizes of a model, if it has a price. */
  public Optional<ModelFacts> describe(String model) {
    return find(model)
        .map(ModelPrice::rates)
        .map(
            it ->
                new ModelFacts(
                    new ModelFacts.Rates(
                        it.input(), it.output(), it.cachedInput(), it.cacheWrite()),
                    candidates(model).flatMap(price -> price.maxInputTokens().stream()).findFirst(),
                    maxOutputTokens(model)));
  }

  /** Returns the provider's models that have a shipped price and can be called by that name. */
  public List<String> shippedModels(String provider) {
    String vendor = vendors.getOrDefault(provider, provider);
    return UNLISTED_PROVIDERS.contains(vendor)
        ? List.of()
        : ShippedModelPrices.BY_MODEL.keySet().stream()
            .filter(it -> it.startsWith(vendor + "/"))
            .map(it -> provider + it.substring(vendor.length()))
            .sorted()
            .toList();
  }

  /** Returns the entries that match the model, in order of precedence. */
  private Stream<ModelPrice> candidates(String model) {
    int slash = model.indexOf('/');
    String provider = model.substring(0, Math.max(0, slash));
    List<String> names = ShippedModelPrices.namesOf(provider, model.substring(slash + 1));
    String vendor = vendors.get(provider);
    List<String> listed =
        vendor == null ? names : ShippedModelPrices.namesOf(vendor, model.substring(slash + 1));
    return Stream.concat(
            Stream.concat(Stream.of(model, provider + "/*"), names.stream()).map(byModel::get),
            listed.stream().map(ShippedModelPrices.BY_MODEL::get))
        .filter(Objects::nonNull);
  }
}
