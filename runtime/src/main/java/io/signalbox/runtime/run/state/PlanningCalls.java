package io.signalbox.runtime.run.state;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies the calls that prepare the decision on an agent's call: the model call that states the
 * plan of its task, and the lookups in directories. They end with the task, and no agent is told
 * their results.
 */
public final class PlanningCalls {
  /** The name under which the history shows the call. */
  public static final String NAME = "signalbox:plan";

  /** It has the form of a one-way message's id, which no version answers or shows to an agent. */
  public static final String CALL_ID = "plan>model";

  /** Begins the id of a lookup in a directory. Format level 9. */
  public static final String LOOKUP_ID = "directory>";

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
}
