package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The steps of a run that is backed up, restored, resumed and released. */
final class RestoreScenario {
  static final String PAUSE = "- pause: {wait: PT1M}\n";
  static final String RESERVE =
      """
      - reserve:
          call: tool
          with: {tool: keyed}
          metadata: {signalbox: {compensate: [{undo: {call: tool, with: {tool: keyed}}}]}}
      """;
  static final String CHILD =
      "- sub: {run: {workflow: {namespace: ns, name: child, version: latest}}}\n";

  private RestoreScenario() {}

  /** Returns one task for each of these tools. */
  static String calls(String... tools) {
    var tasks = new StringBuilder();
    for (int i = 0; i < tools.length; i++) {
      tasks.append("- t%d: {call: tool, with: {tool: %s}}\n".formatted(i, tools[i]));
    }
    return tasks.toString();
  }

  static RunSimulator play(String tasks) {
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
  static RunSimulator restored(String tasks) {
    return resume(freeze(play(PAUSE + tasks).start("{}")));
  }

  static RunSimulator reserved(String tasks) {
    return freeze(answer(play(RESERVE + tasks).start("{}")));
  }

  static RunSimulator freeze(RunSimulator play) {
    play.now = play.now.plus(Duration.ofHours(1));
    var copy = new Freeze(CopyFreeze.FREEZE_ID, Freeze.EVERYTHING, "", "copy", "system", play.now);
    play.limits = new TenantLimits(List.of(), List.of(copy), Optional.of(play.now), false);
    play.effects.clear();
    return play.crash().pass(Duration.ZERO);
  }

  static RunSimulator resume(RunSimulator play) {
    return resume(play, true);
  }

  static RunSimulator resume(RunSimulator play, boolean trustsKeys) {
    play.limits = new TenantLimits(List.of(), List.of(), play.rules().restoredAt(), trustsKeys);
    return play.pass(Duration.ofSeconds(1));
  }

  static RunSimulator release(RunSimulator play) {
    play.limits = TenantLimits.NONE;
    return play.crash().pass(Duration.ofSeconds(1));
  }

  static RunSimulator answer(RunSimulator play) {
    return play.succeed(play.lastSent().key(), play.lastSent().attempt(), "{}");
  }

  static RunSimulator findNothing(RunSimulator play) {
    Perform probe = play.lastSent();
    assertThat(probe.mode()).isEqualTo(Perform.Mode.PROBE);
    return play.give(new RunInput.Performed(probe.key(), probe.attempt(), new Outcome.Absent()));
  }

  static RunSimulator resolve(RunSimulator play, String outcome) {
    Optional<String> call = asked(play).stream().findFirst();
    return play.give(
        new RunInput.Resolved("/do", call, outcome, Optional.empty(), "seen", "user:op"));
  }

  static RunSimulator control(RunSimulator play, Verb verb) {
    return play.give(new RunInput.Control(verb, "user:op", Optional.empty(), Optional.empty()));
  }

  static RunSimulator approve(RunSimulator play) {
    String approval = play.view().awaited("approval").findFirst().orElseThrow();
    return play.decide(approval, "approve", "user:olga", "officer");
  }

  static List<String> asked(RunSimulator play) {
    return play.view().awaited("outcome").toList();
  }

  static List<String> keys(RunSimulator play) {
    return play.sent().stream().map(Perform::idempotencyKey).toList();
  }

  /** Returns the keys that the run sends if nothing is restored. */
  static List<String> originalKeys(RunSimulator play) {
    if (play.start("{}").sent().isEmpty()) {
      play.pass(Duration.ofMinutes(1));
    }
    while (!play.status().ended()) {
      var _ = play.view().awaited("approval").findAny().isPresent() ? approve(play) : answer(play);
    }
    return keys(play);
  }

  static RunEvent.CallUnknown lastUnknown(RunSimulator play) {
    return play.facts(RunEvent.CallUnknown.class).getLast();
  }

  static <T> Stream<T> effects(RunSimulator play, Class<T> type) {
    return play.effects.stream().filter(type::isInstance).map(type::cast);
  }

  static RunSimulator startNew(String tasks, Optional<RestoreDoubt> doubt, boolean isCopy) {
    RunSimulator play = play(tasks);
    Optional<Instant> foundAt = Optional.of(play.now.minusSeconds(1)).filter(_ -> isCopy);
    play.limits = new TenantLimits(List.of(), List.of(), foundAt, true);
    var definition = play.definition();
    var order =
        new StartRun(
            definition.ref(), definition.digest(), RunSimulator.json("{}"), Map.of(), "u", false);
    return play.give(new RunInput.Start(order.inheriting(doubt), RunSimulator.TAG));
  }
}
