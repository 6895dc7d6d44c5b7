package io.signalbox.engine.run.interpreter.agent;

import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.ReservedLabels;
import java.util.Optional;

/** Derives the conversation for which a run works. All methods are pure. */
public final class ActionScopes {
  private ActionScopes() {}

  /** Returns the conversation of the calls at or below this execution, if they have one. */
  public static Optional<ActionScope> of(RunId run, RunState state, TaskExecution execution) {
    RunStartInfo start = state.startInfo();
    if (start.parent().isPresent()) {
      // A parent on a node of release 0.4 names only the session that waits for this run.
      return start
          .parent()
          .flatMap(ParentRun::conversation)
          .or(() -> start.sessionCall().map(it -> ActionScope.ofSession(it.session())));
    }
    if (start.labels().containsKey(ReservedLabels.MCP_OWNER)) {
      return Optional.of(ActionScope.ofMcpCaller(start.owner()));
    }
    if (isJob(start)) {
      return Optional.of(ActionScope.ofJob(run.id()));
    }
    TaskExecution root = AgentMessageTree.rootTask(state, execution);
    return start.isBuiltIn("ask-agent") && root.work() instanceof TaskState.Calling message
        ? Optional.of(ActionScope.ofSession(AgentMessageTree.session(run, root.id(), message)))
        : Optional.empty();
  }

  /** Returns whether the run only makes one tool call for its caller. */
  public static boolean isDirectCall(RunStartInfo start) {
    return start.isBuiltIn("call-tool") && start.parent().isEmpty();
  }

  /** Returns whether the run is the job of an external agent. */
  public static boolean isJob(RunStartInfo start) {
    return start.isBuiltIn(JobRequest.JOB);
  }
}
