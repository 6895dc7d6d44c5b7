package io.signalbox.protocol.connection;

import io.signalbox.protocol.account.ConnectedAccounts;
import java.util.Map;
import java.util.Optional;

/**
 * The secrets and providers that one tenant has stored, by name, at one catalog revision.
 *
 * @param accounts absent where no call is sent, as in a dry run
 */
public record TenantConnections(
    Map<String, StoredSecret> secrets,
    Map<String, ProviderDefinition> providers,
    Optional<ConnectedAccounts> accounts) {
  public static final TenantConnections NONE = new TenantConnections(Map.of(), Map.of());

  public TenantConnections {
    secrets = Map.copyOf(secrets);
    providers = Map.copyOf(providers);
  }

  /** Creates them without accounts. */
  public TenantConnections(
      Map<String, StoredSecret> secrets, Map<String, ProviderDefinition> providers) {
    this(secrets, providers, Optional.empty());
  }
}
