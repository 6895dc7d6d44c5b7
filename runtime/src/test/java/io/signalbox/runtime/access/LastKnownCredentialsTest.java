package io.signalbox.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.CredentialVerifier.Verified;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LastKnownCredentialsTest {
  private static final Principal HOLDER =
      new Principal("acme", "service:a", Set.of(), false, Optional.empty(), Optional.empty());
  private static final Verified KEY =
      new Verified(new AuthenticationResult.Authenticated(HOLDER), at(1_000), true);

  private final LastKnownCredentials known = new LastKnownCredentials();

  @Test
  void aKeyStillExpiresDuringAnOutage() {
    known.record("hash", KEY, at(0));
    assertThat(recall(10, 999)).contains(HOLDER);
    assertThat(recall(10, 1_000)).isEmpty();
  }

  @Test
  void aCredentialFromLongBeforeTheOutageIsNotRecalled() {
    known.record("hash", KEY, at(0));
    assertThat(recall(300, 301)).isEmpty();
  }

  @Test
  void afterARevocationOnlyALaterReadCounts() {
    known.recordRevocation(at(1));
    known.record("hash", KEY, at(0));
    assertThat(recall(10, 11)).isEmpty();
    known.replaceKeys(Map.of("hash", KEY), at(2));
    assertThat(recall(10, 11)).contains(HOLDER);
  }

  @Test
  void aRevokedKeyIsForgottenEvenIfTheNoticeWasLost() {
    known.record("hash", KEY, at(0));
    known.replaceKeys(Map.of(), at(2));
    assertThat(recall(10, 11)).isEmpty();
  }

  private Optional<Principal> recall(long outageStart, long now) {
    return known.recall("hash", at(now), Duration.ofSeconds(now - outageStart));
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }
}
