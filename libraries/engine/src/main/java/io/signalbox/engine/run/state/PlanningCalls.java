package io.signalbox.engine.run.state;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies the calls that prepare the decision on another call: the model call that states the
 * plan of an agent's task, and the lookups of recipients and of facts. No agent is told their
 * results.
 */
public final class PlanningCalls {
  /** The name under which the history shows the call. */
  public static final String NAME = "signalbox:plan";

  /** It has the form of a one-way message's id, which no version answers or shows to an agent. */
  public static final String CALL_ID = "plan>model";

  /** Begins the id of a lookup in a directory. Format level 9. */
  public static final String LOOKUP_ID = "directory>";

  /** The origin of the lookups of facts. */
  public static final SessionId FACT_SESSION = RunEvent.ToolRequested.FACT_SESSION;

  private PlanningCalls() {}

  /**
   * Returns the origin of the lookups for an agent. It has no tenant, unlike every real session.
   */
  public static SessionId lookupSession(String agent) {
    return new SessionId("", agent, LOOKUP_ID);
  }

  /** Returns whether this is the origin of a planning call. No agent can forge its session. */
  public static boolean isPlanning(SessionId session, String tool, String callId) {
    return session.equals(lookupSession(session.agent()))
        || session.equals(FACT_SESSION)
        || (session.equals(JobEventApplier.NO_SESSION)
            && tool.equals(NAME)
            && callId.equals(CALL_ID));
  }

  public static boolean isPlanning(TaskExecution.ToolCallOrigin origin) {
    return isPlanning(origin.session(), origin.tool(), origin.callId());
  }

  public static boolean isPlanning(TaskExecution execution) {
    return execution.asked().filter(PlanningCalls::isPlanning).isPresent();
  }

  /** Returns the planning call of a task, if it has been started. */
  public static Optional<TaskExecution> find(RunState state, TaskExecution rootTask) {
    return rootTask.children().stream()
        .map(state::get)
        .filter(it -> isPlanning(it) && it.asked().orElseThrow().callId().equals(CALL_ID))
        .findFirst();
  }

  /** Returns the agent calls of a task that are in progress. */
  public static Stream<TaskExecution> openAgentCalls(RunState state, long rootTask) {
    return Stream.concat(Stream.of(rootTask), state.descendants(rootTask).stream())
        .map(state::get)
        .filter(it -> it.work() instanceof TaskState.Calling call && call.kind() == CallKind.AGENT);
  }

  /** Returns whether the execution reads a fact for the call above it. */
  public static boolean isFactLookup(TaskExecution execution) {
    return execution.asked().filter(it -> it.session().equals(FACT_SESSION)).isPresent();
  }

  public static boolean isFactLookup(RunState state, long id) {
    return Optional.ofNullable(state.live().get(id))
        .filter(PlanningCalls::isFactLookup)
        .isPresent();
  }

  /**
   * Forgets the facts of a held call when it takes its next step, so that no later decision finds
   * them. Only an action keeps them until its caller, who is waiting, collects it.
   */
  static RunState forgetFacts(RunState before, RunEvent event, RunState after) {
    TaskExecution call =
        before.index().externalWaits() == 0
            ? null
            : CallTimeline.callId(event).map(before.live()::get).orElse(null);
    if (call == null
        || call.children().isEmpty()
        || !(call.work() instanceof TaskState.Held held)) {
      return after;
    }
    boolean keeps =
        switch (event) {
          case RunEvent.CallJudged it -> !it.verdict().equals("refused");
          case RunEvent.GrantUsed _ -> true;
          case RunEvent.CallHeld it ->
              HoldReason.of(it) == HoldReason.Delay.CALLER && held.awaitsFacts();
          default -> false;
        };
    RunState next = after;
    for (long id : call.children()) {
      TaskExecution lookup = before.get(id);
      next =
          !keeps && isFactLookup(lookup) && lookup.work() instanceof TaskState.Returned
              ? next.without(id)
              : next;
    }
    return next;
  }
}
