package io.signalbox.protocol.connection;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells the HTTP API which secrets and providers this node's settings define, and checks stored
 * providers. The defaults describe a node without any.
 */
public interface ConnectionDirectory {
  ConnectionDirectory EMPTY = new ConnectionDirectory() {};

  /**
   * A kind of provider.
   *
   * @param requiresKey whether the default address needs a key
   */
  record Kind(String kind, Optional<String> defaultBaseUrl, boolean requiresKey) {}

  /** A usable provider in the settings. Its address has no credentials. */
  record ConfiguredProvider(String name, String kind, String baseUrl) {}

  /** The result of a connection test. */
  record TestResult(boolean ok, String message, List<String> models, long latencyMs) {
    public TestResult {
      models = List.copyOf(models);
    }
  }

  /** The secret of a hook, with its {@link StoredSecret#storedBy}. */
  record SigningSecret(SecretValue value, Optional<String> storedBy) {}

  /** Returns a secret for verifying signatures, or refuses with the reason. Blocks. */
  default SigningSecret signingSecret(String tenant, String name) {
    throw RefusalException.conflict("There is no secret '%s'.".formatted(name));
  }

  default List<Kind> kinds() {
    return List.of();
  }

  /** Returns the providers in the settings, which a stored provider cannot replace. */
  default List<ConfiguredProvider> configuredProviders() {
    return List.of();
  }

  /** Returns the names of the secrets in the settings, the environment and the folder. Blocks. */
  default Set<String> configuredSecrets() {
    return Set.of();
  }

  /** Returns whether the name resolves to one of the {@link #configuredSecrets}. Blocks. */
  default boolean isConfiguredSecret(String name) {
    return false;
  }

  /** Returns the reservations of the tenant's credentials. Blocks. */
  default List<CredentialReservation> reservations(String tenant) {
    return List.of();
  }

  /** Returns what a provider of a known kind lacks, without any I/O. */
  default List<ValidationError> validate(ProviderDefinition provider) {
    return List.of();
  }

  /** Returns why the provider may not use the gateway's cloud identity, if it asks for it. */
  default Optional<String> findIdentityRefusal(String tenant, ProviderDefinition provider) {
    return Optional.empty();
  }

  /** Returns why the egress rules refuse the provider's address, with the remedy. Blocks. */
  default Optional<String> findEgressRefusal(ProviderDefinition provider) {
    return Optional.empty();
  }

  /**
   * Tests a provider. Blocks.
   *
   * @param model the model to ask for one token; without it, the models are listed
   * @return nothing if the tenant has no such provider
   */
  default Optional<TestResult> test(String tenant, String provider, Optional<String> model) {
    return Optional.empty();
  }
}
