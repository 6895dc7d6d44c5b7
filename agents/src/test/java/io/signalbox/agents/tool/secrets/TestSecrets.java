package io.signalbox.agents.tool.secrets;

import io.signalbox.agents.tool.auth.OAuthTokenCache;
import io.signalbox.agents.tool.auth.OAuthTokenSettings;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.OutboundHttpSettings;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.protocol.connection.TenantConnectionSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Secret stores for tests. */
public final class TestSecrets {
  private static final OutboundHttpTransport LOOPBACK =
      new OutboundHttpTransport(
          new OutboundHttpSettings(
              Duration.ofSeconds(10), Duration.ofSeconds(10), 1 << 20, 0, List.of()),
          new EgressSettings(List.of("127.0.0.1", "localhost"), List.of(), true, Set.of()),
          InstantSource.system());

  private TestSecrets() {}

  public static SecretStore none() {
    return of(Map.of(), TenantConnectionSource.NONE);
  }

  /** Returns an authorizer that may reach issuers on loopback. */
  public static UpstreamAuthorizer upstreams(SecretStore secrets) {
    Duration timeout = Duration.ofSeconds(10);
    return new UpstreamAuthorizer(
        LOOPBACK,
        secrets,
        new OAuthTokenCache(new OAuthTokenSettings(10, timeout, timeout, timeout)));
  }

  /** Returns a store with these secrets in its settings. */
  public static SecretStore of(Map<String, String> configured, TenantConnectionSource stored) {
    return new SecretStore(
        new SecretsSettings(
            configured,
            "",
            Map.of(),
            Optional.empty(),
            Duration.ZERO,
            10,
            stored,
            Optional.empty()),
        InstantSource.system());
  }
}
