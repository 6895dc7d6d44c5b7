package io.signalbox.runtime.run;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.runtime.run.Interpreter.Decision;
import io.signalbox.runtime.run.Work.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

// Longer than 300 lines because the policies for an unknown outcome call each other and are read
// together.
/** Handles calls that were sent but whose effect is unknown. */
final class UnknownOutcomes {
  /** Attempts that certainly had no effect may be made this many times more often. */
  private static final int PATIENCE = 10;

  /**
   * Prefixes the reason when a call waits or needs a person although its last attempt had no
   * effect.
   */
  static final String MAY_HAVE = "an earlier attempt may have taken effect; now: ";

  private static final Duration LONGEST = Duration.ofMinutes(5);

  private final Deciding turn;

  UnknownOutcomes(Deciding turn) {
    this.turn = turn;
  }

  /** Records an unknown outcome and applies the call's declared policy. */
  void unknown(Activation a, Work.Calling call, String why) {
    unknown(a, call, why, ErrorCode.OUTCOME_UNKNOWN, Duration.ZERO);
  }

  /**
   * Handles a missing or inconclusive response. If that happens repeatedly, the next attempt backs
   * off.
   */
  void lost(Activation a, Work.Calling call, String why, ErrorCode code) {
    boolean often = call.doubts() > 0 && keyMatters(call);
    unknown(a, call, why, code, often ? pause(call, Optional.empty()) : Duration.ZERO);
  }

  private void unknown(
      Activation a, Work.Calling call, String why, ErrorCode code, Duration pause) {
    // Attempts that found the service unavailable had no effect and do not count.
    int spent = keyMatters(call) ? call.doubts() + 1 : call.attempt();
    OnUnknownOutcome policy =
        spent < turn.bounds.attempts() ? call.onUnknownOutcome() : OnUnknownOutcome.ASK;
    turn.record(new Fact.CallUnknown(a.id(), a.task(), call.key(), policy, why, code.asField()));
    switch (policy) {
      case IDEMPOTENT -> {
        if (pause.isZero()) {
          again(a, call, "sending again under the same key is harmless");
        } else {
          turn.held.later(a, call, why, pause);
        }
      }
      case PROBE -> probe(a, call);
      case ASK -> {}
      case FAIL ->
          turn.calls.settle(
              a,
              call,
              new Outcome.Unknown("the outcome is unknown: " + why).withCode(code),
              "policy");
    }
  }

  /** Refers the call to a person, because a probe cannot determine its outcome. */
  void ask(Activation a, String key, String why) {
    ask(a, key, why, ErrorCode.OUTCOME_UNKNOWN);
  }

  /** Asks a person in the same way, and records a more specific code. */
  void ask(Activation a, String key, String why, ErrorCode code) {
    turn.record(
        new Fact.CallUnknown(a.id(), a.task(), key, OnUnknownOutcome.ASK, why, code.asField()));
  }

  /**
   * Handles a lease that expired before the call was sent. It had no effect, whatever its policy.
   */
  void late(Activation a, Work.Calling call) {
    if (call.attempt() < turn.bounds.attempts()) {
      turn.calls.send(
          a,
          call,
          "nothing was sent: its lease was over too soon",
          ErrorCode.LEASE_EXPIRED.asField());
    } else {
      String detail =
          "nothing was sent: the lease was over before each of "
              + call.attempt()
              + " attempts; the node is overloaded, or its clock is wrong";
      failed(
          a,
          call,
          new Outcome.Failed("timeout", 503, detail, Optional.empty())
              .withCode(ErrorCode.LEASE_EXPIRED),
          "policy");
    }
  }

