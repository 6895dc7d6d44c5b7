package io.signalbox.http.admission;

import static io.signalbox.http.admission.AnonymousUrgentLimiter.MAX_QUEUED_PER_ROUTE;
import static io.signalbox.http.admission.AnonymousUrgentLimiter.MAX_RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.core.ProblemException;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AnonymousUrgentLimiterTest {
  @Test
  void aFloodOfOneRouteIsBoundedAndLeavesTheOthersTheirTurn() {
    var limiter = new AnonymousUrgentLimiter();
    var database = new CompletableFuture<String>();
    var started = new AtomicInteger();
    for (int i = 0; i < MAX_RUNNING + MAX_QUEUED_PER_ROUTE; i++) {
      var _ =
          limiter.run(
              "/oauth/revoke",
              () -> {
                started.incrementAndGet();
                return database;
              });
    }
    assertThatThrownBy(() -> limiter.run("/oauth/revoke", () -> database))
        .isInstanceOf(ProblemException.class);
    var link = limiter.run("/v1/links/{token}", () -> CompletableFuture.completedStage("decided"));
    assertThat(started).hasValue(MAX_RUNNING);
    assertThat(link).isNotDone();

    database.completeExceptionally(new IllegalStateException("The database is away."));
    assertThat(link).succeedsWithin(TestTime.scale(Duration.ofSeconds(10))).isEqualTo("decided");
  }
}
