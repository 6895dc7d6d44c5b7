package io.signalbox.http.admission;

import static io.signalbox.http.admission.AdmissionController.READ_AHEAD_BYTES;
import static io.signalbox.http.admission.AdmissionController.REFUSALS_PER_SECOND;
import static io.signalbox.http.admission.AdmissionController.ROUND_SIZE;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Future.State;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests move the clock and end the rounds. A node whose rounds do not end is fully busy. */
class AdmissionControllerTest {
  private final Queue<Runnable> markers = new ArrayDeque<>();
  private long nanos;
  private boolean isHeapFull;
  private boolean areViewsBehind;
  private Duration threadDelay = Duration.ZERO;
  private Duration journalDelay = Duration.ZERO;
  private long bodyBytes;
  private AdmissionController admission = create("");

  @Test
  void aBurstStartsAsFastAsTheThreadsWorkItOff() {
    List<Future<?>> calls = send("acme", AdmissionKind.ORDINARY, 2 * ROUND_SIZE + 11);
    assertThat(count(calls, State.SUCCESS)).isEqualTo(ROUND_SIZE + 10);
    markers.remove().run();
    assertThat(count(calls, State.RUNNING)).isOne();
    markers.remove().run();
    assertThat(count(calls, State.RUNNING)).isZero();
    assertThat(markers).isEmpty();
  }

