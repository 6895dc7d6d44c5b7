package io.signalbox.runtime.diagnosis;

import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.view.Diagnosis.Cause;
import io.signalbox.protocol.view.Diagnosis.Kind;
import io.signalbox.runtime.diagnosis.Doing.Noted;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds what an active run waits for, and since when. */
final class Waits {
  /**
   * A response that is this late will not arrive, because the gateway should have noticed by now.
   */
  private static final Duration OVERDUE = Duration.ofMinutes(5);

  private Waits() {}

  /**
   * One thing that the run waits for.
   *
   * @param stuck whether a person has to intervene
   */
  record Wait(Cause cause, boolean stuck) {}

  /** Returns the waits, first those that need a person, and then the oldest. */
  static List<Wait> of(Past past, Instant now) {
    List<Wait> waits = new ArrayList<>();
    past.stopped.ifPresent(it -> waits.add(stopped(it)));
    for (Doing it : past.doings()) {
      if (it.isOpen() && it.below.stream().noneMatch(Doing::isOpen)) {
        wait(it, now).ifPresent(waits::add);
      }
    }
    waits.sort(
        Comparator.comparing((Wait it) -> !it.stuck()).thenComparingLong(it -> it.cause().seq()));
    return waits;
  }

  private static Wait stopped(Noted<Fact> by) {
    return switch (by.fact()) {
      case Fact.RunFrozen it ->
          stuck("", by.seq(), Kind.FROZEN, it.scope() + " is frozen: " + it.reason(), by.at());
      case Fact.RunSuspended it ->
          stuck(
              "",
              by.seq(),
              Kind.SUSPENDED,
              it.by() + " suspended it" + it.reason().map(why -> ": " + why).orElse(""),
              by.at());
      default -> stuck("", by.seq(), Kind.OTHER, "the run was stopped", by.at());
    };
  }

  private static Optional<Wait> wait(Doing it, Instant now) {
    long sent = it.call.map(Noted::seq).orElse(0L);
    if (!it.doubts.isEmpty()
        && it.doubts.getLast().seq() > sent
        && it.doubts.getLast().fact().policy() == OnUnknownOutcome.ASK
        && it.settled.isEmpty()) {
      var doubt = it.doubts.getLast();
      String why = "it is unknown whether " + it.name() + " took effect: " + doubt.fact().why();
      return Optional.of(stuck(it.task, doubt.seq(), Kinds.doubted(it), why, doubt.at()));
    }
    if (it.held.isPresent()) {
      return it.held.map(held -> held(it, held));
    }
    if (it.question.isPresent() && it.decided.isEmpty() && it.expired.isEmpty()) {
      return it.question.map(question -> asked(it, question));
    }
    if (it.retry.isPresent()) {
      return it.retry.map(
          retry ->
              waiting(
                  it.task,
                  retry.seq(),
                  Kinds.of(it, retry.fact().error()),
                  "it is tried again at "
                      + retry.fact().at()
                      + " after: "
                      + Words.told(retry.fact().error()),
                  retry.at()));
    }
    if (it.waits.isPresent()) {
      return it.waits.map(what -> plain(it, what));
    }
    return it.call
        .filter(
            call ->
                !call.fact().kind().durable()
                    && it.settled.isEmpty()
                    && call.fact().leaseUntil().plus(OVERDUE).isBefore(now))
        .map(
            call ->
                stuck(
                    it.task,
                    call.seq(),
                    Kind.LOST_NODE,
                    "the call to " + it.name() + " never reported an outcome",
                    call.at()));
  }

  private static Wait held(Doing it, Noted<Fact.CallHeld> held) {
    String rule = held.fact().rule();
    return switch (Fact.CallHeld.kind(rule, held.fact().until())) {
      case "freeze" -> stuck(it.task, held.seq(), Kind.FROZEN, held.fact().why(), held.at());
      case "quota" -> waiting(it.task, held.seq(), Kind.BUDGET, held.fact().why(), held.at());
      default -> waiting(it.task, held.seq(), Kinds.doubted(it), held.fact().why(), held.at());
    };
  }

  private static Wait asked(Doing it, Noted<Fact.ApprovalRequested> question) {
    String why =
        "“%s” waits for %s%s"
            .formatted(
                Words.title(it),
                String.join(" or ", question.fact().approvers()),
                question.fact().expires().map(at -> " until " + second(at)).orElse(""));
    return waiting(it.task, question.seq(), Kind.APPROVAL, why, question.at());
  }

  private static Wait plain(Doing it, Noted<Fact> what) {
    return switch (what.fact()) {
      case Fact.WaitStarted wait ->
          waiting(
              it.task, what.seq(), Kind.TIMER, "it waits until " + second(wait.until()), what.at());
      case Fact.ChildPinned child ->
          waiting(
              it.task, what.seq(), Kind.CHILD_RUN, "it waits for run " + child.run(), what.at());
      default -> waiting(it.task, what.seq(), Kind.EVENT, "it waits for an event", what.at());
    };
  }

  private static Instant second(Instant at) {
    return at.truncatedTo(ChronoUnit.SECONDS);
  }

  private static Wait stuck(String task, long seq, Kind kind, String why, Instant since) {
    return new Wait(
        new Cause(task, seq, kind, Words.cut(why) + " (since " + second(since) + ")"), true);
  }

  private static Wait waiting(String task, long seq, Kind kind, String why, Instant since) {
    return new Wait(
        new Cause(task, seq, kind, Words.cut(why) + " (since " + second(since) + ")"), false);
  }
}
