package io.signalbox.agents.model.provider;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.connection.PriceList;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds the prices of each tenant's stored providers and price lists to the operator's prices. */
public final class StoredProviderPrices implements TenantPrices {
  private final ModelsSettings settings;
  private final TenantConnectionSource source;

  /** The keys are compared by identity, and an entry goes with its catalog revision. */
  private final LoadingCache<TenantConnections, ModelPriceTable> tables =
      CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(this::merge));

  public StoredProviderPrices(ModelsSettings settings, TenantConnectionSource source) {
    this.settings = settings;
    this.source = source;
  }

  @Override
  public ModelPriceTable forTenant(String tenant) {
    return of(Blocking.await(source.load(tenant)));
  }

  ModelPriceTable of(TenantConnections connections) {
    return connections.providers().isEmpty() && connections.priceLists().isEmpty()
        ? settings.prices()
        : tables.getUnchecked(connections);
  }

  /** Returns the prices in the form that the call log uses. It never blocks. */
  public CallLog.Pricing pricing() {
    return new CallLog.Pricing() {
      @Override
      public Optional<Long> costMicros(String model, TokenUsage usage) {
        return settings.prices().costMicros(model, usage);
      }

      @Override
      public CallLog.Pricing forTenant(String tenant) {
        return of(source.current(tenant))::costMicros;
      }
    };
  }

  private ModelPriceTable merge(TenantConnections connections) {
    Map<String, ModelPrice> own = new HashMap<>();
    Map<String, ProviderBilling> billing = new HashMap<>();
    for (ProviderDefinition provider : connections.providers().values()) {
      if (settings.configured().containsKey(provider.name())) {
        continue;
      }
      String prefix = provider.name() + "/";
      provider.prices().forEach((model, it) -> own.put(prefix + model, toPrice(it)));
      // A price may also be listed under the name that clients write.
      provider.prices().entrySet().stream()
          .filter(it -> it.getKey().startsWith(prefix))
          .forEach(it -> own.put(it.getKey(), toPrice(it.getValue())));
      findBilling(provider).ifPresent(it -> billing.put(provider.name(), it));
    }
    Map<String, ModelPrice> imported = new HashMap<>();
    for (PriceList list : connections.priceLists()) {
      list.prices().forEach((model, it) -> imported.put(list.name() + "/" + model, toPrice(it)));
    }
    return settings.prices().plus(own, imported, billing);
  }

  private Optional<ProviderBilling> findBilling(ProviderDefinition provider) {
    try {
      var preview = settings.stored().preview(provider);
      return preview.map(it -> ProviderBilling.of(provider.name(), provider.kind(), it.settings()));
    } catch (IllegalArgumentException | RefusalException _) {
      return Optional.empty(); // Such a provider cannot be called, and its calls report why.
    }
  }

  private static ModelPrice toPrice(ProviderDefinition.Price price) {
    return new ModelPrice(
        toRates(price),
        price.tiers().orElse(List.of()).stream()
            .map(it -> new ModelPrice.Tier(it.above().orElseThrow(), toRates(it)))
            .toList(),
        price.maxOutputTokens(),
        price.maxInputTokens(),
        price.multipliers().orElse(Map.of()),
        Map.of());
  }

  private static Map<String, Double> toRates(ProviderDefinition.Price price) {
    Map<String, Double> rates = new HashMap<>(price.units().orElse(Map.of()));
    price.rates().ifPresent(rates::putAll);
    rates.put(Quantity.INPUT, price.input());
    rates.put(Quantity.OUTPUT, price.output());
    price.cachedInput().ifPresent(it -> rates.put(Quantity.CACHED_INPUT, it));
    price.cacheWrite().ifPresent(it -> rates.put(Quantity.CACHE_WRITE, it));
    price.cacheWrite1h().ifPresent(it -> rates.put(Quantity.CACHE_WRITE_LONG, it));
    price.reasoning().ifPresent(it -> rates.put(Quantity.REASONING, it));
    return rates;
  }
}
