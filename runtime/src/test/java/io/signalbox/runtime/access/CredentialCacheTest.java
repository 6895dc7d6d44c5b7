package io.signalbox.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AuthenticationResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CredentialCacheTest {
  private static final AuthenticationResult UNKNOWN = new AuthenticationResult.Unknown();

  private final CredentialCache cache = new CredentialCache(() -> {});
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

  private void request(long millis) {
    cache.get(
        "hash",
        Instant.ofEpochMilli(millis),
        () -> {
          lookups.add(new CompletableFuture<>());
          return lookups.getLast();
        });
  }
}
