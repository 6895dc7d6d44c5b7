package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored run repeats no write, and undoes none, unless a person has decided so. */
class RestoreRulesTest {
  private static final String PAUSE = "- pause: {wait: PT1M}\n";
  private static final String RESERVE =
      """
      - reserve:
          call: tool
          with: {tool: keyed}
          metadata: {signalbox: {compensate: [{undo: {call: tool, with: {tool: keyed}}}]}}
      """;
  private static final String CHILD =
      "- sub: {run: {workflow: {namespace: ns, name: child, version: latest}}}\n";

  /** Returns one task for each of these tools. */
  private static String calls(String... tools) {
    var tasks = new StringBuilder();
    for (int i = 0; i < tools.length; i++) {
      tasks.append("- t%d: {call: tool, with: {tool: %s}}\n".formatted(i, tools[i]));
    }
    return tasks.toString();
  }

  private static RunSimulator play(String tasks) {
    return RunSimulator.of(tasks)
        .tool("asked", OnUnknownOutcome.ASK)
        .tool("failing", OnUnknownOutcome.FAIL)
        .tool("keyed", OnUnknownOutcome.IDEMPOTENT)
        .tool("probed", OnUnknownOutcome.PROBE)
        .tool("approved", OnUnknownOutcome.IDEMPOTENT, "role:officer")
        .tool("look", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT)
        .agent("clerk", "keyed");
  }

  /** Returns a run that was backed up in a pause, and whose copy is resumed an hour later. */
  private static RunSimulator restored(String tasks) {
    return resume(freeze(play(PAUSE + tasks).start("{}")));
  }

  private static RunSimulator freeze(RunSimulator play) {
    play.now = play.now.plus(Duration.ofHours(1));
    var copy = new Freeze(CopyFreeze.FREEZE_ID, Freeze.EVERYTHING, "", "copy", "system", play.now);
    play.limits = new TenantLimits(List.of(), List.of(copy), Optional.of(play.now), false);
    play.effects.clear();
    return play.crash().pass(Duration.ZERO);
  }

  private static RunSimulator resume(RunSimulator play) {
    return resume(play, true);
  }

  private static RunSimulator resume(RunSimulator play, boolean trustsKeys) {
    play.limits = new TenantLimits(List.of(), List.of(), play.rules().restoredAt(), trustsKeys);
    return play.pass(Duration.ofSeconds(1));
  }

  private static RunSimulator release(RunSimulator play) {
    play.limits = TenantLimits.NONE;
    return play.crash().pass(Duration.ofSeconds(1));
  }

  private static RunSimulator answer(RunSimulator play) {
    return play.succeed(play.lastSent().key(), play.lastSent().attempt(), "{}");
  }

  private static RunSimulator findNothing(RunSimulator play) {
    Perform probe = play.lastSent();
    assertThat(probe.mode()).isEqualTo(Perform.Mode.PROBE);
    return play.give(new RunInput.Performed(probe.key(), probe.attempt(), new Outcome.Absent()));
  }

  private static RunSimulator resolve(RunSimulator play, String outcome) {
    Optional<String> call = asked(play).stream().findFirst();
    return play.give(
        new RunInput.Resolved("/do", call, outcome, Optional.empty(), "seen", "user:op"));
  }

  private static RunSimulator control(RunSimulator play, Verb verb) {
    return play.give(new RunInput.Control(verb, "user:op", Optional.empty(), Optional.empty()));
  }

  private static RunSimulator approve(RunSimulator play) {
    String approval = play.view().awaited("approval").findFirst().orElseThrow();
    return play.decide(approval, "approve", "user:olga", "officer");
  }

  private static List<String> asked(RunSimulator play) {
    return play.view().awaited("outcome").toList();
  }

  private static List<String> keys(RunSimulator play) {
    return play.sent().stream().map(Perform::idempotencyKey).toList();
  }

  /** Returns the keys that the run sends if nothing is restored. */
  private static List<String> originalKeys(RunSimulator play) {
    if (play.start("{}").sent().isEmpty()) {
      play.pass(Duration.ofMinutes(1));
    }
    while (!play.status().ended()) {
      var _ = play.view().awaited("approval").findAny().isPresent() ? approve(play) : answer(play);
    }
    return keys(play);
  }

