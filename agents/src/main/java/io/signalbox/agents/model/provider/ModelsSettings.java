package io.signalbox.agents.model.provider;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Maps;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.descriptor.CallerKeyAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderDefaults;
import io.signalbox.agents.model.provider.descriptor.ProviderDescriptor;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.UpstreamAccess;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The model providers and the limits that they share.
 *
 * @param maxInFlight the maximum number of concurrent model calls on this node
 * @param maxAnswerBytes the maximum size of a response
 * @param maxStreamDelay how long a busy node may collect a stream's tokens before it sends them
 * @param configured the kind of each provider that the operator has set up, by name; a stored
 *     provider cannot replace these
 * @param access the fields {@code authentication} and {@code tls} of the providers that have them
 */
public record ModelsSettings(
    int maxInFlight,
    long maxAnswerBytes,
    Duration maxStreamDelay,
    Map<String, ProviderConfig> providers,
    Map<String, String> configured,
    Map<String, UpstreamAccess> access,
    Set<String> publicHosts,
    StoredProviderConfigurer stored,
    ModelPriceTable prices) {
  public ModelsSettings {
    providers = Map.copyOf(providers);
    configured = Map.copyOf(configured);
    access = Map.copyOf(access);
    publicHosts = Set.copyOf(publicHosts);
    checkArgument(maxInFlight >= 1, "max-in-flight must be at least 1, not %s", maxInFlight);
    checkArgument(
        maxAnswerBytes >= 1024, "max-answer-bytes must be at least 1024, not %s", maxAnswerBytes);
    if (maxStreamDelay.isNegative() || maxStreamDelay.compareTo(Duration.ofSeconds(1)) > 0) {
      throw new IllegalArgumentException(
          "max-stream-delay must be between 0 and 1 s, not " + maxStreamDelay.toMillis() + " ms");
    }
    // A response is held in one array.
    maxAnswerBytes = Math.min(maxAnswerBytes, 1L << 30);
  }

  private static final Set<String> RESERVED_NAMES = Set.of("scripted", "route", "a2a");

  /**
   * Trusts the provider addresses that the operator configured, on any network. The well-known
   * public hosts must still resolve to public addresses.
   */
  EgressSettings withTrustedProviders(EgressSettings egressSettings) {
    Set<String> trusted = new TreeSet<>(egressSettings.trusted());
    providers.values().stream()
        .flatMap(ProviderConfig::addresses)
        .filter(it -> !publicHosts.contains(it.getHost()))
        .map(EgressSettings::hostAndPort)
        .forEach(trusted::add);
    return egressSettings.trusting(trusted);
  }

  /** Returns every name that can precede a model, including built-in providers not yet set up. */
  public Set<String> providerNames() {
    Set<String> names = new TreeSet<>(providers.keySet());
    names.addAll(ProviderRegistry.BUILT_IN.kinds());
    names.addAll(Set.of("scripted", "a2a"));
    return names;
  }

  public static ModelsSettings from(Config config) {
    return from(config, ProviderRegistry.BUILT_IN, System.getenv());
  }

  static ModelsSettings from(
      Config config, ProviderRegistry registry, Map<String, String> environment) {
    Set<String> publicHosts = new TreeSet<>();
    Map<String, ProviderConfig> providers = providers(config, registry, environment, publicHosts);
    Map<String, String> configured = findConfigured(config, registry, providers);
    Map<String, UpstreamAccess> access = new TreeMap<>();
    providers.forEach((name, it) -> access.put(name, readAccess(config, name, it)));
    access.values().removeIf(UpstreamAccess.NONE::equals);
    access.keySet().forEach(it -> configured.putIfAbsent(it, it));
    Map<String, ProviderBilling> billing =
        Maps.transformEntries(
            providers,
            (name, it) ->
                ProviderBilling.of(name, configured.getOrDefault(name, name), it.settings()));
    return new ModelsSettings(
        config.getInt("max-in-flight"),
        config.getBytes("max-answer-bytes"),
        config.getDuration("max-stream-delay"),
        providers,
        configured,
        access,
        publicHosts,
        StoredProviderConfigurer.from(config.getConfig("stored-identity"), registry),
        new ModelPriceTable(ModelPrice.readAll(config.getConfig("prices")))
            .plus(Map.of(), Map.of(), billing));
  }

  private static UpstreamAccess readAccess(Config config, String name, ProviderConfig provider) {
    String path = config.hasPath("providers." + name) ? "providers." + name : name;
    Map<String, Object> own = config.hasPath(path) ? config.getObject(path).unwrapped() : Map.of();
    var access = UpstreamAccess.of(Json.tree(Maps.filterValues(own, it -> !Map.of().equals(it))));
    access.validate(
        provider.settings().displayAddress(),
        (at, error) -> {
          throw new IllegalArgumentException(path + at.replace('/', '.') + " " + error);
        });
    boolean hasBoth = access.authentication().isPresent() && provider.hasCredentials();
    checkArgument(!hasBoth, "%s has both authentication and a key or identity. Remove one.", path);
    return access;
  }

  /** A built-in provider is set up if it has credentials, or needs none and has another address. */
  private static Map<String, String> findConfigured(
      Config config, ProviderRegistry registry, Map<String, ProviderConfig> providers) {
    Map<String, String> kinds = new TreeMap<>();
    providers.forEach(
        (name, provider) -> {
          Optional<ProviderDescriptor> builtIn = registry.find(name);
          if (builtIn.isEmpty()) {
            kinds.put(name, kindOf(config.getConfig("providers." + name)));
          } else if (provider.hasCredentials()
              || (!provider.needsKey() && !hasDefaultAddress(builtIn.get(), provider))) {
            kinds.put(name, name);
          }
        });
    return kinds;
  }

  private static boolean hasDefaultAddress(ProviderDescriptor descriptor, ProviderConfig provider) {
    var standard = descriptor.configure(descriptor.defaults()).map(it -> it.settings().baseUrl());
    return standard.equals(Optional.of(provider.settings().baseUrl()));
  }

  private static String kindOf(Config provider) {
    return provider.hasPath("kind") ? provider.getString("kind") : "openai";
  }

  private static Config settingsOf(
      ProviderDescriptor descriptor, Config config, Map<String, String> environment) {
    Config inherited = ProviderDefaults.fromEnvironment(descriptor.kind(), environment);
    return config
        .withFallback(inherited.atKey(descriptor.kind()))
        .withFallback(descriptor.defaults().atKey(descriptor.kind()))
        .getConfig(descriptor.kind());
  }

  private static Config blankCredentials(ProviderDescriptor descriptor) {
    return ConfigFactory.parseMap(
        descriptor.credentialKeys().stream().collect(Collectors.toMap(key -> key, _ -> "")));
  }

  /** Builds every configured provider and adds its public hosts to {@code publicHosts}. */
  private static Map<String, ProviderConfig> providers(
      Config config,
      ProviderRegistry registry,
      Map<String, String> environment,
      Set<String> publicHosts) {
    Map<String, ProviderConfig> all = new TreeMap<>();
    for (ProviderDescriptor descriptor : registry.descriptors()) {
      Config settings = settingsOf(descriptor, config, environment);
      CallerKeyAuthenticator.configure(descriptor, settings)
          .ifPresent(it -> all.put(descriptor.kind(), it));
      publicHosts.addAll(descriptor.publicHosts(settings));
    }
    for (String name : config.getObject("providers").keySet()) {
      if (!name.matches("[a-z0-9-]+")
          || RESERVED_NAMES.contains(name)
          || registry.find(name).isPresent()) {
        throw new IllegalArgumentException(
            "providers.%s: needs a name of its own that consists of lowercase letters, digits and dashes"
                .formatted(name));
      }
      Config providerConfig = config.getConfig("providers." + name);
      String kind = kindOf(providerConfig);
      String unknown = "providers." + name + ".kind must be one of " + registry.kinds();
      ProviderDescriptor descriptor =
          registry.find(kind).orElseThrow(() -> new IllegalArgumentException(unknown));
      Config defaults = settingsOf(descriptor, config, environment);
      Config own = providerConfig.withoutPath("kind").withoutPath("models").withoutPath("identity");
      for (var setting : own.withoutPath("authentication").withoutPath("tls").entrySet()) {
        String key = setting.getKey();
        checkArgument(defaults.hasPath(key), "providers.%s.%s: unknown key", name, key);
      }
      Config settings =
          providerConfig
              .withFallback(blankCredentials(descriptor))
              .withFallback(defaults.withoutPath("models").withoutPath("identity"));
      publicHosts.addAll(descriptor.publicHosts(settings));
      var configured = CallerKeyAuthenticator.configure(descriptor, settings);
      String missing = "providers." + name + " needs a base-url";
      all.put(name, configured.orElseThrow(() -> new IllegalArgumentException(missing)));
    }
    return all;
  }
}