  /**
   * Handles the failure of the latest attempt. If an earlier attempt may have taken effect and this
   * failure is inconclusive, the call has not failed, because a new call would have a new key that
   * the service could not deduplicate. It is sent again under its key once the service is
   * available.
   */
  void failed(Activation a, Work.Calling call, Outcome.Failed failed, String by) {
    if (!keyMatters(call) && call.doubts() > 0 && saysNothing(failed) && writes(call)) {
      turn.answers.heard(
          a, call, new Outcome.Unknown(MAY_HAVE + failed.detail(), Optional.of(failed), false));
      return;
    }
    if (!keyMatters(call) || !saysNothing(failed)) {
      turn.calls.settle(a, call, failed, by);
      return;
    }
    if (call.doubts() == 0) {
      if (proxysWord(failed)) {
        lost(a, call, failed.detail(), ErrorCode.OUTCOME_UNKNOWN);
      } else {
        turn.calls.settle(a, call, failed, by);
      }
      return;
    }
    later(a, call, failed);
  }

  /** Retries later, because this failure shows nothing about the earlier attempts. */
  void later(Activation a, Work.Calling call, Outcome.Failed failed) {
    String why = MAY_HAVE + failed.detail();
    boolean forbidden = failed.error().flatMap(WorkflowError::rule).isPresent();
    if (!forbidden && call.attempt() < turn.bounds.attempts() * PATIENCE) {
      turn.held.later(a, call, why, pause(call, failed.retryAfter()));
    } else {
      ask(a, call.key(), why);
    }
  }

  /** 502 and 504 come from a proxy. The service behind it may still have acted. */
  private static boolean proxysWord(Outcome.Failed failed) {
    return FailureKind.of(failed) == FailureKind.COMMUNICATION
        && (failed.status() == 502 || failed.status() == 504);
  }

  /**
   * Returns whether the failure leaves earlier attempts open, as that of a broken or unavailable
   * service does.
   */
  static boolean saysNothing(Outcome.Failed failed) {
    return FailureKind.of(failed).saysNothing(failed.status());
  }

  /**
   * Returns whether the service deduplicates the call by its key, so that another key could repeat
   * its effect.
   */
  static boolean keyMatters(Work.Calling call) {
    return call.onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT
        && call.kind() != CallKind.PROCESS
        && matters(call);
  }

  private static boolean writes(Work.Calling call) {
    return call.kind() == CallKind.HTTP ? !WebCalls.reads(call.arguments()) : matters(call);
  }

  /** Returns whether making the call twice has more effect than making it once. */
  static boolean matters(Work.Calling call) {
    return switch (call.kind()) {
      case TOOL -> call.tool().map(it -> it.risk() != Risk.READ).orElse(true);
      case HTTP -> !WebCalls.repeatable(call.arguments());
      case OPENAPI, PROCESS -> true;
      case A2A -> A2a.acts(call.arguments().path("method").asText());
      case AGENT, APPROVAL, WORKFLOW, MODEL, JOB -> false;
    };
  }

  /**
   * Returns a backoff that doubles up to one minute, plus up to 50% jitter derived from the call's
   * key. The service may request a longer one, up to a fixed maximum.
   */
  private static Duration pause(Work.Calling call, Optional<Duration> retryAfter) {
    long least = Math.min(60_000, 1_000L << Math.min(call.attempt(), 6));
    Duration own = Duration.ofMillis(least + Math.floorMod(call.key().hashCode(), least / 2));
    Duration asked = retryAfter.filter(it -> it.compareTo(own) > 0).orElse(own);
    return asked.compareTo(LONGEST) > 0 ? LONGEST : asked;
  }

  void again(Activation a, Work.Calling call, String why) {
    turn.calls.send(a, call, why);
  }

  /**
   * Handles a probe that found nothing. The result is only trusted once the last request can no
   * longer be in transit.
   */
  void absent(Activation a, Work.Calling call) {
    Duration left =
        call.kind() == CallKind.TOOL
            ? Duration.between(turn.now, call.sentUntil().orElse(turn.now))
            : Duration.ZERO;
    if (left.isPositive()) {
      turn.held.later(
          a, call, "the probe found nothing yet, but the request may still be in transit", left);
    } else {
      again(a, call, "the probe found no trace of it");
    }
  }

