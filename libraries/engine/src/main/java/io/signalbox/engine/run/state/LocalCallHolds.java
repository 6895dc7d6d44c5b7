package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;

/**
 * Finds the local tool calls that wait for a person. Each is a task execution below its model call,
 * whose result is withheld until none is left. All methods are pure.
 */
public final class LocalCallHolds {

  /**
   * Begins the call id of such an execution. Earlier versions read {@code >} as the mark of a
   * one-way message, so they send its result to no session.
   */
  private static final String PREFIX = "local>";

  /** The field of a model call's result that stores its local calls, each with its votes. */
  public static final String CHECKS_FIELD = "localChecks";

  private LocalCallHolds() {}

  /** Returns the call id for the local call at this position of its reply. */
  public static String callId(int index) {
    return PREFIX + index;
  }

  /** Returns the position of a held call in its reply. */
  public static int index(TaskExecution hold) {
    return Integer.parseInt(hold.asked().orElseThrow().callId().substring(PREFIX.length()));
  }

  /** Returns whether the execution is a local call. */
  public static boolean isHold(TaskExecution execution) {
    return execution
        .asked()
        .filter(it -> it.session().equals(JobEventApplier.NO_SESSION))
        .filter(it -> it.callId().startsWith(PREFIX))
        .isPresent();
  }

  /** Returns the calls that withhold the result of this model call, in order. */
  public static List<TaskExecution> below(RunState state, TaskExecution modelCall) {
    return modelCall.children().isEmpty()
        ? List.of()
        : modelCall.children().stream()
            .map(state::get)
            .filter(it -> isHold(it) && it.work() instanceof TaskState.Approving)
            .toList();
  }

  /** Returns the edits that the reply has stored with an earlier approval of this call. */
  static Optional<CallEdits> storedEdits(RunState state, TaskExecution hold) {
    return state.get(hold.parent()).work() instanceof TaskState.Returned(Outcome.Succeeded ok)
        ? Optional.of(ok.result().path(CHECKS_FIELD).at("/calls/" + index(hold) + "/votes/edits"))
            .filter(JsonNode::isObject)
            .map(it -> Json.fromTree(it, CallEdits.class))
        : Optional.empty();
  }

  /** Returns whether the run is one of the gateway's own that makes a single model call. */
  public static boolean isModelCallRun(RunState state) {
    return state.startInfo().isBuiltIn("ask-model");
  }

  /** A model call that has returned counts as active work, unless only people can release it. */
  static boolean waitsForPeople(RunState state) {
    return state.index().externalWaits() > 0 && isModelCallRun(state);
  }

  /** Removes the execution of a held call once it is allowed. No other local call has one. */
  static RunState judged(RunState state, RunEvent.CallJudged event) {
    return event.local().isPresent() && event.verdict().equals("allowed")
        ? state.without(event.id())
        : state;
  }
}
