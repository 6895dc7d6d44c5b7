package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModelOverloadTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Queue<Runnable> markers = new ArrayDeque<>();
  private Duration journalDelay = Duration.ZERO;
  private final AdmissionController admission =
      new AdmissionController(
          AdmissionSettings.from(ConfigFactory.load().getConfig("signalbox.http.admission")),
          Runnable::run,
          markers::add,
          () -> journalDelay,
          () -> false,
          nanos::get);

  @Test
  void aBurstStartsAsFastAsTheThreadsWorkItOff() {
    int burst = 10;
    int round = AdmissionController.CALLS_PER_ROUND;
    List<CompletableFuture<?>> calls = send("search", burst + round + 1);
    assertThat(calls).filteredOn(Future::isDone).hasSize(burst);
    markers.remove().run();
    assertThat(calls).filteredOn(Future::isDone).hasSize(burst + round);
    markers.remove().run();
    assertThat(calls).allMatch(it -> it.state() == Future.State.SUCCESS);
    assertThat(markers).isEmpty();
  }

  @Test
  void aFloodIsAnsweredWithinASecondAndAnotherTeamDoesNotWait() {
    List<CompletableFuture<?>> flood = new ArrayList<>();
    for (int tenth = 0; tenth < 40; tenth++) {
      flood.addAll(send("flood", 100));
      assertThat(send("search", 1).getFirst()).isCompleted();
      passATenthOfASecond(Duration.ofMillis(100));
    }
    assertThat(flood.subList(0, 3_300))
        .allMatch(Future::isDone)
        .anyMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void theExcessOfALastingFloodIsRefusedAtOnce() {
    int limit = 2 * AdmissionController.CALLS_PER_ROUND;
    assertThat(send("flood", 500).getLast()).isNotDone();
    for (int tenth = 0; tenth < 4; tenth++) {
      passATenthOfASecond(Duration.ZERO);
    }
    assertThat(send("flood", limit + 100).getLast()).isCompletedExceptionally();
  }

  @Test
  void aLastingQueueWhoseCallsWaitBrieflyIsNoFlood() {
    int round = AdmissionController.CALLS_PER_ROUND;
    List<CompletableFuture<?>> calls = new ArrayList<>(send("search", 2 * round + 150));
    for (int tick = 0; tick < 100; tick++) {
      nanos.addAndGet(10_000_000);
      admission.onTick(OptionalInt.empty());
      markers.remove().run();
      calls.addAll(send("search", round));
    }
    assertThat(calls).noneMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void anIdleNodeSkipsTicksUntilARequestArrives() {
    passATenthOfASecond(Duration.ZERO);
    assertThat(Stream.generate(admission::skipsTick).limit(200)).filteredOn(it -> !it).hasSize(2);
    assertThat(send("search", 1).getFirst()).isCompleted();
    passATenthOfASecond(Duration.ZERO);
    assertThat(Stream.generate(admission::skipsTick).limit(20)).containsOnly(false);
  }

  @Test
  void aFloodYieldsToConnectionsThatWaitToBeAccepted() {
    admission.onTick(OptionalInt.of(0));
    int calls = 2 * AdmissionController.CALLS_PER_ROUND + 200;
    assertThat(send("flood", calls).getLast()).isCompletedExceptionally();
    assertThat(send("search", 1).getFirst()).isCompleted();
    assertThat(markers).isEmpty();

    admission.onTick(OptionalInt.empty());
    assertThat(markers).hasSize(1);
    assertThat(send("flood", 1).getFirst()).isCompletedExceptionally();
  }

  @Test
  void manyClientsThatConnectAtOnceAreAllServed() {
    for (int tick = 0; tick < 100; tick++) {
      List<CompletableFuture<?>> calls = send("search", 15);
      nanos.addAndGet(10_000_000);
      admission.onTick(OptionalInt.of(15));
      assertThat(calls).allMatch(it -> it.state() == Future.State.SUCCESS);
    }
  }

  @Test
  void aSlowMachineWithFewRequestsRefusesNone() {
    passATenthOfASecond(Duration.ofSeconds(2));
    List<CompletableFuture<?>> calls = send("search", 100);
    assertThat(calls.getLast()).isNotDone();
    for (int tenth = 0; tenth < 10; tenth++) {
      passATenthOfASecond(Duration.ofSeconds(2));
    }
    assertThat(calls).allMatch(it -> it.state() == Future.State.SUCCESS);
  }

  @Test
  void aFewRequestsSurviveAPauseOfTheProcess() {
    passATenthOfASecond(Duration.ofSeconds(2));
    List<CompletableFuture<?>> calls = send("search", 50);
    nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    admission.onTick(OptionalInt.empty());
    assertThat(calls).allMatch(it -> it.state() == Future.State.SUCCESS);
  }

  @Test
  void aStalledJournalHoldsNoModelCallBack() {
    journalDelay = Duration.ofSeconds(30);
    passATenthOfASecond(Duration.ZERO);
    assertThat(send("search", 500)).allMatch(it -> it.state() == Future.State.SUCCESS);
  }

  @Test
  void aTeamLeavesConnectionsToTheOthers() {
    LongLivedConnectionLimiter limiter = new LongLivedConnectionLimiter(10);
    Function<String, CompletionStage<?>> open =
        team -> limiter.withStream(new AdmissionParty("acme", team), CompletableFuture::new);
    assertThat(Stream.generate(() -> open.apply("flood")).limit(9)).hasSize(9);
    assertThatThrownBy(() -> open.apply("flood")).isInstanceOf(ProblemException.class);
    assertThat(open.apply("search")).isNotDone();
  }

  private List<CompletableFuture<?>> send(String team, int calls) {
    return Stream.<CompletableFuture<?>>generate(
            () ->
                CompletableFuture.completedFuture(new AdmissionParty("acme", team))
                    .thenCompose(it -> admission.admit(it, AdmissionController.Kind.MODEL_CALL)))
        .limit(calls)
        .toList();
  }

  private void passATenthOfASecond(Duration threadDelay) {
    for (int i = 0; i < AdmissionController.TICKS_PER_WINDOW; i++) {
      nanos.addAndGet(10_000_000);
      admission.recordDelay(threadDelay.toNanos());
      admission.onTick(OptionalInt.empty());
    }
  }
}
