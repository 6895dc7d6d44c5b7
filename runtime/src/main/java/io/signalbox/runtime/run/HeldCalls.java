package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.Limited;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.judge.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Holds unsent calls until a freeze ends or a limit has capacity. */
final class HeldCalls {
  private static final Duration USUAL = Duration.ofSeconds(10);

  private final Deciding turn;

  HeldCalls(Deciding turn) {
    this.turn = turn;
  }

  /** Holds a tool call if a freeze covers it, and keeps the approvals that it already has. */
  boolean frozen(Activation a, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    return frozen(
        a,
        CallKind.TOOL,
        tool.name(),
        arguments,
        Optional.of(tool),
        tool.onUnknownOutcome(),
        Optional.of(granted.stream().sorted().toList()),
        Optional.empty());
  }

  /** Holds the call if a freeze covers it. */
  boolean frozen(
      Activation a,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy,
      Optional<List<String>> granted,
      Optional<String> cleared) {
    Optional<Freeze> freeze = Freezing.of(turn.rules, kind, target, Freezing.agent(a));
    freeze.ifPresent(
        it ->
            turn.record(
                new Fact.CallHeld(
                    a.id(),
                    a.task(),
                    turn.run.id() + "-" + a.id(),
                    0,
                    kind,
                    target,
                    arguments,
                    unlikeKnown(tool),
                    policy,
                    it.rule(),
                    why(it),
                    Optional.empty(),
                    granted,
                    cleared)));
    return freeze.isPresent();
  }

  /**
   * Holds a call that reached a limit and should wait instead of failing. Returns whether it did.
   */
  boolean waits(Activation a, Work.Calling call, Outcome.Failed failed) {
    if (failed.limited().filter(Limited::waits).isEmpty()
        || turn.state().began().workflow().namespace().equals(Origin.DIRECT)) {
      return false;
    }
    Duration pause = failed.retryAfter().orElse(USUAL);
    hold(a, call, failed.limited().get().rule(), failed.detail(), pause);
    return true;
  }

  /** Holds a call with an unknown outcome until the service can be called again. */
  void later(Activation a, Work.Calling call, String why, Duration pause) {
    hold(a, call, Fact.CallHeld.DOUBT, why, pause);
  }

  private void hold(Activation a, Work.Calling call, String rule, String why, Duration pause) {
    turn.record(
        new Fact.CallHeld(
            a.id(),
            a.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            unlikeKnown(call.tool()),
            call.onUnknownOutcome(),
            rule,
            why,
            Optional.of(turn.now.plus(pause)),
            Optional.empty(),
            call.cleared()));
  }

  /** Moves a call from waiting for a time to waiting for the end of a freeze. */
  private void hold(Activation a, Work.Held call, Freeze freeze) {
    turn.record(
        new Fact.CallHeld(
            a.id(),
            a.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            unlikeKnown(call.tool()),
            call.onUnknownOutcome(),
            freeze.rule(),
            why(freeze),
            Optional.empty(),
            call.granted(),
            call.cleared()));
  }

  private static String why(Freeze freeze) {
    return freeze.scope() + " is frozen: " + freeze.reason();
  }

  /** Omits a definition that the run has already recorded. */
  private Optional<ToolDefinition> unlikeKnown(Optional<ToolDefinition> tool) {
    return tool.filter(t -> !t.equals(turn.state().tools().get(t.name())));
  }

  /** Holds the same call in a fork of the run, under the given key. */
  void again(Activation a, Work.Held call, String key) {
    turn.record(
        new Fact.CallHeld(
            a.id(),
            a.task(),
            key,
            0,
            call.kind(),
            call.target(),
            call.kind() == CallKind.AGENT
                ? Briefs.placed(turn.run, turn.state(), call.arguments())
                : call.arguments(),
            Optional.empty(),
            call.onUnknownOutcome(),
            call.rule(),
            call.why(),
            call.until(),
            call.granted(),
            call.cleared()));
  }

  /**
   * Checks the call again, because the rules may have changed while it was held. It may be refused
   * or need approval.
   */
  private boolean stillAllowed(Activation a, Work.Held call) {
    Set<String> granted = Set.copyOf(call.granted().orElse(List.of()));
    return switch (turn.judging.again(a, call.target(), call.arguments(), granted)) {
      case Verdict.Allowed _ -> true;
      case Verdict.Refused no when call.doubts() > 0 -> {
        turn.unknowns.ask(a, call.key(), UnknownOutcomes.MAY_HAVE + no.why());
        yield false;
      }
      case Verdict.Refused no -> {
        turn.asking.refused(a, no);
        yield false;
      }
      case Verdict.Held more when call.granted().isPresent() -> {
        turn.questions.hold(a, more, call.arguments(), granted);
        yield false;
      }
      case Verdict.Held _ -> true; // It was already dispatched once and reached a limit.
    };
  }

  /** Sends the call if nothing holds it any more and the current rules allow it. */
  void look(Activation a, Work.Held call) {
    boolean early = call.until().map(at -> at.isAfter(turn.now)).orElse(false);
    String agent = Freezing.agent(a);
    if (early) {
      return;
    }
    Optional<Freeze> freeze = Freezing.of(turn.rules, call.kind(), call.target(), agent);
    if (freeze.isPresent()) {
      if (call.until().isPresent()) {
        hold(a, call, freeze.get());
      }
      return;
    }
    if (call.kind() == CallKind.TOOL && !stillAllowed(a, call)) {
      return;
    }
    if (turn.unknowns.settles(a, call)) {
      return;
    }
    // A changed tool is called with its new definition, unless the old one may have taken effect.
    Optional<ToolDefinition> tool =
        call.doubts() > 0
            ? call.tool()
            : call.tool().map(it -> turn.rules.tools().getOrDefault(it.name(), it));
    turn.calls.send(a, CallFacts.sent(call).to(tool), "it is no longer held by " + call.rule());
  }
}