  /**
   * Applies the policy of a held call that may have taken effect. Returns false if the call may be
   * sent again.
   */
  boolean settles(Activation a, Work.Held held) {
    if (held.doubts() == 0) {
      return false;
    }
    switch (held.onUnknownOutcome()) {
      case PROBE -> probe(a, CallFacts.sent(held));
      case ASK -> ask(a, held.key(), held.why());
      case IDEMPOTENT, FAIL -> {
        return false;
      }
    }
    return true;
  }

  private void probe(Activation a, Work.Calling call) {
    long pause = Math.min(60, 5L << Math.min(call.attempt(), 6));
    Instant until = turn.now.plusSeconds(pause);
    turn.record(new Fact.CallProbed(a.id(), a.task(), call.key(), call.attempt() + 1, until));
  }

  Decision recovered(Set<String> underWay) {
    for (Activation a : List.copyOf(turn.state().live().values())) {
      if (a.work() instanceof Work.Calling call
          && !call.kind().durable()
          && !underWay.contains(call.key())) {
        doubt(a, call, "the gateway stopped while the call was in flight", ErrorCode.NODE_LOST);
      }
    }
    turn.readyAll();
    return turn.drive();
  }

  /** Handles a call whose lease expired or whose executor was lost. */
  void doubt(Activation a, Work.Calling call, String why, ErrorCode code) {
    switch (call.stage()) {
      case SENT -> unknown(a, call, why, code, Duration.ZERO);
      case PROBING -> unknown(a, call, "no answer to the probe: " + why, code, Duration.ZERO);
      case ASKING, TOLD -> {}
    }
  }

  Decision resolved(Stimulus.Resolved r) {
    SortedMap<String, Activation> asked = asked(r.task());
    Optional<String> only = asked.size() == 1 ? Optional.of(asked.firstKey()) : Optional.empty();
    Optional<Activation> found =
        r.call().or(() -> only).flatMap(key -> Optional.ofNullable(asked.get(key)));
    if (found.isEmpty()) {
      return Decision.no(
          new Refusal.Conflict(notAsked(r, asked.keySet())).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    Activation a = found.get();
    Work.Calling call = (Work.Calling) a.work();
    Optional<Outcome> outcome = outcome(r);
    if (outcome.isEmpty() && !r.outcome().equals("retry")) {
      return Decision.no(
          new Refusal.Invalid(
              "The outcome is not one of succeeded, failed, retry.",
              List.of(new Fault("/outcome", "must be succeeded, failed or retry"))));
    }
    turn.record(
        new Fact.CallResolved(a.id(), a.task(), call.key(), r.outcome(), r.by(), r.reason()));
    outcome.ifPresentOrElse(
        o -> turn.calls.settle(a, call, o, "person"),
        () -> again(a, call, "a person resolved it with a retry"));
    return turn.drive();
  }

  /** Returns a task's calls that wait for a person, by key. Parallel items share a task. */
  private SortedMap<String, Activation> asked(String task) {
    SortedMap<String, Activation> asked = new TreeMap<>();
    for (Activation a : turn.state().live().values()) {
      if (a.task().equals(task)
          && a.work() instanceof Work.Calling c
          && c.stage() == Stage.ASKING) {
        asked.put(c.key(), a);
      }
    }
    return asked;
  }

  private static String notAsked(Stimulus.Resolved r, Set<String> asked) {
    if (asked.isEmpty()) {
      return "No call of task " + r.task() + " has an unknown outcome.";
    }
    String what =
        r.call()
            .map(call -> "The outcome of call " + call + " is not in question")
            .orElse("Several calls of task " + r.task() + " have an unknown outcome");
    return what + "; name one in 'call': " + String.join(", ", asked) + ".";
  }

  private static Optional<Outcome> outcome(Stimulus.Resolved r) {
    return switch (r.outcome()) {
      case "succeeded" ->
          Optional.of(new Outcome.Succeeded(r.result().orElse(Json.object()), Usage.NONE));
      case "failed" ->
          Optional.of(
              new Outcome.Failed(
                  "runtime", 500, r.by() + " says it failed: " + r.reason(), Optional.empty()));
      default -> Optional.empty();
    };
  }
}