  @Test
  void requestsThatLeaveTheThreadsIdleNeverWait() {
    for (int i = 0; i < 5_000; i++) {
      assertThat(sendOne("acme", AdmissionKind.MODEL_CALL).state()).isEqualTo(State.SUCCESS);
      endRound();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MODEL_CALL", "ORDINARY"})
  void aThousandCallersOfASlowNodeGetNoRefusal(AdmissionKind kind) {
    List<Future<?>> calls = new ArrayList<>();
    for (int second = 0; second < 30; second++) {
      calls.addAll(send("acme", kind, 990 - count(calls, State.RUNNING)));
      pass(1_000);
    }
    assertThat(count(calls, State.FAILED)).isZero();
    assertThat(count(calls, State.SUCCESS)).isGreaterThan(2_900);
  }

  @Test
  void aRequestThatCouldNotStartInTimeIsRefusedAtOnce() {
    admission = create("queue-timeout = 2s");
    int refusedAtOnce = 0;
    List<Future<?>> calls = new ArrayList<>();
    for (int tenth = 0; tenth < 200; tenth++) {
      List<Future<?>> sent = send("acme", AdmissionKind.ORDINARY, 20);
      refusedAtOnce += count(sent, State.FAILED);
      calls.addAll(sent);
      pass(100);
    }
    assertThat(count(calls, State.SUCCESS)).isGreaterThan(1_990);
    assertThat(refusedAtOnce).isGreaterThan(count(calls, State.FAILED) * 9 / 10);
    assertThat(retryAfter(send("acme", AdmissionKind.ORDINARY, 100).getLast())).isEqualTo("2");
  }

  @Test
  void aLongQueueThatMovesFastRefusesNothing() {
    admission = create("min-rate = 1");
    List<Future<?>> calls = send("acme", AdmissionKind.ORDINARY, 1_500);
    for (int tick = 0; tick < 1_000; tick++) {
      pass(10);
      endRound();
      calls.addAll(send("acme", AdmissionKind.ORDINARY, ROUND_SIZE));
    }
    assertThat(count(calls, State.FAILED)).isZero();
  }

  @Test
  void aRequestIsRefusedWhenItsTimeoutEnds() {
    admission = create("min-rate = 1, queue-timeout = 3s");
    Future<?> last = crowd("acme", AdmissionKind.MODEL_CALL, 50).getLast();
    pass(3_000);
    assertThat(last).isNotDone();
    pass(10);
    assertThat(retryAfter(last)).isEqualTo("1");
  }

  @Test
  void workDoesNotPileUpInANodeThatIsSlowerThanTheBaseRate() {
    admission = create("min-rate = \"\"");
    List<Future<?>> calls = new ArrayList<>(send("acme", AdmissionKind.ORDINARY, 500));
    for (int team = 0; team < 5; team++) {
      calls.addAll(crowd("acme/" + team, AdmissionKind.ORDINARY, 1));
    }
    pass(200);
    int started = count(calls, State.SUCCESS);
    pass(5_000);
    assertThat(count(calls, State.SUCCESS)).isEqualTo(started);
    assertThat(sendOne("acme/0", AdmissionKind.ORDINARY)).isNotDone();
    endRound();
    assertThat(count(calls, State.SUCCESS)).isGreaterThanOrEqualTo(started + ROUND_SIZE - 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"100", "\"\""})
  void aNodeThatKeepsUpStartsTheBaseRateBesideASlowJournal(String minRate) {
    admission = create("min-rate = " + minRate);
    journalDelay = Duration.ofSeconds(30);
    pass(100);
    List<Future<?>> calls = crowd("acme", AdmissionKind.ORDINARY, 500);
    for (int tick = 0; tick < 300; tick++) {
      pass(10);
      endRound();
    }
    assertThat(count(calls, State.SUCCESS)).isBetween(280, 300);
  }

  @Test
  void clientsThatRetryAtOnceWaitASecondForTheirRefusal() {
    admission = create("max-queued = 1, min-rate = 1");
    List<Future<?>> calls =
        crowd("acme", AdmissionKind.MODEL_CALL, 1 + REFUSALS_PER_SECOND / 2 + 7);
    assertThat(count(calls, State.FAILED)).isEqualTo(REFUSALS_PER_SECOND / 2);
    assertThat(sendOne("other", AdmissionKind.MODEL_CALL).state()).isEqualTo(State.SUCCESS);
    pass(990);
    assertThat(calls.getLast()).isNotDone();
    assertThat(retryAfter(sendOne("acme", AdmissionKind.MODEL_CALL))).isEqualTo("1");
    pass(10);
    assertThat(retryAfter(calls.getLast())).isEqualTo("1");
    assertThat(count(calls, State.FAILED)).isEqualTo(REFUSALS_PER_SECOND / 2 + 7);
  }

  @Test
  void aRefusalPassesLaterStagesWithoutAStackTrace() {
    isHeapFull = true;
    pass(100);
    var refused =
        admission.admit(party("acme"), AdmissionKind.READ, 0).thenApply(Duration::toMillis);
    Throwable failure = refused.handle((_, it) -> it).toCompletableFuture().join();
    assertThat(failure).isInstanceOf(AdmissionController.NotAdmittedException.class);
    assertThat(failure.getStackTrace()).isEmpty();
  }

  @Test
  void aModelQueueTimeoutAppliesOnlyToModelCallsInACrowd() {
    admission = create("model-queue-timeout = 400ms");
    List<Future<?>> few = crowd("acme", AdmissionKind.MODEL_CALL, 80);
    pass(1_000);
    assertThat(count(few, State.SUCCESS)).isEqualTo(80);

    List<Future<?>> ordinary = crowd("acme", AdmissionKind.ORDINARY, 200);
    Future<?> modelCall = send("acme", AdmissionKind.MODEL_CALL, 200).getLast();
    pass(410);
    assertThat(modelCall.state()).isEqualTo(State.FAILED);
    assertThat(count(ordinary, State.FAILED)).isZero();
  }

  @Test
  void laggingViewsSlowDownOnlyNewRunsAndOnlyUntilTheyCatchUp() {
    admission = create("min-rate = 5");
    assertThat(startsWithoutLimit("acme", AdmissionKind.NEW_RUN)).isTrue();
    areViewsBehind = true;
    pass(5_000);

    List<Future<?>> runs = send("acme", AdmissionKind.NEW_RUN, 200);
    for (AdmissionKind kind :
        List.of(
            AdmissionKind.ORDINARY,
            AdmissionKind.READ,
            AdmissionKind.MODEL_CALL,
            AdmissionKind.URGENT)) {
      assertThat(startsWithoutLimit("acme", kind)).isTrue();
    }
    assertThat(count(runs, State.FAILED)).isZero();
    passWithFreeProcessors(10_000);
    assertThat(count(runs, State.SUCCESS)).isBetween(50, 65);
    assertThat(retryAfter(runs.getLast())).isEqualTo("10");
    assertThat(runs.getLast().exceptionNow()).hasMessageContaining("New runs are slowed down");

    areViewsBehind = false;
    passWithFreeProcessors(5_200);
    assertThat(admission.slowsNewRuns()).isFalse();
  }

  private void passWithFreeProcessors(int millis) {
    for (int i = 0; i < millis; i += 10) {
      pass(10);
      endRound();
    }
  }

  @Test
  void aFullQueueRefusesOnlyItsOwnTeam() {
    admission = create("max-queued = 5");
    assertThat(count(crowd("acme/flood", AdmissionKind.MODEL_CALL, 6), State.RUNNING)).isEqualTo(5);
    assertThat(retryAfter(sendOne("acme/flood", AdmissionKind.MODEL_CALL))).isEqualTo("1");
    assertThat(sendOne("acme/flood", AdmissionKind.URGENT).state()).isEqualTo(State.SUCCESS);
    assertThat(count(crowd("acme/search", AdmissionKind.MODEL_CALL, 5), State.RUNNING))
        .isEqualTo(5);
  }

  @Test
  void aShortQueueRefusesOrdinaryRequestsOnlyAfterTheToleratedDelay() {
    admission = create("max-queued = 5, min-rate = 1");
    assertThat(count(crowd("acme", AdmissionKind.ORDINARY, 50), State.SUCCESS)).isEqualTo(45);
    pass(510);
    assertThat(sendOne("acme", AdmissionKind.ORDINARY).state()).isEqualTo(State.FAILED);
  }

  @Test
  void aShortTimeoutRefusesOrdinaryRequestsOnlyWhileTheRateIsLimited() {
    admission = create("queue-timeout = 50ms, min-rate = 1");
    List<Future<?>> calls = crowd("acme", AdmissionKind.ORDINARY, 5);
    pass(60);
    assertThat(count(calls, State.SUCCESS)).isEqualTo(5);
    journalDelay = Duration.ofSeconds(1);
    pass(5_000);
    calls = crowd("acme", AdmissionKind.ORDINARY, 5);
    pass(60);
    assertThat(calls.getLast().state()).isEqualTo(State.FAILED);
  }

  @Test
  void aTeamsWaitingBodiesLeaveMemoryToTheOthers() {
    bodyBytes = 400_000;
    assertThat(count(crowd("a", AdmissionKind.MODEL_CALL, 1_100), State.RUNNING)).isEqualTo(1_024);
    assertThat(count(crowd("b", AdmissionKind.MODEL_CALL, 600), State.RUNNING)).isEqualTo(512);
    pass(11_000);
    assertThat(count(crowd("a", AdmissionKind.MODEL_CALL, 1_100), State.RUNNING)).isEqualTo(1_024);
  }

  @Test
  void tenantsTakeTurnsAndSoDoTheirTeamsAndKindsOfRequest() {
    List<Future<?>> flood = crowd("acme/flood", AdmissionKind.ORDINARY, 300);
    List<Future<?>> reads = send("acme/flood", AdmissionKind.READ, 50);
    List<Future<?>> search = crowd("acme/search", AdmissionKind.ORDINARY, 100);
    List<Future<?>> other = crowd("other", AdmissionKind.ORDINARY, 200);
    pass(900); // The first ten permits pay for the bursts.
    assertThat(Stream.of(flood, reads, search, other).map(it -> count(it, State.SUCCESS)))
        .containsExactly(10, 10, 20, 40);
  }

  @Test
  void aTeamBelowItsShareNeverWaits() {
    crowd("acme/flood", AdmissionKind.ORDINARY, 1_000);
    for (int i = 0; i < 100; i++) {
      assertThat(sendOne("acme/search", AdmissionKind.ORDINARY).state()).isEqualTo(State.SUCCESS);
      pass(30);
    }
  }

  @Test
  void lateThreadsLimitTheRateSoonerWhileSeveralTenantsAreActive() {
    threadDelay = Duration.ofMillis(50);
    assertThat(startsWithoutLimit("acme/shop", AdmissionKind.MODEL_CALL)).isTrue();
    assertThat(startsWithoutLimit("acme/search", AdmissionKind.MODEL_CALL)).isTrue();
    assertThat(startsWithoutLimit("other", AdmissionKind.MODEL_CALL)).isFalse();
    threadDelay = Duration.ZERO;
    pass(20_000);
    assertThat(startsWithoutLimit("other", AdmissionKind.MODEL_CALL)).isTrue();
  }

  @Test
  void aStalledJournalHoldsBackEverythingButModelCalls() {
    journalDelay = Duration.ofSeconds(30);
    assertThat(startsWithoutLimit("acme", AdmissionKind.ORDINARY)).isFalse();
    assertThat(startsWithoutLimit("acme", AdmissionKind.MODEL_CALL)).isTrue();
  }

  @Test
  void loadIsUnevenWhileOneTenantIsHeavyAndAnotherLight() {
    FairShareQueues queues = new FairShareQueues(1, 1, 0);
    for (int i = 0; i < 50; i++) {
      Stream.of("a/flood", "b").forEach(it -> queues.arrive(party(it)));
    }
    queues.arrive(party("a/quiet"));
    assertThat(queues.isDemandUneven()).isFalse();
    queues.arrive(party("quiet"));
    assertThat(queues.isDemandUneven()).isTrue();
  }

  @Test
  void onlyUrgentRequestsAreAdmittedWhileMemoryIsLow() {
    isHeapFull = true;
    pass(100);
    assertThat(retryAfter(sendOne("acme", AdmissionKind.ORDINARY))).isEqualTo("5");
    assertThat(sendOne("acme", AdmissionKind.URGENT).state()).isEqualTo(State.SUCCESS);
    isHeapFull = false;
    pass(100);
    assertThat(sendOne("acme", AdmissionKind.ORDINARY).state()).isEqualTo(State.SUCCESS);
  }

  @Test
  void anIdleNodeSkipsTicksUntilARequestArrives() {
    pass(100);
    assertThat(Stream.generate(admission::skipsTick).limit(200)).filteredOn(it -> !it).hasSize(2);
    assertThat(sendOne("acme", AdmissionKind.READ)).isDone();
    pass(100);
    assertThat(Stream.generate(admission::skipsTick).limit(20)).containsOnly(false);
  }

  private AdmissionController create(String settings) {
    // The machine's real load must not limit the rate, and time alone must start requests.
    var defaults =
        ConfigFactory.parseString("target-cpu = 1, min-rate = 100")
            .withFallback(ConfigFactory.load().getConfig("signalbox.http.admission"));
    return new AdmissionController(
        AdmissionSettings.from(ConfigFactory.parseString(settings).withFallback(defaults)),
        2_048 * READ_AHEAD_BYTES,
        Runnable::run,
        markers::add,
        () -> journalDelay,
        () -> areViewsBehind,
        () -> isHeapFull,
        () -> nanos);
  }

  /** Returns whether the rounds alone, without the passing of time, start a burst. */
  private boolean startsWithoutLimit(String party, AdmissionKind kind) {
    assertThat(sendOne(party, AdmissionKind.URGENT)).isDone();
    pass(100);
    List<Future<?>> calls = send(party, kind, 100);
    while (!markers.isEmpty()) {
      endRound();
    }
    return count(calls, State.SUCCESS) == calls.size();
  }

  /** Uses up the permits of the round and of the party, and returns the requests after those. */
  private List<Future<?>> crowd(String party, AdmissionKind kind, int calls) {
    Future<?> first;
    do {
      first = sendOne(party, kind);
    } while (first.state() == State.SUCCESS);
    List<Future<?>> sent = send(party, kind, calls - 1);
    sent.addFirst(first);
    return sent;
  }

  private List<Future<?>> send(String party, AdmissionKind kind, int calls) {
    return new ArrayList<>(
        Stream.<Future<?>>generate(() -> sendOne(party, kind)).limit(calls).toList());
  }

  private Future<?> sendOne(String party, AdmissionKind kind) {
    return CompletableFuture.completedFuture(party(party))
        .thenCompose(it -> admission.admit(it, kind, bodyBytes));
  }

  private static AdmissionParty party(String name) {
    return new AdmissionParty(name.replaceAll("/.*", ""), name.replaceAll("^[^/]*/?", ""));
  }

  private static int count(List<Future<?>> calls, State state) {
    return (int) calls.stream().filter(it -> it.state() == state).count();
  }

  private static String retryAfter(Future<?> call) {
    ProblemException problem = (ProblemException) call.exceptionNow();
    assertThat(problem.status()).isEqualTo(503);
    assertThat(problem.errorCodeId()).isEqualTo("overloaded");
    return problem.toResponse("").headers().getOrDefault("Retry-After", "");
  }

  private void endRound() {
    if (!markers.isEmpty()) {
      markers.remove().run();
    }
  }

  private void pass(int millis) {
    for (int i = 0; i < millis; i += 10) {
      nanos += 10_000_000;
      admission.recordDelay(threadDelay.toNanos());
      admission.onTick();
    }
  }
}
