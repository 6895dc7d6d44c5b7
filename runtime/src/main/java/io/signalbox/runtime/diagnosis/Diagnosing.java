package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.view.Diagnosis;
import io.signalbox.protocol.view.Diagnosis.Alike;
import io.signalbox.protocol.view.Diagnosis.Cause;
import io.signalbox.protocol.view.Diagnosis.Difference;
import io.signalbox.protocol.view.Diagnosis.Kind;
import io.signalbox.protocol.view.Diagnosis.Link;
import io.signalbox.protocol.view.Diagnosis.State;
import io.signalbox.runtime.diagnosis.Waits.Wait;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Explains why a run failed or what it waits for. */
public final class Diagnosing {
  private Diagnosing() {}

  /**
   * Returns the diagnosis of a run.
   *
   * @param definition the deployed workflow definition; a missing node if it is unknown
   */
  public static Diagnosis of(Past past, JsonNode definition, Alike alike, Instant now) {

    if (past.faulted.isPresent()) {
      var error = past.faulted.get();
      List<Cause> causes = Blame.of(past, definition, error);
      List<Link> chain = chain(causes);
      chain.add(new Link(error.seq(), "", "the run failed: " + Words.told(error.fact())));
      return new Diagnosis(
          State.FAILED, causes, chain, List.of(), alike, Words.next(causes.getFirst().kind()));
    }
    if (past.status.ended()) {
      return well(past);
    }
    List<Wait> waits = Waits.of(past, now);
    if (waits.isEmpty()) {
      return well(past);
    }
    List<Cause> causes = waits.stream().map(Wait::cause).limit(10).toList();
    boolean stuck = waits.getFirst().stuck();
    return new Diagnosis(
        stuck ? State.STUCK : State.WAITING,
        causes,
        chain(causes),
        List.of(),
        Alike.NONE,
        causes.getFirst().kind() == Kind.CHILD_RUN && !stuck
            ? "No action is needed. The run continues once the child run has ended."
            : Words.next(causes.getFirst().kind()));
  }

  private static Diagnosis well(Past past) {
    String next =
        past.status == RunStatus.COMPLETED
            ? "No action is needed. The run completed."
            : past.stopped
                .filter(it -> it.fact() instanceof Fact.RunCancelled)
                .map(
                    it ->
                        "No action is needed: "
                            + ((Fact.RunCancelled) it.fact()).by()
                            + " cancelled it.")
                .orElse("No action is needed. The run is in progress.");
    return new Diagnosis(State.WELL, List.of(), List.of(), List.of(), Alike.NONE, next);
  }

  /** Orders the causes chronologically. */
  private static List<Link> chain(List<Cause> causes) {
    List<Link> chain = new ArrayList<>();
    causes.stream()
        .sorted(Comparator.comparingLong(Cause::seq))
        .forEach(it -> chain.add(new Link(it.seq(), it.task(), it.why())));
    return chain;
  }

  /**
   * Returns the differences from a successful run.
   *
   * @param good that run's event batches; at least the first, those that record a tool, and the
   *     last ones that name the task
   */
  public static List<Difference> differs(Past past, List<Turn> good, String task) {
    return Comparison.of(past, Landmarks.of(good, task), task);
  }
}
