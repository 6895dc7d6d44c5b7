package io.signalbox.agents.model.provider;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.Sets;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ModelFacts;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The prices of models: the operator's, then the imported ones, then those that Signalbox ships
 * with. A hosted provider's model without any of these gets a cautious estimate. Every model name
 * has the form {@code provider/model}.
 */
public final class ModelPriceTable implements TenantPrices {
  /** The providers at which a call names a deployment or a versioned id instead of the model. */
  private static final Set<String> UNLISTED_PROVIDERS = Set.of("azure", "bedrock");

  /** Those who make models, and whose prices resellers and proxies roughly follow. */
  private static final List<String> MAKERS =
      List.of("openai", "anthropic", "gemini", "mistral", "cohere");

  /** The price of Claude Opus 4. Few listed models cost more. */
  private static final ModelPrice CAUTIOUS =
      new ModelPrice(
          Map.of(
              Quantity.INPUT, 15.0,
              Quantity.CACHED_INPUT, 1.5,
              Quantity.CACHE_WRITE, 18.75,
              Quantity.CACHE_WRITE_LONG, 30.0,
              Quantity.OUTPUT, 75.0));

  private static final ModelPrice CAUTIOUS_EMBEDDING = new ModelPrice(0.25, 75);

  private final Map<String, ModelPrice> byModel;
  private final Map<String, ModelPrice> imported;
  private final Map<String, ProviderBilling> providers;

  /** Each call looks its model up several times. Callers choose the names, so their size counts. */
  private final LoadingCache<TariffKey, ModelTariff> tariffs =
      CacheBuilder.newBuilder()
          .maximumWeight(1 << 18)
          .<TariffKey, ModelTariff>weigher((key, _) -> 128 + key.model().length())
          .build(CacheLoader.from(it -> resolve(it.model(), it.day())));

  private record TariffKey(String model, LocalDate day) {}

  private ModelPriceTable(
      Map<String, ModelPrice> byModel,
      Map<String, ModelPrice> imported,
      Map<String, ProviderBilling> providers) {
    this.byModel = Map.copyOf(byModel);
    this.imported = Map.copyOf(imported);
    this.providers = Map.copyOf(providers);
  }

  /** Creates a table with the operator's prices, which knows of no hosted provider. */
  public ModelPriceTable(Map<String, ModelPrice> byModel) {
    this(byModel, Map.of(), Map.of());
  }

  /** Returns a table that also has these prices and providers, which take precedence. */
  ModelPriceTable plus(
      Map<String, ModelPrice> own,
      Map<String, ModelPrice> listed,
      Map<String, ProviderBilling> billing) {
    return new ModelPriceTable(
        merge(byModel, own), merge(imported, listed), merge(providers, billing));
  }

  private static <V> Map<String, V> merge(Map<String, V> earlier, Map<String, V> later) {
    Map<String, V> all = new HashMap<>(earlier);
    all.putAll(later);
    return all;
  }

  /** Returns the operator's prices, by model or by a wildcard for all models of a provider. */
  public Map<String, ModelPrice> byModel() {
    return byModel;
  }

  /** Returns this table, which is the same for all tenants. */
  @Override
  public ModelPriceTable forTenant(String tenant) {
    return this;
  }

  /** Returns the price of a model, if it has one that is not an estimate. */
  public Optional<ModelPrice> find(String model) {
    return known(model).findFirst();
  }

  /** Returns whether a price is listed under exactly this name. */
  public boolean lists(String model) {
    return byModel.containsKey(model)
        || imported.containsKey(model)
        || ShippedModelPrices.BY_MODEL.containsKey(model);
  }

  /** Returns what determines the cost of the model's calls today. */
  public ModelTariff tariff(String model) {
    return tariff(model, LocalDate.ofInstant(NodeClock.now(), ZoneOffset.UTC));
  }

  ModelTariff tariff(String model, LocalDate day) {
    return tariffs.getUnchecked(new TariffKey(model, day));
  }

  /** Returns the day on which the shipped prices were read from their sources. */
  public static LocalDate shippedOn() {
    return ShippedModelPrices.READ_ON;
  }

  private Stream<ModelPrice> known(String model) {
    ModelTariff tariff = tariff(model);
    return tariff.isEstimate() ? Stream.empty() : tariff.prices().stream();
  }

  private ModelTariff resolve(String model, LocalDate day) {
    ProviderBilling provider = billing(providerOf(model));
    List<ModelPrice> known = candidates(model, day).map(it -> it.on(day)).toList();
    boolean isEstimate = known.isEmpty() && provider.isHosted();
    var prices = isEstimate ? List.of(estimate(realName(model), day)) : known;
    return new ModelTariff(
        prices, isEstimate, own(model).findAny().isPresent(), provider.region().isPresent());
  }

