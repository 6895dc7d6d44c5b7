package io.signalbox.agents.model.provider;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.StreamPacing;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the provider that a name means for a tenant. A provider that the settings configure comes
 * first, then the tenant's stored provider, then a built-in provider with its defaults. A call
 * keeps the endpoint that it got, so a change does not affect calls in flight. Methods may block.
 */
public final class ProviderResolver {
  private static final int MAX_CACHED = 10_000;

  private final ModelsSettings settings;
  private final SecretStore secrets;
  private final EgressGuard egress;
  private final StoredProviderPrices prices;
  private final OfferedModelCache offered = new OfferedModelCache();
  private final Map<String, ProviderEndpoint> fromSettings = new HashMap<>();

  /** It does not trust the addresses of the providers in the settings. */
  private final Supplier<ProviderHttpClient> untrustedTransport;

  private final Cache<List<String>, Built> built =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_CACHED)
          .expireAfterAccess(Duration.ofMinutes(10))
          .build();

  private record Built(ProviderDefinition definition, ProviderEndpoint endpoint) {}

  ProviderResolver(ModelsSettings settings, EgressSettings egress, SecretStore secrets) {
    this.settings = settings;
    this.secrets = secrets;
    this.egress = new EgressGuard(egress);
    this.prices = new StoredProviderPrices(settings, secrets.source());
    this.untrustedTransport = Suppliers.memoize(() -> transport(settings, egress));
    ProviderHttpClient trusting = transport(settings, settings.withTrustedProviders(egress));
    settings
        .providers()
        .forEach(
            (name, it) ->
                fromSettings.put(
                    name,
                    endpoint(
                        name,
                        settings.configured().getOrDefault(name, name),
                        it,
                        trusting,
                        settings.prices())));
  }

  private static ProviderHttpClient transport(ModelsSettings settings, EgressSettings egress) {
    return new ProviderHttpClient(
        new EgressGuard(egress), new StreamPacing(settings.maxStreamDelay()));
  }

  public StoredProviderPrices prices() {
    return prices;
  }

  /**
   * Returns the provider, or nothing if there is none of this name.
   *
   * @throws ProviderCallException if a stored provider cannot be used
   */
  Optional<ProviderEndpoint> find(String tenant, String name) throws ProviderCallException {
    if (!settings.configured().containsKey(name)) {
      TenantConnections connections;
      try {
        connections = load(tenant);
      } catch (RefusalException e) {
        throw failure(
            503, ErrorCode.UNAVAILABLE, "The providers cannot be read: " + e.getMessage());
      }
      ProviderDefinition stored = connections.providers().get(name);
      if (stored != null) {
        return Optional.of(build(tenant, stored, connections));
      }
    }
    return Optional.ofNullable(fromSettings.get(name));
  }

  /** Returns whether the provider has a key or another way to authenticate, or is stored. */
  boolean isSetUp(String tenant, String name) {
    ProviderEndpoint configured = fromSettings.get(name);
    return (configured != null && configured.config().hasCredentials())
        || load(tenant).providers().containsKey(name);
  }

  Set<String> names(String tenant) {
    return Sets.union(fromSettings.keySet(), secrets.source().current(tenant).providers().keySet());
  }

  /** Returns the models that have a price and a provider. */
  public Set<String> listedModels(String tenant) {
    ModelPriceTable table = prices.forTenant(tenant);
    Stream<String> shipped =
        names(tenant).stream()
            .filter(it -> isSetUp(tenant, it))
            .flatMap(it -> table.shippedModels(it).stream());
    return Streams.concat(table.byModel().keySet().stream(), shipped, offeredModels(tenant))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** A price for all models names none, so those providers are asked, all at once. */
  private Stream<String> offeredModels(String tenant) {
    List<CompletableFuture<List<String>>> lists =
        load(tenant).providers().values().stream()
            .filter(
                it -> it.prices().containsKey("*") && !settings.configured().containsKey(it.name()))
            .map(it -> offered.get(tenant, it, () -> requestModels(tenant, it)))
            .toList();
    return lists.stream().flatMap(it -> Blocking.await(it).stream());
  }

  private List<String> requestModels(String tenant, ProviderDefinition stored) {
    try {
      ProviderEndpoint endpoint = build(tenant, stored, load(tenant));
      ProviderProbe probe = new ProviderProbe(tenant, endpoint, egress, OfferedModelCache.TIMEOUT);
      return probe.run(Optional.empty()).models().stream()
          .map(it -> stored.name() + "/" + it)
          .toList();
    } catch (ProviderCallException | RefusalException _) {
      return List.of(); // A call or a test of the provider reports the cause.
    }
  }

  private TenantConnections load(String tenant) {
    return Blocking.await(secrets.source().load(tenant));
  }

  @SuppressWarnings("ReferenceEquality") // Each catalog revision has its own instances.
  private ProviderEndpoint build(
      String tenant, ProviderDefinition stored, TenantConnections connections)
      throws ProviderCallException {
    Optional<String> key = readKey(stored, connections);
    List<String> id = List.of(tenant, stored.name());
    Built last = built.getIfPresent(id);
    if (last != null
        && last.definition() == stored
        && last.endpoint().config().settings().apiKey().equals(key)) {
      requireOrigin(stored, connections, last.endpoint().config());
      return last.endpoint();
    }
    ProviderConfig config =
        StoredProviderSettings.configure(stored, key)
            .orElseThrow(
                () ->
                    failure(
                        422,
                        ErrorCode.CONFIGURATION_INVALID,
                        "This node does not know the kind %s of the provider %s. Upgrade the node."
                            .formatted(stored.kind(), stored.name())));
    requireOrigin(stored, connections, config);
    ProviderEndpoint endpoint =
        endpoint(
            stored.name(), stored.kind(), config, untrustedTransport.get(), prices.of(connections));
    built.put(id, new Built(stored, endpoint));
    return endpoint;
  }

  private void requireOrigin(
      ProviderDefinition stored, TenantConnections connections, ProviderConfig config)
      throws ProviderCallException {
    try {
      if (stored.apiKeySecret().isPresent()) {
        secrets
            .with(connections)
            .requireOrigin(stored.apiKeySecret().get(), config.settings().baseUrl());
      }
    } catch (CallException e) {
      throw failure(
          422,
          ErrorCode.SECRET_INVALID,
          stored.name()
              + " has no key. "
              + (e.outcome() instanceof Outcome.Failed it ? it.detail() : ""));
    }
  }

  private Optional<String> readKey(ProviderDefinition stored, TenantConnections connections)
      throws ProviderCallException {
    if (stored.apiKeySecret().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(secrets.with(connections).headerValue(stored.apiKeySecret().get()));
    } catch (CallException e) {
      throw e.outcome() instanceof Outcome.Failed it
          ? failure(422, it.errorCode(), stored.name() + " has no key. " + it.detail())
          : failure(422, ErrorCode.SECRET_INVALID, stored.name() + " has no key.");
    }
  }

  private ProviderEndpoint endpoint(
      String name,
      String kind,
      ProviderConfig config,
      ProviderHttpClient transport,
      ModelPriceTable table) {
    return new ProviderEndpoint(
        name, kind, config, transport, table, settings.maxAnswerBytes(), new AtomicBoolean());
  }

  private static ProviderCallException failure(int status, ErrorCode code, String detail) {
    return new ProviderCallException(new ModelAnswer.Failed(status, detail).withCode(code));
  }
}
