package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.StreamPacing;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.ClientCertificate;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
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
  private final UpstreamAuthorizer upstreams;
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

  private record Built(
      ProviderDefinition definition, Map<String, String> secrets, ProviderEndpoint endpoint) {
    @Override
    public String toString() {
      return "Built[" + definition.name() + "]";
    }
  }

  ProviderResolver(ModelsSettings settings, EgressSettings egress, UpstreamAuthorizer upstreams) {
    this.settings = settings;
    this.upstreams = upstreams;
    this.secrets = upstreams.secrets();
    this.egress = new EgressGuard(egress);
    this.prices = new StoredProviderPrices(settings, secrets.source());
    this.untrustedTransport = Suppliers.memoize(() -> transport(settings, egress));
    ProviderHttpClient trusting = transport(settings, settings.withTrustedProviders(egress));
    for (var it : settings.providers().entrySet()) {
      String name = it.getKey();
      String kind = settings.configured().getOrDefault(name, name);
      fromSettings.put(name, endpoint(name, kind, it.getValue(), trusting, settings.prices()));
    }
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
    ProviderEndpoint found = fromSettings.get(name);
    UpstreamAccess access = settings.access().get(name);
    if (found != null && access != null) {
      var transport = withCertificate(found.transport(), tenant, access, found.config());
      found = found.withAccess(withPolicy(found.config(), tenant, access), transport);
    }
    return Optional.ofNullable(found)
        .map(it -> it.withPrices(prices.of(secrets.source().current(tenant))));
  }

  /** Returns the fields that a stored provider declares for {@code provider/model}. */
  public Optional<JsonNode> findModelInfo(String tenant, String model) {
    String[] parts = model.split("/", 2);
    return Optional.ofNullable(load(tenant).providers().get(parts[0]))
        .map(it -> it.modelInfo().get(parts[parts.length - 1]));
  }

  /**
   * Returns the provider with the headers of a route's model.
   *
   * @throws ProviderCallException if the secret of a header cannot be used
   */
  ProviderEndpoint addHeaders(String tenant, ProviderEndpoint provider, ModelRoute.Target target)
      throws ProviderCallException {
    if (target.headers().isEmpty() && target.secretHeaders().isEmpty()) {
      return provider;
    }
    try {
      return provider.withHeaders(
          DeploymentHeaders.resolve(
              target, secrets.forTenant(tenant), provider.config().settings().baseUrl()));
    } catch (CallException e) {
      throw e.outcome() instanceof Outcome.Failed it
          ? failure(422, it.errorCode(), "A header of the route has no value. " + it.detail())
          : failure(422, ErrorCode.SECRET_INVALID, "A header of the route has no value.");
    }
  }

  /** Returns whether the provider has a key or another way to authenticate, or is stored. */
  boolean isSetUp(String tenant, String name) {
    ProviderEndpoint configured = fromSettings.get(name);
    return (configured != null && configured.config().hasCredentials())
        || settings.access().containsKey(name)
        || load(tenant).providers().containsKey(name);
  }

  Set<String> names(String tenant) {
    return Sets.union(fromSettings.keySet(), secrets.source().current(tenant).providers().keySet());
  }

  /**
   * Returns the models to offer, the most suitable for a first call first. They are those that the
   * providers list, and those that the operator has priced. The price list stands in for a provider
   * that lists none.
   */
  public Set<String> listedModels(String tenant) {
    ModelPriceTable table = prices.forTenant(tenant);
    Map<String, CompletableFuture<List<String>>> lists = new HashMap<>();
    for (String name : names(tenant)) {
      boolean isConfigured = settings.configured().containsKey(name);
      if (isConfigured || isSetUp(tenant, name)) {
        Optional<ProviderDefinition> stored =
            Optional.ofNullable(load(tenant).providers().get(name)).filter(_ -> !isConfigured);
        var key = new OfferedModelCache.Key(tenant, name, stored);
        boolean asks = table.callsListedNames(name);
        lists.put(name, offered.get(key, () -> asks ? requestModels(tenant, name) : List.of()));
      }
    }
    Set<String> offers = new HashSet<>();
    for (var list : lists.entrySet()) {
      String name = list.getKey();
      List<String> listed = Blocking.await(list.getValue());
      offers.addAll(listed.isEmpty() && isSetUp(tenant, name) ? table.listedModels(name) : listed);
    }
    Comparator<String> order = Comparator.comparingInt(table::rank).thenComparing(it -> it);
    return Stream.concat(
            offers.stream().sorted(order), table.byModel().keySet().stream().sorted(order))
        .collect(ImmutableSet.toImmutableSet());
  }

  private List<String> requestModels(String tenant, String name) {
    try {
      return find(tenant, name).stream()
          .map(it -> new ProviderProbe(tenant, it, egress, OfferedModelCache.TIMEOUT))
          .flatMap(it -> it.run(Optional.empty()).models().stream())
          .map(it -> name + "/" + it)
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
    Map<String, String> values = readSecrets(stored, connections);
    List<String> id = List.of(tenant, stored.name());
    Built last = built.getIfPresent(id);
    if (last != null && (last.definition() != stored || !last.secrets().equals(values))) {
      last = null;
    }
    ProviderConfig config =
        last == null ? configure(tenant, stored, values) : last.endpoint().config();
    requireOrigins(stored, connections, config);
    var transport = withCertificate(untrustedTransport.get(), tenant, stored.access(), config);
    if (last != null && last.endpoint().transport() == transport) {
      return last.endpoint();
    }
    ProviderEndpoint endpoint =
        endpoint(stored.name(), stored.kind(), config, transport, prices.of(connections));
    built.put(id, new Built(stored, values, endpoint));
    return endpoint;
  }

  private ProviderConfig configure(
      String tenant, ProviderDefinition stored, Map<String, String> values)
      throws ProviderCallException {
    // The operator may have withdrawn the permission since the provider was stored.
    Optional<String> refusal = settings.stored().findIdentityRefusal(tenant, stored);
    if (refusal.isPresent()) {
      throw failure(422, ErrorCode.CONFIGURATION_INVALID, refusal.get());
    }
    try {
      var configured = settings.stored().configure(stored, values);
      if (configured.isEmpty()) {
        String detail =
            "This node does not know the kind %s of the provider %s. Upgrade the node."
                .formatted(stored.kind(), stored.name());
        throw failure(422, ErrorCode.CONFIGURATION_INVALID, detail);
      }
      return withPolicy(configured.get(), tenant, stored.access());
    } catch (IllegalArgumentException e) {
      throw failure(422, ErrorCode.SECRET_INVALID, stored.name() + ": " + e.getMessage());
    }
  }

  private ProviderConfig withPolicy(ProviderConfig config, String tenant, UpstreamAccess access) {
    var policy = new PolicyAuthenticator(upstreams, tenant, access);
    return access.sharedPolicy().isEmpty()
        ? config
        : new ProviderConfig(config.settings(), config.adapter(), false, Optional.of(policy));
  }

  private ProviderHttpClient withCertificate(
      ProviderHttpClient client, String tenant, UpstreamAccess access, ProviderConfig config)
      throws ProviderCallException {
    if (access.tls().isEmpty()) {
      return client;
    }
    try {
      var certificate =
          ClientCertificate.load(secrets.forTenant(tenant), access.certificateSecret())
              .orElseThrow();
      for (URI address : config.addresses().toList()) {
        certificate.requireFor(address);
      }
      return client.presenting(certificate.identity());
    } catch (CallException e) {
      String reason = e.outcome() instanceof Outcome.Failed it ? it.detail() : "";
      throw failure(502, ErrorCode.SECRET_INVALID, "The provider cannot be called. " + reason);
    }
  }

  /** A secret's origins cover the provider, which gets its tokens, and Entra ID, which gets it. */
  private void requireOrigins(
      ProviderDefinition stored, TenantConnections connections, ProviderConfig config)
      throws ProviderCallException {
    try {
      SecretStore store = secrets.with(connections);
      boolean usesEntra = stored.cloud().entra().isPresent();
      var targets = usesEntra ? config.addresses().toList() : List.of(config.settings().baseUrl());
      for (String reference : stored.secrets()) {
        for (URI address : targets) {
          store.requireOrigin(reference, address);
        }
      }
    } catch (CallException e) {
      String reason = e.outcome() instanceof Outcome.Failed it ? it.detail() : "";
      throw failure(422, ErrorCode.SECRET_INVALID, stored.name() + " cannot be called. " + reason);
    }
  }

  private Map<String, String> readSecrets(ProviderDefinition stored, TenantConnections connections)
      throws ProviderCallException {
    SecretStore store = secrets.with(connections);
    Map<String, String> values = new HashMap<>();
    try {
      for (var secret : StoredProviderConfigurer.secretReferences(stored).entrySet()) {
        // A private key has line breaks, and is never sent.
        boolean isPrivateKey = secret.getKey().endsWith("private-key");
        String name = secret.getValue();
        values.put(secret.getKey(), isPrivateKey ? store.value(name) : store.headerValue(name));
      }
      return values;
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
    long maxBytes = settings.maxAnswerBytes();
    var betas = new BetaNegotiator();
    var isLlamaCpp = new AtomicBoolean();
    return new ProviderEndpoint(
        name, kind, config, transport, table, maxBytes, betas, isLlamaCpp, DeploymentHeaders.NONE);
  }

  private static ProviderCallException failure(int status, ErrorCode code, String detail) {
    return new ProviderCallException(new ModelAnswer.Failed(status, detail).withCode(code));
  }

  /**
   * Remembers the models that providers list. A provider is asked at most once a minute. Its last
   * list serves while it is asked again and if it does not answer. Thread-safe.
   */
  private static final class OfferedModelCache {
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Identifies a provider. A changed definition has a list of its own. */
    record Key(String tenant, String name, Optional<ProviderDefinition> stored) {}

    private final Cache<Key, CompletableFuture<List<String>>> requests =
        CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(1)).build();
    private final Cache<Key, List<String>> lastLists =
        CacheBuilder.newBuilder().maximumSize(1000).build();

    /** Returns the provider's list, or an empty one. {@code request} runs on a virtual thread. */
    CompletableFuture<List<String>> get(Key key, Supplier<List<String>> request) {
      Function<Key, CompletableFuture<List<String>>> fetch =
          _ ->
              CompletableFuture.supplyAsync(
                      () -> remember(key, request.get()), Thread::startVirtualThread)
                  .completeOnTimeout(List.of(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      CompletableFuture<List<String>> current = requests.asMap().computeIfAbsent(key, fetch);
      List<String> last = lastLists.getIfPresent(key);
      return last == null ? current : CompletableFuture.completedFuture(last);
    }

    private List<String> remember(Key key, List<String> models) {
      if (!models.isEmpty()) {
        lastLists.put(key, models);
      }
      return models;
    }
  }
}
