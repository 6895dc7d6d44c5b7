package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.RestoreScenario.PAUSE;
import static io.signalbox.engine.run.interpreter.RestoreScenario.answer;
import static io.signalbox.engine.run.interpreter.RestoreScenario.approve;
import static io.signalbox.engine.run.interpreter.RestoreScenario.asked;
import static io.signalbox.engine.run.interpreter.RestoreScenario.calls;
import static io.signalbox.engine.run.interpreter.RestoreScenario.control;
import static io.signalbox.engine.run.interpreter.RestoreScenario.findNothing;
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
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored write settles itself only under a key that the original has used for it. */
class RestoredKeysTest {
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
    assertThat(play.facts(RunEvent.CallDispatched.class).getLast().idempotencyKey()).isEmpty();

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
}
