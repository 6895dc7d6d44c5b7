package io.signalbox.protocol.connection;

import java.util.Map;

/** The secrets and providers that one tenant has stored, by name, at one catalog revision. */
public record TenantConnections(
    Map<String, StoredSecret> secrets, Map<String, ProviderDefinition> providers) {
  public static final TenantConnections NONE = new TenantConnections(Map.of(), Map.of());

  public TenantConnections {
    secrets = Map.copyOf(secrets);
    providers = Map.copyOf(providers);
  }
}
