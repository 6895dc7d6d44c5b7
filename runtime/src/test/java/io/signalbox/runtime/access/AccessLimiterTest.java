package io.signalbox.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

class AccessLimiterTest {
  @Test
  void workThatTimedOutCountsUntilItEnds() {
    Database unused = new Database(new PGSimpleDataSource(), Runnable::run);
    AccessLimiter limiter = new AccessLimiter(unused, Duration.ofMillis(1), 1, "Too many.");
    CompletableFuture<String> work = new CompletableFuture<>();
    assertThatThrownBy(() -> Blocking.join(limiter.submit(() -> work)))
        .hasCauseInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> Blocking.join(limiter.submit(() -> work))).hasMessage("Too many.");
    work.complete("done");
    assertThat(Blocking.join(limiter.submit(() -> work))).isEqualTo("done");
  }
}