  /**
   * Returns a call's usage with its cost, which is absent if the model has no price. The provider's
   * own figure counts unless the operator set a price. A zero does not overrule a list price,
   * because proxies report it for a model that they do not know.
   */
  public ProviderResult.Consumption charge(String model, TokenUsage reported) {
    Optional<String> answering = reported.model().filter(it -> changesPrice(model, it));
    TokenUsage usage = reported.withModel(answering);
    ModelTariff tariff = tariff(answering.map(it -> providerOf(model) + "/" + it).orElse(model));
    Map<Optional<String>, List<Quantity>> byConsumer = new LinkedHashMap<>();
    for (Quantity it : usage.quantities()) {
      if (!it.name().equals(Quantity.REPORTED_COST)) {
        boolean isCalled =
            it.model().isEmpty() || (tariff.isOwn() && it.model().equals(reported.model()));
        Optional<String> consumer = isCalled ? answering : it.model();
        byConsumer
            .computeIfAbsent(consumer, _ -> new ArrayList<>())
            .add(consumer.map(it::withModel).orElse(it));
      } else if (!tariff.isOwn() && (it.count() > 0 || find(model).isEmpty())) {
        return new ProviderResult.Consumption(
            usage.withDetails(usage.quantities()), Optional.of(Math.round(it.count() * 1e6)));
      }
    }
    if (!tariff.hasPrice()) {
      return new ProviderResult.Consumption(usage, Optional.empty());
    }
    long micros = 0;
    boolean isEstimate = false;
    List<Quantity> charged = new ArrayList<>();
    for (Map.Entry<Optional<String>, List<Quantity>> part : byConsumer.entrySet()) {
      // A faster service is for the called model only, but a region binds all that it calls.
      ModelTariff.Charge charge =
          part.getKey().equals(answering)
              ? tariff.charge(part.getValue(), usage.options())
              : tariff(providerOf(model) + "/" + part.getKey().get())
                  .charge(
                      part.getValue(),
                      Sets.intersection(usage.options(), Set.of(PriceOption.REGIONAL)));
      micros += charge.micros();
      isEstimate |= charge.isEstimate();
      charged.addAll(charge.quantities());
    }
    boolean totalsSayAll = usage.details().isEmpty() && !isEstimate && answering.isEmpty();
    return new ProviderResult.Consumption(
        totalsSayAll ? usage : usage.withDetails(charged), Optional.of(micros), isEstimate);
  }

  /**
   * Returns whether the model that answered gives another price than the requested one. It does not
   * if the operator has priced the requested one, or if no list knows the response's name.
   */
  private boolean changesPrice(String requested, String answering) {
    ModelTariff before = tariff(requested);
    ModelTariff after = tariff(providerOf(requested) + "/" + answering);
    if (before.isOwn()
        || !after.hasPrice()
        || after.equals(before)
        || List.of(CAUTIOUS, CAUTIOUS_EMBEDDING).contains(after.prices().getFirst())) {
      return false;
    }
    // Azure answers gpt-4 for gpt-4-turbo. Such a name yields to a declared or a known model.
    boolean isDeclared = !requested.endsWith("/" + realName(requested));
    boolean isVaguer = realName(requested).startsWith(answering + "-");
    if (isVaguer && (isDeclared || (after.isEstimate() && find(requested).isPresent()))) {
      return !before.hasPrice();
    }
    // A response omits what only the request states, such as the region in eu.anthropic.claude.
    String kind = billing(providerOf(requested)).kind();
    String plain = ShippedModelPrices.namesOf(kind, answering).getLast();
    return find(requested).isEmpty()
        || ShippedModelPrices.namesOf(kind, realName(requested)).stream()
            .noneMatch(
                it -> it.equals(answering) || it.endsWith("." + plain) || it.endsWith("/" + plain));
  }

  /** Returns the cost of a call in millionths of a dollar, or nothing if the model has no price. */
  public Optional<Long> costMicros(String model, TokenUsage usage) {
    return charge(model, usage).costMicros();
  }

  /** Returns the length of the longest response that the model can produce, if it is known. */
  public Optional<Integer> maxOutputTokens(String model) {
    return known(model).flatMap(it -> it.maxOutputTokens().stream()).findFirst();
  }

  /** Returns the prices and sizes of a model, if it has token rates that are not an estimate. */
  public Optional<ModelFacts> describe(String model) {
    return find(model)
        .filter(
            it ->
                it.rate(Quantity.INPUT) > 0
                    || Quantity.UNITS.stream().noneMatch(it.rates()::containsKey))
        .map(
            it ->
                new ModelFacts(
                    new ModelFacts.Rates(
                        it.rate(Quantity.INPUT),
                        it.rate(Quantity.OUTPUT),
                        it.rate(Quantity.CACHED_INPUT),
                        it.rate(Quantity.CACHE_WRITE)),
                    known(model).flatMap(price -> price.maxInputTokens().stream()).findFirst(),
                    maxOutputTokens(model)));
  }

