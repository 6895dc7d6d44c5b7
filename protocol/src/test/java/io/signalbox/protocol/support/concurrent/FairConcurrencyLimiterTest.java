package io.signalbox.protocol.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter.Admission;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FairConcurrencyLimiterTest {
  private final FairConcurrencyLimiter places = new FairConcurrencyLimiter(2);
  private final List<String> begun = new ArrayList<>();

  @Test
  void callsRunThenQueueThenAreRefusedAtTheLimits() {
    assertThat(take("a", "1")).isEqualTo(Admission.GRANTED);
    assertThat(take("a", "2")).isEqualTo(Admission.GRANTED);
    assertThat(take("a", "3")).isEqualTo(Admission.QUEUED);
    assertThat(take("a", "4")).isEqualTo(Admission.QUEUED);
    assertThat(take("a", "5")).isEqualTo(Admission.REJECTED);
    assertThat(take("b", "1")).isEqualTo(Admission.QUEUED);
  }

  @Test
  void aTenantWithManyWaitingDoesNotDelayOneWithFew() {
    take("flood", "1");
    take("flood", "2");
    take("flood", "3");
    take("flood", "4");
    take("quiet", "1");
    take("quiet", "2");
    for (int i = 0; i < 4; i++) {
      places.release().orElseThrow().run();
    }
    assertThat(begun).containsExactly("flood 3", "quiet 1", "flood 4", "quiet 2");
  }

  @Test
  void aSlotIsReleasedIfNoCallIsWaiting() {
    take("a", "1");
    take("a", "2");
    assertThat(places.release()).isEqualTo(Optional.empty());
    assertThat(take("b", "1")).isEqualTo(Admission.GRANTED);
  }

  @Test
  void itIsEmptyOnceTheLastCallHasEnded() {
    take("a", "1");
    take("a", "2");
    var empty = places.whenIdle().toCompletableFuture();
    places.release();
    assertThat(empty).isNotDone();
    places.release();
    assertThat(empty).succeedsWithin(TestTime.scale(Duration.ofSeconds(5)));
  }

  private Admission take(String tenant, String call) {
    return places.acquire(tenant, () -> begun.add(tenant + " " + call));
  }

  @Test
  void teamsTakeTurnsWithinTheShareOfTheirTenant() {
    var limiter = new FairConcurrencyLimiter(1, 10);
    List<String> order = new ArrayList<>();
    for (String it : List.of("a/shop", "a/shop", "a/shop", "a/shop", "a/ops", "b/any", "b/any")) {
      limiter.acquire(it.substring(0, 1), it.substring(2), () -> order.add(it));
    }
    for (int i = 0; i < 6; i++) {
      limiter.release().orElseThrow().run();
    }
    assertThat(order).containsExactly("a/shop", "b/any", "a/ops", "b/any", "a/shop", "a/shop");
  }
}
