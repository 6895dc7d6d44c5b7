package io.signalbox.boot.access;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.runtime.RuntimeSettings;
import io.signalbox.runtime.access.AccessAssembly;
import io.signalbox.runtime.access.AdminCredential;
import io.signalbox.runtime.access.CredentialVerifier;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;

/** Starts the access services of one node. */
final class TestAccess {
  private TestAccess() {}

  static AccessServices start(
      ActorSystem<?> system,
      Database database,
      TenantRulesCache rules,
      String node,
      String adminKey) {
    RuntimeSettings settings =
        RuntimeSettings.from(ConfigFactory.load().getConfig("signalbox.runtime"));
    InstantSource clock = InstantSource.system();
    CredentialVerifier verifier =
        new CredentialVerifier(
            database,
            Optional.of(new AdminCredential(Sha256.hex(adminKey), true)),
            new OidcAuthenticator(settings.tokens(), clock),
            _ -> false,
            settings.sessions());
    return new AccessAssembly(
            verifier, rules, ContentKeyStore.disabled(), node, Duration.ofSeconds(20), clock)
        .start(system, "access-" + UUID.randomUUID());
  }

  static ApiKey.Request key(String principal, Set<String> roles, Optional<Instant> expires) {
    return new ApiKey.Request(
        principal,
        roles,
        Optional.empty(),
        expires,
        new ApiKey.Label(Optional.empty(), Optional.empty()),
        Optional.empty());
  }
}
