package io.signalbox.agents.model.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CloudCredentialCacheTest {
  private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
  private final AtomicInteger requests = new AtomicInteger();
  private final Semaphore started = new Semaphore(0);

  /** The issuer answers each request with the next token, and fails for an empty one. */
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

  private final Semaphore cancelled = new Semaphore(0);
  private final CloudCredentialCache<String> cache =
      new CloudCredentialCache<>(this::issue, now::get);

  private Expiring<String> issue() throws IdentityException {
    requests.incrementAndGet();
    started.release();
    try {
      String token = answers.take();
      if (!token.isEmpty()) {
        return new Expiring<>(token, now.get().plus(Duration.ofHours(1)));
      }
    } catch (InterruptedException _) {
      cancelled.release();
    }
    throw IdentityException.unavailable("The issuer is down.");
  }

  private void pass(Duration duration) {
    now.updateAndGet(it -> it.plus(duration));
  }

  @Test
  void waitingCallsShareOneRequestAndACancelledCallDoesNotEndIt() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> first = threads.submit(cache::get);
      started.acquire();
      List<Future<String>> others =
          IntStream.range(0, 50).mapToObj(_ -> threads.submit(cache::get)).toList();
      first.cancel(true);
      answers.add("a");
      for (Future<String> other : others) {
        assertThat(other.get(TestTime.scale(20), TimeUnit.SECONDS)).isEqualTo("a");
      }
    }
    pass(Duration.ofMinutes(54));
    assertThat(cache.get()).isEqualTo("a");
    assertThat(requests).hasValue(1);
  }

  @Test
  void renewalStartsBeforeTheExpiryAndNoCallWaitsForIt() throws Exception {
    answers.add("a");
    assertThat(cache.get()).isEqualTo("a");
    pass(Duration.ofMinutes(56));
    assertThat(cache.get()).isEqualTo("a");
    assertThat(started.tryAcquire(2, 20, TimeUnit.SECONDS)).isTrue();
    assertThat(cache.get()).isEqualTo("a");
    pass(Duration.ofSeconds(220));
    answers.add("b");
    assertThat(cache.get()).isEqualTo("b");
    assertThat(requests).hasValue(2);
  }

  @Test
  void aFailedRenewalLeavesValidCredentialsInUseAndIsNotRepeatedAtOnce() throws Exception {
    answers.addAll(List.of("a", ""));
    assertThat(cache.get()).isEqualTo("a");
    // Only a call without valid credentials waits for the failure, so the clock goes there and
    // back.
    pass(Duration.ofMinutes(60));
    assertThatThrownBy(cache::get).hasMessage("The issuer is down.");
    assertThatThrownBy(cache::get).hasMessage("The issuer is down.");
    pass(Duration.ofMinutes(-2));
    assertThat(cache.get()).isEqualTo("a");
    assertThat(requests).hasValue(2);
    pass(Duration.ofMinutes(3));
    answers.add("b");
    assertThat(cache.get()).isEqualTo("b");
  }

  @Test
  void aRejectedTokenIsReplacedButNotForEveryCall() throws Exception {
    answers.addAll(List.of("a", "b"));
    assertThat(cache.get()).isEqualTo("a");
    assertThat(cache.discard("a"::equals)).isTrue();
    assertThat(cache.get()).isEqualTo("b");
    assertThat(cache.discard("a"::equals)).isTrue();
    assertThat(cache.discard("b"::equals)).isFalse();
    assertThat(cache.get()).isEqualTo("b");
    pass(Duration.ofMinutes(1));
    assertThat(cache.discard("b"::equals)).isTrue();
  }

  @Test
  void aSilentIssuerTimesOutAndItsRequestIsCancelled() throws Exception {
    var impatient = new CloudCredentialCache<>(this::issue, now::get, Duration.ofMillis(50));
    assertThatThrownBy(impatient::get).hasMessageContaining("did not yield credentials within");
    // On a busy machine the request may be cancelled before it starts.
    assertThat(requests.get() == 0 || cancelled.tryAcquire(TestTime.scale(20), TimeUnit.SECONDS))
        .isTrue();
  }

  @Test
  void credentialsThatHaveAlreadyExpiredAreNotUsed() {
    var stale = new CloudCredentialCache<>(() -> new Expiring<>("a", Instant.EPOCH), now::get);
    assertThatThrownBy(stale::get).hasMessageContaining("Check the node's clock");
  }
}
