package io.signalbox.agents.model.provider;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.model.provider.descriptor.CallerKeyAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderDescriptor;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.connection.CloudAccess;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.SecretOrigins;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a stored provider into a configuration. It starts from the shipped defaults of the kind, so
 * the provider inherits no key, address or cloud identity from the settings or the environment. No
 * method performs I/O.
 *
 * @param identityTenants the tenants whose providers may use the cloud identity of the nodes
 * @param identityOrigins the origins besides a cloud's own that may get that identity's credentials
 */
public record StoredProviderConfigurer(
    ProviderRegistry registry, Set<String> identityTenants, Set<String> identityOrigins) {
  private static final String IDENTITY_SETTING = "signalbox.agents.models.stored-identity";

  /** A field of a stored provider, and the setting of its kind that the field stands for. */
  private record Field(String pointer, String setting, Optional<String> value) {}

  static StoredProviderConfigurer from(Config identity, ProviderRegistry registry) {
    return new StoredProviderConfigurer(
        registry,
        Set.copyOf(identity.getStringList("tenants")),
        identity.getStringList("origins").stream()
            .map(StoredProviderConfigurer::parseOrigin)
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static String parseOrigin(String text) {
    checkArgument(
        text.matches("https?://[^/?#@*\\s]+/?"),
        "stored-identity.origins must list origins such as https://proxy.example.com, not \"%s\".",
        text);
    return SecretOrigins.of(URI.create(text));
  }

  List<ConnectionDirectory.Kind> kinds() {
    return registry.descriptors().stream()
        .map(
            it -> {
              Optional<ProviderConfig> standard = it.configure(it.defaults());
              return new ConnectionDirectory.Kind(
                  it.kind(),
                  standard.map(config -> config.settings().displayAddress()),
                  standard.map(ProviderConfig::needsKey).orElse(true));
            })
        .toList();
  }

  private static Stream<Field> plainFields(ProviderDefinition provider) {
    CloudAccess cloud = provider.cloud();
    Optional<CloudAccess.Entra> entra = cloud.entra();
    return Stream.of(
            new Field("/baseUrl", "base-url", provider.baseUrl()),
            new Field("/region", "region", cloud.region()),
            new Field("/project", "project", cloud.project()),
            new Field("/location", "location", cloud.location()),
            new Field("/apiVersion", "api-version", cloud.apiVersion()),
            new Field("/identity", "identity", cloud.identity()),
            new Field("/entra", "entra.tenant", entra.flatMap(CloudAccess.Entra::tenant)),
            new Field("/entra", "entra.client-id", entra.flatMap(CloudAccess.Entra::clientId)),
            new Field("/entra", "entra.authority", entra.flatMap(CloudAccess.Entra::authority)),
            new Field("/entra", "entra.scope", entra.flatMap(CloudAccess.Entra::scope)))
        .filter(it -> it.value().isPresent());
  }

  /**
   * Only three values of a Google key file are read. Other kinds of credential file name files,
   * programs or metadata addresses, which would be those of the node.
   */
  private static Stream<Field> secretFields(ProviderDefinition provider) {
    Optional<CloudAccess.AccessKey> key = provider.cloud().accessKey();
    Optional<String> account = provider.cloud().serviceAccountSecret();
    var sessionToken = key.flatMap(CloudAccess.AccessKey::sessionTokenSecret);
    var clientSecret = provider.cloud().entra().flatMap(CloudAccess.Entra::clientSecret);
    var email = account.map(it -> it + ".client_email");
    var privateKey = account.map(it -> it + ".private_key");
    var tokenUrl = account.map(it -> it + ".token_uri");
    return Stream.of(
            new Field("/apiKeySecret", "api-key", provider.apiKeySecret()),
            new Field("/accessKey", "access-key-id", key.map(CloudAccess.AccessKey::idSecret)),
            new Field("/accessKey", "secret-access-key", key.map(CloudAccess.AccessKey::keySecret)),
            new Field("/accessKey", "session-token", sessionToken),
            new Field("/entra", "entra.client-secret", clientSecret),
            new Field("/serviceAccountSecret", "service-account.email", email),
            new Field("/serviceAccountSecret", "service-account.private-key", privateKey),
            new Field("/serviceAccountSecret", "service-account.token-url", tokenUrl))
        .filter(it -> it.value().isPresent());
  }

  /** Returns the references of the provider's secrets by the settings that take their values. */
  static Map<String, String> secretReferences(ProviderDefinition provider) {
    return secretFields(provider)
        .collect(Collectors.toMap(Field::setting, it -> it.value().orElseThrow()));
  }

  /**
   * Returns nothing if the kind is unknown, or if it needs an address and has none.
   *
   * @param secrets the values for {@link #secretReferences}
   * @throws IllegalArgumentException if the kind refuses a value
   */
  Optional<ProviderConfig> configure(ProviderDefinition provider, Map<String, String> secrets) {
    Map<String, Object> own = new HashMap<>(secrets);
    own.put("apis", provider.apis());
    plainFields(provider).forEach(it -> own.put(it.setting(), it.value().orElseThrow()));
    Config settings =
        ConfigFactory.parseMap(own)
            .withValue("models", ConfigValueFactory.fromMap(provider.models()));
    return registry
        .find(provider.kind())
        .flatMap(it -> CallerKeyAuthenticator.configure(it, settings.withFallback(it.defaults())));
  }

  /** Configures a provider for a check, with the names of its secrets in place of their values. */
  Optional<ProviderConfig> preview(ProviderDefinition provider) {
    Map<String, String> names = new HashMap<>(secretReferences(provider));
    names.remove("service-account.token-url");
    return configure(provider, names);
  }

  List<ValidationError> validate(ProviderDefinition provider) {
    Config defaults = registry.find(provider.kind()).orElseThrow().defaults();
    String problem = "does not apply to the kind " + provider.kind();
    List<ValidationError> foreign =
        Stream.concat(plainFields(provider), secretFields(provider))
            .filter(it -> !defaults.hasPath(it.setting()))
            .filter(it -> !(it.setting().equals("identity") && usesCallerKey(provider)))
            .map(it -> new ValidationError(it.pointer(), problem))
            .distinct()
            .toList();
    return foreign.isEmpty() ? findMissing(provider, defaults).stream().toList() : foreign;
  }

  private Optional<ValidationError> findMissing(ProviderDefinition provider, Config defaults) {
    var policy = provider.access().sharedPolicy().map(_ -> "/authentication").stream();
    var secrets = Stream.concat(secretFields(provider).map(Field::pointer).distinct(), policy);
    List<String> credentials =
        Stream.concat(secrets, provider.cloud().identity().map(_ -> "/identity").stream()).toList();
    if (credentials.size() > 1) {
      return error(
          credentials.getLast(),
          "cannot be combined with %s, because a provider authenticates in one way"
              .formatted(credentials.getFirst().substring(1)));
    }
    if (defaults.hasPath("project") && provider.cloud().project().isEmpty()) {
      return error("/project", "is required, as the id of a Google Cloud project");
    }
    if (defaults.hasPath("service-account")
        && credentials.isEmpty()
        && provider.baseUrl().isEmpty()) {
      return error(
          "/serviceAccountSecret", "is required, unless the provider has apiKeySecret or identity");
    }
    Optional<ProviderConfig> config;
    try {
      config = preview(provider);
    } catch (IllegalArgumentException | RefusalException _) {
      return error("", "has a value that the kind " + provider.kind() + " cannot use");
    }
    if (config.isEmpty()) {
      return error(
          "/baseUrl",
          "is required, because the kind " + provider.kind() + " has no default address");
    }
    return config.get().needsKey() && credentials.isEmpty()
        ? error(
            "/apiKeySecret",
            "is required, because %s needs a key. Store the key with PUT /v1/secrets/NAME, and give that name here."
                .formatted(config.get().settings().displayAddress()))
        : Optional.empty();
  }

  private static boolean usesCallerKey(ProviderDefinition provider) {
    return provider.cloud().identity().equals(Optional.of(CallerKeyAuthenticator.IDENTITY));
  }

  private static Optional<ValidationError> error(String pointer, String message) {
    return Optional.of(new ValidationError(pointer, message));
  }

  /** Returns why the provider may not use the cloud identity of the nodes, if it asks for it. */
  Optional<String> findIdentityRefusal(String tenant, ProviderDefinition provider) {
    if (provider.cloud().identity().isEmpty() || usesCallerKey(provider)) {
      return Optional.empty();
    }
    if (!identityTenants.contains(tenant)) {
      return Optional.of(
          "The provider %s may not use the gateway's own cloud identity. Give it credentials of its own, or ask the operator to add \"%s\" to %s.tenants."
              .formatted(provider.name(), tenant, IDENTITY_SETTING));
    }
    Optional<ProviderDescriptor> kind = registry.find(provider.kind());
    return provider
        .baseUrl()
        .map(URI::create)
        .filter(
            url ->
                !(url.getScheme().equals("https")
                    && kind.filter(it -> it.isCloudHost(url.getHost())).isPresent()))
        .map(SecretOrigins::of)
        .filter(it -> !identityOrigins.contains(it))
        .map(
            it ->
                "The gateway's own cloud identity may not be sent to %s. Use the cloud's own address, or ask the operator to add that origin to %s.origins."
                    .formatted(it, IDENTITY_SETTING));
  }
}
