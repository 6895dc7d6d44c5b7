package io.signalbox.agents.model.provider;

import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.ProviderDefinition;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Describes the secrets and providers in this node's settings, and checks stored providers. */
public record NodeConnectionDirectory(
    ModelsSettings settings, ProviderResolver providers, SecretStore secrets, EgressGuard egress)
    implements ConnectionDirectory {
  private static final Duration TEST_TIMEOUT = Duration.ofSeconds(15);

  @Override
  public List<Kind> kinds() {
    return settings.stored().kinds();
  }

  @Override
  public List<ConfiguredProvider> configuredProviders() {
    return settings.providers().entrySet().stream()
        .filter(it -> settings.configured().containsKey(it.getKey()))
        .map(
            it ->
                new ConfiguredProvider(
                    it.getKey(),
                    settings.configured().getOrDefault(it.getKey(), ""),
                    it.getValue().settings().displayAddress()))
        .toList();
  }

  @Override
  public Set<String> configuredSecrets() {
    try {
      return secrets.configuredNames();
    } catch (CallException e) {
      throw RefusalException.busy(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public boolean isConfiguredSecret(String name) {
    return SecretStore.isAmong(name, configuredSecrets());
  }

  @Override
  public SigningSecret signingSecret(String tenant, String name) {
    var connections = Blocking.await(secrets.source().load(tenant));
    var stored = Optional.ofNullable(connections.secrets().get(name));
    Optional<String> storedBy = stored.flatMap(StoredSecret::storedBy);
    if (stored.isPresent() && storedBy.isEmpty() && StoredSecret.teamOf(name).isPresent()) {
      throw RefusalException.conflict(
          "An earlier release did not record who stored the secret '%s'. Store a new value."
              .formatted(name));
    }
    try {
      return new SigningSecret(new SecretValue(secrets.with(connections).value(name)), storedBy);
    } catch (CallException e) {
      throw RefusalException.conflict(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public List<CredentialReservation> reservations(String tenant) {
    return Blocking.await(secrets.source().load(tenant)).reservations();
  }

  @Override
  public List<ValidationError> validate(ProviderDefinition provider) {
    return settings.stored().validate(provider);
  }

  @Override
  public Optional<String> findIdentityRefusal(String tenant, ProviderDefinition provider) {
    return settings.stored().findIdentityRefusal(tenant, provider);
  }

  /** A name that does not resolve is accepted, because each call checks the address again. */
  @Override
  public Optional<String> findEgressRefusal(ProviderDefinition provider) {
    var preview = settings.stored().preview(provider);
    return preview.flatMap(it -> egress.findRefusal(it.settings().baseUrl()));
  }

  @Override
  public Optional<TestResult> test(String tenant, String provider, Optional<String> model) {
    try {
      return providers
          .find(tenant, provider)
          .map(it -> new ProviderProbe(tenant, it, egress, TEST_TIMEOUT).run(model));
    } catch (ProviderCallException e) {
      return Optional.of(new TestResult(false, e.failure().detail(), List.of(), 0));
    }
  }
}
