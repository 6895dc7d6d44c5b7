package io.signalbox.agents.tool.secrets;

import io.signalbox.protocol.connection.TenantConnectionSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Secret stores for tests. */
public final class TestSecrets {
  private TestSecrets() {}

  public static SecretStore none() {
    return of(Map.of(), TenantConnectionSource.NONE);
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
