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
    List<CredentialReservation> reservations) {
  public static final TenantConnections NONE = new TenantConnections(Map.of(), Map.of());

  public TenantConnections {
    secrets = Map.copyOf(secrets);
    providers = Map.copyOf(providers);
    priceLists = List.copyOf(priceLists);
    reservations = List.copyOf(reservations);
  }

  public TenantConnections(
      Map<String, StoredSecret> secrets, Map<String, ProviderDefinition> providers) {
    this(secrets, providers, List.of(), List.of());
  }
}