  private static RunEvent.CallUnknown lastUnknown(RunSimulator play) {
    return play.facts(RunEvent.CallUnknown.class).getLast();
  }

  private static <T> Stream<T> effects(RunSimulator play, Class<T> type) {
    return play.effects.stream().filter(type::isInstance).map(type::cast);
  }

  private static RunSimulator startNew(String tasks, Optional<RestoreDoubt> doubt, boolean isCopy) {
    RunSimulator play = play(tasks);
    Optional<Instant> foundAt = Optional.of(play.now.minusSeconds(1)).filter(_ -> isCopy);
    play.limits = new TenantLimits(List.of(), List.of(), foundAt, true);
    var definition = play.definition();
    var order =
        new StartRun(
            definition.ref(), definition.digest(), RunSimulator.json("{}"), Map.of(), "u", false);
    return play.give(new RunInput.Start(order.inheriting(doubt), RunSimulator.TAG));
  }

  // Which writes are in doubt

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{call: tool, with: {tool: asked}}",
        "{call: tool, with: {tool: failing}}",
        "{call: http, with: {method: post, endpoint: 'https://shop.example/pay'}}",
        "{call: http, with: {method: put, endpoint: 'https://shop.example/pay'}}",
        "{run: {shell: {command: pay}, await: false}}"
      })
  void aWriteThatCannotSettleItselfWaitsForAPerson(String task) {
    RunSimulator play = restored("- write: " + task).crash().pass(Duration.ofDays(1));
    assertThat(play.sent()).isEmpty();
    assertThat(asked(play)).hasSize(1);
    assertThat(lastUnknown(play).code()).contains("restored");
    assertThat(lastUnknown(play).why()).startsWith("the database was restored");
    assertThat(resolve(play, "succeeded").status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(play.sent()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"asked", "failing", "probed"})
  void aWriteStaysInDoubtAfterItsRunIsCancelled(String tool) {
    RunSimulator play = resume(freeze(play(PAUSE + calls(tool)).start("{}")), false);

    control(play, Verb.CANCEL).pass(Duration.ofMinutes(5));

    assertThat(play.sent()).isEmpty();
    assertThat(asked(play)).hasSize(1);
    assertThat(lastUnknown(play).code()).contains("restored");
    assertThat(play.view().waitingFor().getFirst().keyUnknown()).isTrue();
    assertThat(asked(resolve(play, "failed"))).isEmpty();
  }

  @Test
  void aReadJustRuns() {
    RunSimulator play = restored(calls("look"));
    assertThat(answer(play).status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(play.facts(RunEvent.CallUnknown.class)).isEmpty();
  }

  @Test
  void aRunThatBeginsAfterTheRestoreIsUntouched() {
    RunSimulator play = startNew(calls("asked"), Optional.empty(), true);
    assertThat(play.facts()).isEqualTo(startNew(calls("asked"), Optional.empty(), false).facts());
    assertThat(play.lastSent().restored()).isEmpty();
  }

  @Test
  void aRunThatTheOriginalMayHaveStartedIsInDoubtUntilTheRelease() {
    var sameKeys = Optional.of(RestoreDoubt.SAME_KEYS);
    assertThat(asked(startNew(calls("asked"), sameKeys, true))).hasSize(1);
    assertThat(asked(startNew(calls("asked"), sameKeys, false))).isEmpty();
    assertThat(keys(startNew(calls("keyed"), sameKeys, true)))
        .isEqualTo(originalKeys(play(calls("keyed"))));
    assertThat(startNew(calls("keyed"), Optional.of(RestoreDoubt.OTHER_KEYS), true).sent())
        .isEmpty();
  }

  @Test
  void aCallInFlightAtTheBackupTakesTheSamePath() {
    RunSimulator play = resume(freeze(play(calls("failing")).start("{}")));
    assertThat(asked(play)).hasSize(1);
    assertThat(lastUnknown(play).code()).contains("restored");
    assertThat(lastUnknown(play).why()).endsWith("idempotency key " + asked(play).getFirst());
    assertThat(play.view().waitingFor().getFirst().keyUnknown()).isFalse();
    assertThat(asked(release(play))).as("the restore is not its only doubt").hasSize(1);

    String tasks = calls("keyed", "keyed");
    RunSimulator keyed = answer(resume(freeze(play(tasks).start("{}"))));
    assertThat(keys(keyed)).isEqualTo(originalKeys(play(tasks)));
  }

  @Test
  void theRetryOfAnOldFailureIsInDoubt() {
    RunSimulator play = play(calls("keyed")).start("{}");
    play.fail(play.lastSent().key(), 1, "validation", 400);
    control(resume(freeze(play)), Verb.RETRY);
    assertThat(play.sent()).isEmpty();
    assertThat(asked(play)).hasSize(1);
  }

  @Test
  void anAgentsWriteWaitsForAPerson() {
    RunSimulator play = restored("- a: {call: agent, with: {agent: clerk, message: Pay.}}");
    String message = play.facts(RunEvent.CallDispatched.class).getFirst().key();
    var session = new SessionId("default", "clerk", message);
    var arguments = RunSimulator.json("{}");
    play.give(
        new RunInput.ToolRequested(session, message, "c", "keyed", arguments, Optional.empty()));
    assertThat(play.sent()).isEmpty();
    assertThat(resolve(play, "retry").sent()).hasSize(1);
  }

  @Test
  void aLocalCallOfAJobWaitsForAnApproval() {
    var job = new LocalCallScenario(true).ask();
    assertThat(job.reply(LocalCallScenario.bash("pay")).verdicts()).containsExactly("allowed");
    job.run.now = job.run.now.plusSeconds(1);
    job.run.limits = new TenantLimits(List.of(), List.of(), Optional.of(job.run.now), false);
    assertThat(job.ask("next").reply(LocalCallScenario.bash("ship")).approvals()).hasSize(1);
    job.run.decide(job.approvals().getFirst(), "approve", "user:op", "admin");
    assertThat(job.verdicts()).containsExactly("allowed");
  }

  @Test
  void aChildAndAnEventKeepTheirIdsAndInheritTheDoubt() {
    String tasks =
        calls("keyed")
            + "- tell: {emit: {event: {with: {type: paid, source: 'https://shop.example'}}}}\n"
            + CHILD;
    RunSimulator original = toChild(play(PAUSE + tasks).start("{}").pass(Duration.ofMinutes(1)));
    RunSimulator copy = toChild(restored(tasks));
    var first = effects(original, RunEffect.StartChild.class).findFirst().orElseThrow();
    var second = effects(copy, RunEffect.StartChild.class).findFirst().orElseThrow();
    assertThat(second.child()).isEqualTo(first.child());
    assertThat(first.order().doubt()).isEmpty();
    assertThat(second.order().doubt()).contains(RestoreDoubt.SAME_KEYS);

    var sent = original.facts(RunEvent.EventEmitted.class).getFirst().event();
    var repeated = copy.facts(RunEvent.EventEmitted.class).getFirst().event();
    assertThat(repeated.id()).isEqualTo(sent.id());
    assertThat(sent.extensions()).doesNotContainKey(RestoreDoubt.EVENT_ATTRIBUTE);
    assertThat(repeated.extensions()).containsKey(RestoreDoubt.EVENT_ATTRIBUTE);
  }

  @Test
  void aChildFromBeforeTheBackupIsNotStartedWithoutItsDoubt() {
    RunSimulator play = pinChild(play(CHILD).start("{}"));
    play.now = play.now.plusSeconds(1);
    play.limits = new TenantLimits(List.of(), List.of(), Optional.of(play.now), false);
    assertThat(pendingStarts(play)).isEmpty();

    assertThat(pendingStarts(play.crash())).containsExactly(Optional.of(RestoreDoubt.SAME_KEYS));
  }

  private static Stream<Optional<RestoreDoubt>> pendingStarts(RunSimulator play) {
    return RunEffectDeriver.pending(RunSimulator.RUN, play.rules(), play.state).stream()
        .filter(RunEffect.StartChild.class::isInstance)
        .map(it -> ((RunEffect.StartChild) it).order().doubt());
  }

  private static RunSimulator toChild(RunSimulator play) {
    String key = effects(answer(play), RunEffect.Publish.class).findFirst().orElseThrow().key();
    return pinChild(play.succeed(key, 1, "{}"));
  }

  private static RunSimulator pinChild(RunSimulator play) {
    String key = play.facts(RunEvent.CallDispatched.class).getLast().key();
    var child = Optional.of(new WorkflowRef("ns", "child", "1"));
    return play.give(new RunInput.ChildFound(key, child, "sha256:c", false));
  }

  @Test
  void belowFormat13AnOldRunWaitsForTheUpgrade() {
    RunSimulator play = resume(freeze(play(PAUSE + calls("asked")).atLevel(12).start("{}")));
    assertThat(play.sent()).isEmpty();
    assertThat(play.view().waitingFor().getFirst().what()).contains("upgrade finalize");
    assertThat(asked(play.atLevel(13).pass(Duration.ofMinutes(2)))).hasSize(1);
  }

  // Keys

  @Test
  void aSequenceSettlesItselfUnderTheKeysOfTheOriginal() {
    String tasks = calls("keyed", "probed", "asked", "look", "approved", "keyed");
    List<String> original = originalKeys(play(PAUSE + tasks));
    RunSimulator play = answer(answer(restored(tasks))).crash();
    answer(answer(approve(answer(resolve(play, "succeeded")))));
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(keys(play)).isEqualTo(Stream.of(0, 1, 3, 4, 5).map(original::get).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"keyed", "probed"})
  void aProbableKeySettlesAWriteOnlyOnceAnOperatorTrustsIt(String tool) {
    String key = originalKeys(play(PAUSE + calls(tool))).getFirst();
    RunSimulator play = resume(freeze(play(PAUSE + calls(tool)).start("{}")), false);
    assertThat(play.sent()).isEmpty();
    assertThat(lastUnknown(play).why()).endsWith("by its arguments").doesNotContain(key);
    assertThat(play.view().waitingFor().getFirst().keyUnknown()).isTrue();
    assertThat(play.view().waitingFor().getFirst().idempotencyKey()).isEmpty();

    assertThat(keys(resume(play, true).pass(Duration.ZERO))).containsExactly(key);
    assertThat(answer(play).status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aWriteThatIsNoLongerInDoubtShowsTheKeyThatItWasSentWith() {
    RunSimulator play = resolve(restored(calls("asked")), "retry").crash();

    assertThat(play.view().waitingFor().getFirst().keyUnknown()).isFalse();
    assertThat(play.view().waitingFor().getFirst().idempotencyKey())
        .contains(keys(play).getFirst());
  }

  @Test
  void aKeyFromBeforeTheBackupSettlesAWriteWithoutTrust() {
    for (String tool : List.of("keyed", "probed")) {
      RunSimulator inFlight = resume(freeze(play(calls(tool)).start("{}")), false);
      assertThat(keys(inFlight)).isEqualTo(originalKeys(play(calls(tool))));
    }
    RunSimulator waiting = resume(freeze(play(calls("approved")).start("{}")), false);
    assertThat(keys(approve(waiting))).isEqualTo(originalKeys(play(calls("approved"))));
  }

  @Test
  void aWriteThatHasNotHappenedGivesUpItsProbableKey() {
    String tasks = calls("keyed", "keyed");
    RunSimulator play = resume(freeze(play(PAUSE + tasks).start("{}")), false);

    answer(resolve(play, "retry"));

    assertThat(keys(play))
        .hasSize(2)
        .doesNotContainAnyElementsOf(originalKeys(play(PAUSE + tasks)));
  }

  @Test
  void aWriteThatTheCopyHasSentKeepsItsKey() {
    RunSimulator play = restored(calls("keyed"));
    for (int i = 0; i < 20 && asked(play).isEmpty(); i++) {
      play.crash().pass(Duration.ofMinutes(2));
    }
    int attempts = play.sent().size();

    resolve(play, "retry");

    assertThat(keys(play)).hasSize(attempts + 1).containsOnly(keys(play).getFirst());
  }

  @Test
  void theKeysAfterAnAbsentWriteMoveAlthoughItsOwnIsCertain() {
    String tasks = calls("asked", "keyed");
    List<String> original = originalKeys(play(tasks));
    RunSimulator play = resume(freeze(play(tasks).start("{}")), false);

    answer(resolve(play, "retry"));

    assertThat(keys(play)).hasSize(2).startsWith(original.getFirst());
    assertThat(keys(play).getLast()).isNotIn(original);
  }

  @Test
  void aHeldCompensationGetsAnUnusedKeyAfterTheRelease() {
    RunSimulator play = release(control(reserved(PAUSE), Verb.CANCEL));

    resolve(play, "retry").crash();

    assertThat(keys(play)).hasSize(2).containsOnly(keys(play).getFirst());
    assertThat(keys(play).getFirst()).matches(".*-\\d{16}");
  }

  @Test
  void aSnapshotKeepsTheDoubtAndTheKeys() throws Exception {
    RunSimulator play = restored(calls("asked", "keyed"));
    for (var state : List.of(play.state, resolve(play, "retry").state)) {
      var snapshot = RunSnapshot.of(state, "head", false);
      assertThat(StoredSnapshots.read(StoredSnapshots.write(snapshot))).isEqualTo(snapshot);
    }
  }

  @Test
  void aLostAnswerInTheCopyShiftsNoKey() {
    String tasks = calls("keyed", "keyed");
    RunSimulator play = answer(restored(tasks).crash());
    assertThat(keys(play).stream().distinct()).isEqualTo(originalKeys(play(PAUSE + tasks)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- f: {fork: {branches: [{a: {set: {n: 1}}}, {b: {set: {n: 1}}}]}}\n",
        "- t: {try: [{a: {set: {n: 1}}}], catch: {}}\n",
        "- s: {if: '${ now > 0 }', set: {n: 1}}\n",
        "- r: {call: tool, with: {tool: look}}\n- s: {if: '${ .paid }', set: {n: 1}}\n"
      })
  void aPersonResolvesAWriteWhoseKeyMayDiffer(String before) {
    RunSimulator play = restored(before + calls("keyed"));
    if (!play.sent().isEmpty()) {
      answer(play);
    }
    assertThat(asked(play)).hasSize(1);
    assertThat(lastUnknown(play).why()).contains("may differ");
  }

  @Test
  void offTheOriginalsCourseAWriteGetsAKeyThatTheOriginalCannotHaveUsed() {
    String tasks = "- t: {try: [{a: {set: {n: 1}}}], catch: {}}\n" + calls("keyed");
    List<String> original = originalKeys(play(PAUSE + tasks));

    RunSimulator play = resolve(restored(tasks), "retry");
    release(play);

    assertThat(keys(play)).hasSize(2).doesNotContainAnyElementsOf(original);
    assertThat(keys(play).getLast()).isEqualTo(keys(play).getFirst());
    assertThat(keys(release(freeze(play(PAUSE + tasks).start("{}"))))).isEqualTo(original);
  }

  @Test
  void aConditionOnDataFromBeforeTheBackupKeepsTheKeys() {
    String tasks = "- s: {if: '${ .paid }', set: {n: 1}}\n" + calls("keyed");
    assertThat(keys(restored(tasks))).isEqualTo(originalKeys(play(PAUSE + tasks)));
  }

  @Test
  void aProbeLooksBackToTheBackupAndWaitsForTheOriginalsLastRequest() {
    RunSimulator play = restored(calls("probed", "asked"));
    Instant pausedAt = play.view().startedAt();
    assertThat(play.lastSent().restored().orElseThrow().since()).contains(pausedAt);
    assertThat(findNothing(play).sent()).hasSize(1);
    findNothing(play.pass(Duration.ofSeconds(10)));
    assertThat(play.lastSent().mode()).isEqualTo(Perform.Mode.SEND);
    assertThat(asked(answer(play))).isEmpty();
    assertThat(keys(play)).startsWith(originalKeys(play(PAUSE + calls("probed"))).getFirst());
  }

  // The end of the doubt

  @Test
  void onlyAWriteThatHasNotHappenedEndsTheDoubt() {
    assertThat(asked(answer(restored(calls("keyed", "asked"))))).hasSize(1);
    assertThat(asked(resolve(restored(calls("asked", "asked")), "succeeded"))).hasSize(1);
    RunSimulator play = answer(answer(resolve(restored(calls("asked", "asked")), "retry")));
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theOriginalHasGoneOnWithoutAProcessThatItDoesNotAwait() {
    String process = "- p: {run: {shell: {command: pay}, await: false}}\n";
    RunSimulator play = resolve(restored(process + calls("asked")), "retry");
    assertThat(play.sent()).hasSize(1);
    assertThat(asked(play)).hasSize(1);
  }

  @Test
  void aParallelBranchStaysInDoubt() {
    String write = "{call: tool, with: {tool: asked}}";
    RunSimulator play =
        restored(
            """
            - both:
                fork:
                  branches:
                    - a: {do: [{one: %1$s}, {two: %1$s}]}
                    - b: {do: [{nap: {wait: PT1M}}, {three: %1$s}]}
            - last: %1$s
            """
                .formatted(write));
    answer(answer(resolve(play, "retry"))).pass(Duration.ofMinutes(1));
    assertThat(play.sent()).hasSize(2);
    assertThat(play.view().waitingFor()).extracting(RunView.WaitingFor::kind).contains("outcome");
    assertThat(answer(resolve(play, "succeeded")).status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theOriginalMayHaveGoneOnAfterAWriteWhoseErrorIsCaught() {
    String tasks = "- t: {try: [{a: {call: tool, with: {tool: asked}}}], catch: {}}\n";
    assertThat(asked(answer(resolve(restored(tasks + calls("asked")), "retry")))).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- a: {if: '${ .open != false }', call: tool, with: {tool: asked}}\n",
        "- d: {if: '${ .open != false }', do: [{a: {call: tool, with: {tool: asked}}}]}\n",
        "- s: {switch: [{paid: {when: '${ .paid }', then: t0}}]}\n- a: {call: tool, with: {tool: asked}}\n",
        "- l: {for: {in: '${ .open // [1] }'}, do: [{a: {call: tool, with: {tool: asked}}}]}\n"
      })
  void theOriginalMayHaveGoneAroundAWriteThatDependsOnNewData(String conditional) {
    String read = "- r: {call: tool, with: {tool: look}}\n";
    RunSimulator play = answer(restored(read + conditional + calls("asked")));
    assertThat(asked(answer(resolve(play, "retry")))).hasSize(1);

    RunSimulator sameData = restored(conditional + calls("asked"));
    assertThat(answer(answer(resolve(sameData, "retry"))).status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theOriginalMayHaveRunTheCatchBlockOfAWriteThatHasNotHappened() {
    String write = "{call: tool, with: {tool: asked}}";
    String tasks = "- t: {try: [{a: %1$s}, {b: %1$s}], catch: {do: [{c: %1$s}]}}".formatted(write);
    RunSimulator play = answer(resolve(restored(tasks), "retry"));
    assertThat(play.sent()).hasSize(2);

    play.fail(play.lastSent().key(), play.lastSent().attempt(), "validation", 400);

    assertThat(play.sent()).hasSize(2);
    assertThat(asked(play)).hasSize(1);
  }

  @Test
  void aSecondRestoreBringsTheDoubtBack() {
    String tasks = calls("asked") + "- nap: {wait: PT1M}\n- b: {call: tool, with: {tool: asked}}";
    RunSimulator play = resume(freeze(answer(resolve(restored(tasks), "retry"))));
    assertThat(play.sent()).isEmpty();
    assertThat(asked(play)).hasSize(1);
  }

  // Releasing

  @Test
  void aReleaseSendsTheWaitingWritesUnderTheKeysOfTheOriginal() {
    String tasks = calls("asked", "failing");
    RunSimulator play = restored(tasks);
    assertThat(RunViews.nextWakeUp(play.state, play.now, Duration.ofMinutes(1))).isPresent();
    assertThat(answer(answer(release(play))).status()).isEqualTo(RunStatus.COMPLETED);
    assertThat(keys(play)).isEqualTo(originalKeys(play(PAUSE + tasks)));
  }

  // Compensations

  private static RunSimulator reserved(String tasks) {
    return freeze(answer(play(RESERVE + tasks).start("{}")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"retry", "succeeded", "failed"})
  void aCompensationWaitsForAPersonEvenAfterTheRelease(String outcome) {
    RunSimulator play = release(control(reserved(PAUSE + calls("asked")), Verb.CANCEL));
    assertThat(play.pass(Duration.ofDays(1)).sent()).isEmpty();
    assertThat(lastUnknown(play).why()).contains("retry to send it", "failed to skip it");
    resolve(play, outcome);
    assertThat(play.sent()).hasSize(outcome.equals("retry") ? 1 : 0);
    assertThat((play.sent().isEmpty() ? play : answer(play)).status().ended()).isTrue();
  }

  @Test
  void aCompensationOfAResumedCopyIsNotSentByTheRelease() {
    RunSimulator play = control(resume(reserved("- nap: {wait: P1D}")), Verb.CANCEL);
    assertThat(asked(play)).hasSize(1);
    assertThat(asked(release(play))).hasSize(1);
    assertThat(play.sent()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- nap: {wait: P1D, timeout: {after: PT5M}}",
        "- ok: {call: approval, with: {title: Ship, approvers: ['role:officer'], expires: PT5M, onReject: fail}}"
      })
  void aTimeThatRanOutInTheGapCompensatesNothingUnasked(String task) {
    for (RunSimulator play : List.of(resume(reserved(task)), release(reserved(task)))) {
      assertThat(play.sent()).isEmpty();
      assertThat(lastUnknown(play).why()).contains("compensation");
    }
  }

  @Test
  void onlyAReleaseLetsALaterCancellationCompensateUnasked() {
    RunSimulator released = release(resume(reserved("- nap: {wait: P1D}")));
    assertThat(control(released, Verb.CANCEL).sent()).hasSize(1);
    RunSimulator cleared = resume(reserved(PAUSE + calls("asked") + "- nap: {wait: P1D}"));
    assertThat(control(answer(resolve(cleared, "retry")), Verb.CANCEL).sent()).hasSize(1);
    assertThat(asked(cleared)).hasSize(1);
  }

  @Test
  void aChildThatACompensationStartsOrCancelsWaitsAfterTheRelease() {
    RunSimulator undoing = startNew(calls("keyed"), Optional.of(RestoreDoubt.COMPENSATION), false);
    assertThat(undoing.pass(Duration.ofSeconds(1)).sent()).isEmpty();

    RunSimulator parent = pinChild(play(CHILD).start("{}"));
    var order =
        effects(control(freeze(parent), Verb.CANCEL), RunEffect.CancelChild.class)
            .findFirst()
            .orElseThrow()
            .unstarted();
    RunSimulator child = release(reserved("- nap: {wait: P1D}"));
    var cancel =
        new RunInput.Control(
            Verb.CANCEL,
            "parent",
            Optional.empty(),
            Optional.empty(),
            order,
            0,
            Optional.empty(),
            Optional.empty());
    assertThat(child.give(cancel).pass(Duration.ofSeconds(1)).sent()).isEmpty();
    assertThat(asked(child)).hasSize(1);
  }

  // A frozen copy

  @Test
  void aFrozenCopyRecordsThatTheNextWritesHaveHappened() {
    String tasks = calls("keyed", "asked", "asked");
    RunSimulator play = freeze(play(PAUSE + tasks).start("{}"));
    assertThat(play.facts(RunEvent.RunRestored.class)).isEmpty();
    assertThat(resolve(resolve(play, "succeeded"), "succeeded").refusal).isEmpty();
    assertThat(play.sent()).isEmpty();
    assertThat(keys(release(play))).containsExactly(originalKeys(play(PAUSE + tasks)).getLast());
  }

  @ParameterizedTest
  @ValueSource(strings = {"- nap: {wait: P1D}\n", "- r: {call: tool, with: {tool: look}}\n"})
  void aFrozenCopyRefusesToResolveAWriteThatIsNotNext(String before) {
    RunSimulator play = freeze(play(PAUSE + before + calls("asked")).start("{}"));
    int events = play.facts().size();
    assertThat(resolve(play, "succeeded").refusal.orElseThrow().toString())
        .contains("signalbox server resume");
    assertThat(play.facts()).hasSize(events);
  }
}