  /** Returns what the model can do at its provider, or else at its maker, whatever its price. */
  public Optional<ModelFacts.Abilities> findAbilities(String model) {
    ProviderBilling billing = billing(providerOf(model));
    List<String> names = ShippedModelPrices.namesOf(billing.kind(), realName(model));
    return Stream.concat(
            Stream.of(providerOf(model), billing.vendor(), billing.kind()), MAKERS.stream())
        .flatMap(list -> names.stream().map(it -> list + "/" + it))
        .flatMap(it -> Stream.ofNullable(ShippedModelPrices.ABILITIES.get(it)))
        .findFirst();
  }

  /** Returns whether the names in the provider's own list can be called, unlike at Azure. */
  boolean callsListedNames(String provider) {
    return !UNLISTED_PROVIDERS.contains(billing(provider).kind());
  }

  /** Ranks models for a first call: those that write long replies, other priced ones, the rest. */
  int rank(String model) {
    if (maxOutputTokens(model).filter(it -> it >= 16_000).isPresent()) {
      return 0;
    }
    return find(model).filter(it -> it.rate(Quantity.OUTPUT) > 0).isPresent() ? 1 : 2;
  }

  /** Returns the provider's models that have a list price and can be called by that name. */
  public List<String> listedModels(String provider) {
    ProviderBilling billing = billing(provider);
    String list = billing.isVendor() ? billing.kind() : provider;
    Stream<String> names =
        UNLISTED_PROVIDERS.contains(billing.kind())
            ? Stream.empty()
            : Stream.concat(
                    imported.keySet().stream(), ShippedModelPrices.BY_MODEL.keySet().stream())
                .filter(it -> it.startsWith(list + "/"))
                .map(it -> it.substring(list.length() + 1));
    return Stream.concat(names, billing.models().keySet().stream())
        .map(it -> provider + "/" + it)
        .distinct()
        .filter(it -> find(it).isPresent())
        .sorted()
        .toList();
  }

  private Stream<ModelPrice> own(String model) {
    String provider = providerOf(model);
    List<String> names = ShippedModelPrices.namesOf(billing(provider).kind(), realName(model));
    return Stream.concat(
            Stream.of(model, provider + "/*"), names.stream().map(it -> provider + "/" + it))
        .map(byModel::get)
        .filter(Objects::nonNull);
  }

  /** Returns the entries that match the model, in order of precedence. */
  private Stream<ModelPrice> candidates(String model, LocalDate day) {
    String provider = providerOf(model);
    ProviderBilling billing = billing(provider);
    List<String> names = ShippedModelPrices.namesOf(billing.kind(), realName(model));
    var regional = billing.region().stream().map(it -> it + "/" + names.getFirst());
    List<String> regionalFirst = Stream.concat(regional, names.stream()).toList();
    Stream<ModelPrice> listed =
        Stream.of(provider, billing.vendor(), billing.kind())
            .distinct()
            .flatMap(list -> regionalFirst.stream().flatMap(it -> listed(list + "/" + it, day)));
    return Stream.concat(
        Stream.concat(own(model), listed), ShippedModelPrices.findAt(billing.address(), names));
  }

  private ModelPrice estimate(String name, LocalDate day) {
    List<String> names = ShippedModelPrices.namesOf("", name);
    return MAKERS.stream()
        .flatMap(maker -> names.stream().flatMap(it -> listed(maker + "/" + it, day)))
        .map(it -> it.on(day))
        .filter(it -> !it.isFree())
        .findFirst()
        .orElse(name.contains("embed") ? CAUTIOUS_EMBEDDING : CAUTIOUS);
  }

  /** An imported list has no dates, so its price yields if it is known to have ended. */
  private Stream<ModelPrice> listed(String name, LocalDate day) {
    Optional<ModelPrice> shipped = Optional.ofNullable(ShippedModelPrices.BY_MODEL.get(name));
    return Stream.concat(
        Stream.ofNullable(imported.get(name))
            .filter(it -> shipped.filter(dated -> dated.supersedes(it, day)).isEmpty()),
        shipped.stream());
  }

  private String realName(String model) {
    String name = model.substring(model.indexOf('/') + 1);
    return billing(providerOf(model)).models().getOrDefault(name, name);
  }

  private ProviderBilling billing(String provider) {
    return Objects.requireNonNullElseGet(
        providers.get(provider), () -> ProviderBilling.unknown(provider));
  }

  private static String providerOf(String model) {
    return model.substring(0, Math.max(0, model.indexOf('/')));
  }
}
