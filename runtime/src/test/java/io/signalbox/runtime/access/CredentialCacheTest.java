package io.signalbox.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.Principal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class CredentialCacheTest {
  private static final AuthenticationResult UNKNOWN = new AuthenticationResult.Unknown();

  private static final AuthenticationResult VALID =
      new AuthenticationResult.Authenticated(
          new Principal("acme", "service:a", Set.of(), false, Optional.empty(), Optional.empty()));

  private final CredentialCache cache = new CredentialCache(_ -> {});
  private final List<CompletableFuture<AuthenticationResult>> lookups = new ArrayList<>();

  @Test
  void requestsShareALookupUntilItsResultExpires() {
    request(0);
    request(10);
    lookups.getFirst().complete(UNKNOWN);
    request(900);
    assertThat(lookups).hasSize(1);
    request(901);
    assertThat(lookups).hasSize(2);
  }

  @Test
  void aLookupThatBeganBeforeARevocationIsNotUsedAfterIt() {
    request(0);
    cache.clearAfter(CompletableFuture.completedStage(true));
    lookups.getFirst().complete(UNKNOWN);
    request(1);
    assertThat(lookups).hasSize(2);
  }

  @Test
  void aFailureIsNotCached() {
    request(0);
    lookups.getFirst().completeExceptionally(RefusalException.busy("Retry later."));
    request(1);
    assertThat(lookups).hasSize(2);
  }

  @Test
  void aKeyInSteadyUseIsReadAgainWithoutAWait() {
    request(0);
    lookups.getFirst().complete(VALID);
    assertThat(request(600)).isCompletedWithValue(VALID);
    assertThat(request(700)).isCompletedWithValue(VALID);
    lookups.get(1).complete(UNKNOWN);
    assertThat(request(1_000)).isCompletedWithValue(UNKNOWN);
    assertThat(lookups).hasSize(2);
  }

  @Test
  void aBackgroundReadDoesNotUndoARevocation() {
    request(0);
    lookups.getFirst().complete(VALID);
    request(600);
    cache.clear();
    lookups.get(1).complete(VALID);
    assertThat(request(700)).isNotDone();
  }

  @Test
  void aRevocationAppliesWithinTwoSecondsOnANodeThatIsNotTold() {
    for (int pause : List.of(10, 450, 890, 1_000, 2_001)) {
      for (int revokedAt = 1; revokedAt < 3_000; revokedAt += 100) {
        assertThat(lastAcceptance(pause, revokedAt))
            .as("the last acceptance of a key that is used every %d ms", pause)
            .isBetween(Math.max(0, revokedAt - pause), revokedAt + 1_999);
      }
    }
  }

  private static int lastAcceptance(int pause, int revokedAt) {
    var node = new CredentialCache(_ -> {});
    int last = -1;
    for (int now = 0; now < 10_000; now += pause) {
      var stored = CompletableFuture.completedFuture(now < revokedAt ? VALID : UNKNOWN);
      var result = node.get("hash", Instant.ofEpochMilli(now), () -> stored);
      last = result.toCompletableFuture().join().equals(VALID) ? now : last;
    }
    return last;
  }

  private CompletionStage<AuthenticationResult> request(long millis) {
    return cache.get(
        "hash",
        Instant.ofEpochMilli(millis),
        () -> {
          lookups.add(new CompletableFuture<>());
          return lookups.getLast();
        });
  }
}
