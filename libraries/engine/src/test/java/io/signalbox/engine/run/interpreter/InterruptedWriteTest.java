package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InterruptedWriteTest {
  private static final String UNDO =
      "metadata: { signalbox: { compensate: [ { back: { call: tool, with: { tool: undo, arguments: { id: '${ .id }' } } } } ] } }";
  private static final String CALL = "call: tool, with: { tool: charge, arguments: {} }";
  private static final String ROOM = "- room: { set: { id: room }, " + UNDO + " }\n";
  private static final String CHARGE = "- charge: { " + CALL + ", " + UNDO + " }\n";
  private static final String TIMED =
      "{ charge: { " + CALL + ", timeout: { after: PT1S }, " + UNDO + " } }";
  private static final String STAY = "- stay: { wait: P1D }\n";
  private static final String CHARGED = "{\"id\":\"C1\"}";

  private static RunSimulator start(String tasks) {
    return start(tasks, OnUnknownOutcome.ASK);
  }

  private static RunSimulator start(String tasks, OnUnknownOutcome policy) {
    return RunSimulator.of(tasks)
        .tool("charge", policy)
        .tool("undo", OnUnknownOutcome.ASK)
        .start("{}");
  }

  private static RunSimulator control(RunSimulator play, Verb verb) {
    return play.give(new RunInput.Control(verb, "user:ada", Optional.empty(), Optional.empty()));
  }

  private static RunSimulator charge(RunSimulator play) {
    return play.succeed(play.sent().getFirst().key(), 1, CHARGED);
  }

  /** Answers every compensation, and returns what they have undone. */
  private static List<String> undoAll(RunSimulator play) {
    for (int i = 0; i < play.sent().size(); i++) {
      Perform call = play.sent().get(i);
      if (isUndo(call)) {
        play.succeed(call.key(), 1, "{}");
      }
    }
    return undone(play);
  }

  private static List<String> undone(RunSimulator play) {
    return play.sent().stream()
        .filter(InterruptedWriteTest::isUndo)
        .map(it -> it.arguments().path("id").asText())
        .toList();
  }

  private static boolean isUndo(Perform call) {
    return call.tool().orElseThrow().name().equals("undo");
  }

  private static void resolve(RunSimulator play, String outcome) {
    var result = Optional.of(RunSimulator.json(CHARGED));
    play.give(
        new RunInput.Resolved(
            "/do/1/charge", Optional.empty(), outcome, result, "seen", "user:ada"));
  }

  @Test
  void aCancelledRunWaitsForItsWriteAndUndoesItFirst() {
    RunSimulator play = control(start(ROOM + CHARGE + STAY), Verb.CANCEL).crash();
    assertThat(play.status()).isEqualTo(RunStatus.RUNNING);
    assertThat(play.view().compensation().orElseThrow().open()).isEqualTo(2);
    assertThat(undone(play)).isEmpty();
    byte[] stored = StoredSnapshots.write(RunSnapshot.of(play.state, "head", false));
    assertThat(StoredSnapshots.read(stored).toState()).isEqualTo(play.state);
    assertThat(undoAll(charge(play))).containsExactly("C1", "room");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(play.facts(RunEvent.WaitStarted.class)).isEmpty();
  }

  @Test
  void belowLevel13ARunEndsWithoutItsWriteAndStoresNothingNew() {
    RunSimulator play = control(start(ROOM + CHARGE).atLevel(12), Verb.CANCEL);
    assertThat(undoAll(play)).containsExactly("room");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(undone(charge(play))).containsExactly("room");
    assertThat(play.facts(RunEvent.CompensationDeferred.class)).isEmpty();
    assertThat(play.facts(RunEvent.CompensationRegistered.class)).isEmpty();
  }

  @Test
  void aLateWriteIsUndoneAfterTheTasksThatFollowedIt() {
    String seat = ROOM.replace("room", "seat");
    RunSimulator play =
        start(ROOM + "- pay: { try: [ " + TIMED + " ], catch: {} }\n" + seat + STAY);
    control(play.pass(Duration.ofSeconds(2)), Verb.CANCEL);
    assertThat(undoAll(charge(play))).containsExactly("seat", "C1", "room");
    assertThat(play.facts(RunEvent.TaskStarted.class))
        .extracting(RunEvent.TaskStarted::id)
        .doesNotHaveDuplicates();
  }

  @Test
  void aLateExportDoesNotReplaceThatOfALaterTask() {
    String exported = "export: { as: '${ . }' }, " + UNDO.replace(".id", "$context.id");
    String seat = ROOM.replace("room", "seat");
    String tasks = "- pay: { try: [ " + TIMED + " ], catch: {} }\n" + seat + STAY;
    RunSimulator play = start(tasks.replace(UNDO, exported));
    control(play.pass(Duration.ofSeconds(2)), Verb.CANCEL);
    assertThat(undoAll(charge(play))).containsExactly("seat", "C1");
  }

  @Test
  void aWriteThatFailsCleanlyIsNotUndone() {
    RunSimulator play = control(start(ROOM + CHARGE), Verb.CANCEL);
    play.fail(play.lastSent().key(), 1, "communication", 422);
    assertThat(undoAll(play)).containsExactly("room");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void aWriteWithoutACompensationDoesNotDelayTheEnd() {
    RunSimulator play = control(start(ROOM + "- charge: { " + CALL + " }"), Verb.CANCEL);
    assertThat(undoAll(play)).containsExactly("room");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void aWriteThatWaitsForItsApprovalIsNotUndone() {
    RunSimulator play =
        RunSimulator.of(CHARGE).tool("charge", OnUnknownOutcome.ASK, "user:bob").start("{}");
    assertThat(control(play, Verb.CANCEL).status()).isEqualTo(RunStatus.CANCELLED);
    assertThat(play.sent()).isEmpty();
  }

  @Test
  void aTimeoutUndoesTheLateWrite() {
    RunSimulator play = start("- " + TIMED).pass(Duration.ofSeconds(2));
    assertThat(play.status()).isEqualTo(RunStatus.RUNNING);
    assertThat(undoAll(charge(play))).containsExactly("C1");
    assertThat(play.view().error().orElseThrow().status()).isEqualTo(408);
  }

  @Test
  void aTimeoutThatOvertakesTheCompletionUndoesTheWrite() {
    RunSimulator play = start("- " + TIMED);
    play.yields = true;
    play.turnsPerInput = 1;
    charge(play).yields = false;
    assertThat(undoAll(play.pass(Duration.ofSeconds(2)))).containsExactly("C1");
  }

  @Test
  void aRunThatWaitsForItsWriteIsNotStoppedForItsMemory() {
    RunSimulator play = control(start(CHARGE), Verb.CANCEL);
    play.give(new RunInput.MemoryExceeded(2, RunInput.MemoryExceeded.Bound.NODE, 1));
    assertThat(undoAll(charge(play))).containsExactly("C1");
  }

  @Test
  void aFailingBranchUndoesTheWriteOfAnother() {
    RunSimulator play =
        start(
            """
            - both:
                fork:
                  branches:
                    %s        - other: { do: [ { soon: { wait: PT1S } }, { boom: { raise: { error: { type: 'https://e', status: 409, title: full } } } } ] }
            """
                .formatted(CHARGE));
    assertThat(undoAll(charge(play.pass(Duration.ofSeconds(2))))).containsExactly("C1");
    assertThat(play.view().error().orElseThrow().status()).isEqualTo(409);
  }

  @ParameterizedTest
  @EnumSource(names = {"ASK", "FAIL", "IDEMPOTENT"})
  void aPersonResolvesAWriteWithoutAnAnswerWhileTheOthersAreUndone(OnUnknownOutcome policy) {
    RunSimulator play =
        control(start(ROOM + CHARGE, policy), Verb.CANCEL).pass(Duration.ofMinutes(5));
    assertThat(undoAll(play)).containsExactly("room");
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("outcome");
    resolve(play, "succeeded");
    assertThat(undoAll(play)).containsExactly("room", "C1");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void aWriteThatIsResolvedAsFailedIsNotUndone() {
    RunSimulator play = start(ROOM + CHARGE).pass(Duration.ofMinutes(5));
    undoAll(control(play, Verb.CANCEL));
    resolve(play, "failed");
    assertThat(undone(play)).containsExactly("room");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void aProbeDecidesWhetherTheWriteIsUndone() {
    for (boolean isFound : List.of(true, false)) {
      RunSimulator play = control(start(CHARGE, OnUnknownOutcome.PROBE), Verb.CANCEL);
      Perform probe = play.pass(Duration.ofMinutes(5)).lastSent();
      if (isFound) {
        play.succeed(probe.key(), probe.attempt(), CHARGED);
      } else {
        play.give(new RunInput.Performed(probe.key(), probe.attempt(), new Outcome.Absent()));
      }
      assertThat(undoAll(play)).isEqualTo(isFound ? List.of("C1") : List.of());
      assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    }
  }

  @Test
  void aWriteThatWasAnsweredDuringASuspensionIsUndone() {
    RunSimulator play = control(charge(control(start(CHARGE), Verb.SUSPEND)), Verb.CANCEL);
    assertThat(undoAll(play)).containsExactly("C1");
    assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void theCompensationOfALateWriteGetsItsOutputItsExportAndItsItem() {
    RunSimulator play =
        start(
            """
            - each:
                for: { in: '["a"]' }
                do:
                  - charge:
                      call: tool
                      with: { tool: charge, arguments: {} }
                      output: { as: '${ {receipt: (.id + $item)} }' }
                      export: { as: '${ {noted: .receipt} }' }
                      metadata: { signalbox: { compensate: [ { back: { call: tool, with: { tool: undo, arguments: { id: '${ .receipt + $context.noted + $item }' } } } } ] } }
            """);
    assertThat(undoAll(charge(control(play, Verb.CANCEL)))).containsExactly("C1aC1aa");
  }

  @Test
  void aTryIsUndoneOnlyIfTheWriteWasItsLastTask() {
    String trying = "- pay: { try: [ { charge: { " + CALL + " } }%s ], catch: {}, " + UNDO + " }";
    RunSimulator last = control(start(trying.formatted("")), Verb.CANCEL);
    assertThat(undoAll(charge(last))).containsExactly("C1");
    RunSimulator first =
        control(start(trying.formatted(", { more: { wait: PT1S } }")), Verb.CANCEL);
    assertThat(first.status()).isEqualTo(RunStatus.CANCELLED);
  }

  @Test
  void aTryThatCompletesWithoutItsWriteIsUndoneOnce() {
    String charge = "{ charge: { " + CALL + ", timeout: { after: PT1S } } }";
    RunSimulator play =
        start("- pay: { try: [ " + charge + " ], catch: {}, " + UNDO + " }\n" + STAY);
    assertThat(undoAll(control(charge(play.pass(Duration.ofSeconds(2))), Verb.CANCEL))).hasSize(1);
  }

  @Test
  void aHandlerThatCompensatesWaitsForTheWriteOfItsTry() {
    RunSimulator play =
        start(
            ROOM
                + "- pay: { try: [ "
                + TIMED
                + " ], catch: { do: [ { undo: { call: compensate } } ] } }");
    assertThat(undoAll(charge(play.pass(Duration.ofSeconds(2))))).containsExactly("C1");
    assertThat(play.output().path("completed").asInt()).isEqualTo(1);
  }

  @Test
  void aRunThatCompletesUndoesNothing() {
    RunSimulator play =
        start("- pay: { try: [ " + TIMED + " ], catch: {} }").pass(Duration.ofSeconds(2));
    assertThat(undone(charge(play))).isEmpty();
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void aWriteThatARetryTakesOverIsUndoneOnce() {
    for (boolean isAnsweredFirst : List.of(true, false)) {
      RunSimulator play =
          start("- pay: { try: [ " + TIMED + " ], catch: { retry: { delay: PT2S } } }\n" + STAY);
      play.pass(Duration.ofSeconds(2));
      if (isAnsweredFirst) {
        charge(play).pass(Duration.ofSeconds(3));
      } else {
        charge(play.pass(Duration.ofSeconds(3)));
      }
      assertThat(undoAll(control(play, Verb.CANCEL))).containsExactly("C1");
      assertThat(play.status()).isEqualTo(RunStatus.CANCELLED);
    }
  }

  @Test
  void aWriteThatStandsInForARejectedRepeatIsUndoneOnce() {
    String changing =
        TIMED.replace("arguments: {} }, timeout", "arguments: { n: '${ $context.n }' } }, timeout");
    String count = "{ count: { set: { a: 1 }, export: { as: '${ {n: ($context.n + 1)} }' } } }";
    RunSimulator play =
        start(
            "- pay: { try: [ %s, %s ], catch: { retry: { delay: PT2S } } }\n"
                    .formatted(count, changing)
                + STAY);
    charge(play.pass(Duration.ofSeconds(2))).pass(Duration.ofSeconds(3));
    play.decide(
        play.view().waitingFor().getFirst().id().orElseThrow(), "reject", "user:bob", "admin");
    assertThat(undoAll(control(play, Verb.CANCEL))).containsExactly("C1");
  }
}
