package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.RestoreScenario.CHILD;
import static io.signalbox.engine.run.interpreter.RestoreScenario.PAUSE;
import static io.signalbox.engine.run.interpreter.RestoreScenario.answer;
import static io.signalbox.engine.run.interpreter.RestoreScenario.asked;
import static io.signalbox.engine.run.interpreter.RestoreScenario.calls;
import static io.signalbox.engine.run.interpreter.RestoreScenario.control;
import static io.signalbox.engine.run.interpreter.RestoreScenario.effects;
import static io.signalbox.engine.run.interpreter.RestoreScenario.freeze;
import static io.signalbox.engine.run.interpreter.RestoreScenario.keys;
import static io.signalbox.engine.run.interpreter.RestoreScenario.lastUnknown;
import static io.signalbox.engine.run.interpreter.RestoreScenario.originalKeys;
import static io.signalbox.engine.run.interpreter.RestoreScenario.play;
import static io.signalbox.engine.run.interpreter.RestoreScenario.release;
import static io.signalbox.engine.run.interpreter.RestoreScenario.reserved;
import static io.signalbox.engine.run.interpreter.RestoreScenario.resolve;
import static io.signalbox.engine.run.interpreter.RestoreScenario.restored;
import static io.signalbox.engine.run.interpreter.RestoreScenario.resume;
import static io.signalbox.engine.run.interpreter.RestoreScenario.startNew;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored run repeats no write, and undoes none, unless a person has decided so. */
class RestoreRulesTest {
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
