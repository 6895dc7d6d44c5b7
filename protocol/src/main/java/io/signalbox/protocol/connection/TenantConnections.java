package io.signalbox.protocol.connection;

import java.util.List;
import java.util.Map;

/**
 * The secrets, providers, price lists and reservations that one tenant has stored, at one catalog
 * revision.
 */
public record TenantConnections(
    Map<String, StoredSecret> secrets,
    Map<String, ProviderDefinition> providers,
    List<PriceList> priceLists,
    CredentialRules credentials) {
  public static final TenantConnections NONE = new TenantConnections(Map.of(), Map.of());

  public TenantConnections {
    secrets = Map.copyOf(secrets);
    providers = Map.copyOf(providers);
    priceLists = List.copyOf(priceLists);
  }

  public TenantConnections(
      Map<String, StoredSecret> secrets, Map<String, ProviderDefinition> providers) {
    this(secrets, providers, List.of(), CredentialRules.UNRESERVED);
  }
}
