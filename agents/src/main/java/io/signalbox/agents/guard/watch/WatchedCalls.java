package io.signalbox.agents.guard.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.guard.Finding;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.guard.Guarded.Verdict;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand.Performed;
import io.signalbox.protocol.tool.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Applies guardrails around a call: to the arguments before they are sent, and to the result before
 * it is returned.
 */
public final class WatchedCalls {
  private final Watch watch;

  public WatchedCalls(Watch watch) {
    this.watch = watch;
  }

  /** Executes the call if its arguments pass, and returns the outcome after inspecting it. */
  public Performed carryOut(Perform order, Function<Perform, Outcome> hand) {
    if (order.guards().isEmpty()) {
      return new Performed(order.key(), order.attempt(), hand.apply(order));
    }
    Guards guards = order.guards().get();
    if (order.mode() == Perform.Mode.PROBE) {
      return told(order, guards, hand.apply(order), Optional.empty());
    }
    var seen = watch.look(order.run(), Stage.ARGUMENTS, guards, order.arguments());
    if (!seen.passed()) {
      return new Performed(
          order.key(),
          order.attempt(),
          Withheld.because(seen.guarded(), seen.why()),
          seen.guarded());
    }
    JsonNode arguments = watch.reveal(order.run(), guards, seen.content());
    Outcome outcome = hand.apply(arguments == order.arguments() ? order : order.with(arguments));
    return told(order, guards, outcome, seen.guarded());
  }

  private Performed told(Perform order, Guards guards, Outcome outcome, Optional<Guarded> before) {
    Outcome told = outcome.inWords(words -> watch.words(order.run(), guards, words));
    return told instanceof Outcome.Succeeded done
        ? told(order, guards, done, before)
        : performed(order, told, before);
  }

  private Performed told(
      Perform order, Guards guards, Outcome.Succeeded done, Optional<Guarded> before) {
    var seen = watch.look(order.run(), Stage.RESULT, guards, done.result());
    Optional<Guarded> both = both(before, seen.guarded());
    boolean blocked = seen.guarded().map(it -> it.verdict() == Verdict.BLOCKED).orElse(false);
    if (!blocked) {
      return performed(
          order, new Outcome.Succeeded(seen.content(), done.usage(), done.note()), both);
    }
    // A call that had a side effect is never reported as failed, because it would be retried.
    boolean read = order.tool().map(it -> it.risk() == Risk.READ).orElse(false);
    return performed(
        order,
        read
            ? Withheld.because(seen.guarded(), seen.why())
            : new Outcome.Succeeded(Json.object().put("withheld", seen.why()), done.usage()),
        both);
  }

  private static Performed performed(Perform order, Outcome outcome, Optional<Guarded> guarded) {
    return new Performed(order.key(), order.attempt(), outcome, guarded);
  }

  /**
   * Merges the findings for the arguments and for the result, and keeps the verdict for the result.
   */
  public static Optional<Guarded> both(Optional<Guarded> before, Optional<Guarded> after) {
    if (before.isEmpty() || after.isEmpty()) {
      return after.isPresent() ? after : before;
    }
    List<Finding> findings = new ArrayList<>(before.get().findings());
    findings.addAll(after.get().findings());
    findings.sort((a, b) -> b.action().compareTo(a.action()));
    var approvers = new TreeSet<>(after.get().approvers());
    return Optional.of(
        new Guarded(
            after.get().verdict(),
            findings,
            List.copyOf(approvers),
            before.get().micros() + after.get().micros()));
  }
}
