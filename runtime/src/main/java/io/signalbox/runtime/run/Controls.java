package io.signalbox.runtime.run;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.runtime.run.Interpreter.Decision;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Handles the commands that suspend, resume, cancel, retry, delete and erase a run. */
final class Controls {
  private Controls() {}

  static Decision decide(Deciding turn, Stimulus.Control c) {
    boolean running = turn.state().phase() instanceof Phase.Running;
    boolean suspended = turn.state().phase() instanceof Phase.Suspended;
    boolean frozen = turn.state().phase() instanceof Phase.Frozen;
    boolean allowed =
        switch (c.verb()) {
          case SUSPEND -> running || frozen;
          case RESUME -> suspended;
          case CANCEL -> running || suspended || frozen;
          case RETRY -> turn.state().phase() instanceof Phase.Faulted;
          case DELETE -> over(turn.state());
          case ERASE -> over(turn.state()) && !(turn.state().phase() instanceof Phase.Erased);
        };
    if (!allowed) {
      return Decision.no(
          new Refusal.Conflict(
                  "A run that is "
                      + Summaries.status(turn.state()).text()
                      + " cannot be asked to "
                      + c.verb().name().toLowerCase(Locale.ROOT)
                      + ".")
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    if (c.verb() == Verb.RETRY && c.task().isPresent() && !open(turn.state(), c.task().get())) {
      return Decision.no(
          new Refusal.Conflict("Task " + c.task().get() + " is not where the run failed.")
              .withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    Optional<String> undone = undone(turn.state(), c.verb());
    if (undone.isPresent()) {
      return Decision.no(new Refusal.Conflict(undone.get()).withCode(ErrorCode.RUN_STATE_CONFLICT));
    }
    switch (c.verb()) {
      case SUSPEND -> turn.record(new Fact.RunSuspended(c.by(), c.reason()));
      case RESUME -> turn.record(new Fact.RunResumed(c.by(), turn.state().phase().still()));
      case CANCEL -> cancel(turn, c);
      case RETRY ->
          turn.record(new Fact.RunRetried(c.by(), c.task(), Optional.of(Deadlines.anew(turn))));
      case DELETE ->
          turn.record(new Fact.RunDeleted(c.by(), c.reason(), Summaries.status(turn.state())));
      case ERASE -> turn.record(new Fact.RunErased(c.by(), c.reason().orElse("")));
    }
    turn.readyAll();
    return turn.drive();
  }

  /** Returns whether the run has ended and has no child runs left to cancel. */
  private static boolean over(RunState state) {
    return Summaries.status(state).ended()
        && state.census().children() == 0
        && !(state.phase() instanceof Phase.Deleted);
  }

  /** Returns whether the task had started but not finished when the run faulted. */
  private static boolean open(RunState state, String task) {
    return state.live().values().stream()
        .flatMap(a -> a.work().list().stream())
        .anyMatch(c -> !c.settled() && c.current().equals(Optional.of(task)));
  }

  /** Returns the reason that a compensating or compensated run refuses the command, if it does. */
  private static Optional<String> undone(RunState state, Verb verb) {
    if (state.saga().cause().isEmpty()) {
      return Optional.empty();
    }
    return switch (verb) {
      case SUSPEND, RESUME, DELETE, ERASE -> Optional.empty();
      case CANCEL -> Optional.of("The run is already compensating and will end afterwards.");
      case RETRY ->
          Optional.of(
              "The run has compensated its tasks. Start a new run, or fork this one from an earlier"
                  + " point.");
    };
  }

  private static void cancel(Deciding turn, Stimulus.Control c) {
    if (turn.compensations.wanted()) {
      turn.compensations.cancel(c.by(), c.reason());
      return;
    }
    turn.state().live().values().stream()
        .sorted(Comparator.comparingLong(Activation::id).reversed())
        .filter(a -> a.id() != RunState.ROOT && !(a.work() instanceof Work.Leaving))
        .forEach(a -> turn.cancel(a, "the run was cancelled"));
    turn.record(new Fact.RunCancelled(c.by(), c.reason()));
  }
}
