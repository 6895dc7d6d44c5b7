package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.RunInterpreter.Decision;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Records the observed transitions: each event with the task state before and after it, and each
 * input with its phase and result.
 */
final class TransitionCoverage {
  /** What every run of this JVM's tests has visited. */
  static final TransitionCoverage EVER = new TransitionCoverage();

  private final Set<String> facts = new ConcurrentSkipListSet<>();
  private final Set<String> decisions = new ConcurrentSkipListSet<>();

  void happened(RunEvent fact, RunState before, RunState after) {
    long id = about(fact);
    String kind = fact.getClass().getSimpleName();
    facts.add(
        id == 0
            ? "%s: %s -> %s".formatted(kind, phase(before), phase(after))
            : "%s: %s -> %s".formatted(kind, work(before, id), work(after, id)));
  }

  void decided(RunInput stimulus, RunState before, Decision decision) {
    String result =
        decision
            .refusal()
            .map(Refusal::getClass)
            .map(Class::getSimpleName)
            .orElse(
                decision.unfinished()
                    ? "more to do"
                    : decision.events().isEmpty() ? "nothing" : "facts");
    decisions.add("%s: %s -> %s".formatted(name(stimulus), phase(before), result));
  }

  Set<String> facts() {
    return new TreeSet<>(facts);
  }

  Set<String> decisions() {
    return new TreeSet<>(decisions);
  }

  private static String name(RunInput stimulus) {
    String kind = stimulus.getClass().getSimpleName();
    return switch (stimulus) {
      case RunInput.Control c -> kind + " " + c.verb();
      case RunInput.Performed p -> kind + " " + p.outcome().getClass().getSimpleName();
      case RunInput.Resolved r -> kind + " " + r.outcome();
      case RunInput.Decided d -> kind + " " + d.decision();
      default -> kind;
    };
  }

  private static String phase(RunState state) {
    return state.phase().getClass().getSimpleName();
  }

  /** The number of the activation; 0 where the fact is about the run. */
  private static long about(RunEvent fact) {
    Number id = component(fact, "id");
    Number parent = component(fact, "parent");
    return fact instanceof RunEvent.TaskSkipped ? parent.longValue() : id.longValue();
  }

  private static Number component(RunEvent fact, String name) {
    for (RecordComponent component : fact.getClass().getRecordComponents()) {
      if (component.getName().equals(name)) {
        try {
          Object value = component.getAccessor().invoke(fact);
          return value instanceof Number number ? number : 0;
        } catch (ReflectiveOperationException e) {
          throw new LinkageError(String.valueOf(e.getMessage()), e);
        }
      }
    }
    return 0;
  }

  private static String work(RunState state, long id) {
    TaskExecution a = state.live().get(id);
    if (a == null) {
      return "none";
    }
    String kind = a.work().getClass().getSimpleName();
    String asked = a.asked().isPresent() ? "asked " : "";
    return asked
        + switch (a.work()) {
          case TaskState.Calling w when w.kind() == CallKind.AGENT -> kind + " agent";
          // A job's own call sends nothing. The calls that its agent makes are tasks below it.
          case TaskState.Calling w when w.kind() == CallKind.JOB -> kind + " job";
          case TaskState.Calling w -> kind + " " + w.stage();
          case TaskState.Trying w when w.backoff().isPresent() -> kind + " pausing";
          case TaskState.Trying w -> kind + (w.handling().isPresent() ? " handling" : " body");
          case TaskState.Approving w -> kind + " " + w.approval().status();
          case TaskState.Returned w -> kind + " " + w.outcome().getClass().getSimpleName();
          default -> kind;
        };
  }
}
