package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.TaskExecution.ToolCallOrigin;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import java.util.List;
import java.util.Optional;

/** Says where the call of a {@link CallRecord} comes from. */
public sealed interface CallOrigin {
  /**
   * Orders the call among the run's task executions. It is the id of the execution that made the
   * call. A call that no execution of this run made comes before all tasks.
   */
  long order();

  /** Returns the execution that enclosed the call, or 0 if it had none in this run. */
  default long parent() {
    return 0;
  }

  /** Returns the request of an agent, or the one that stands for a child run. */
  default Optional<ToolCallOrigin> request() {
    return Optional.empty();
  }

  /** A workflow's task made the call. */
  record Task(long order, long parent) implements CallOrigin {}

  /** An agent of this run requested the call. */
  record Agent(long order, long parent, Optional<ToolCallOrigin> request) implements CallOrigin {}

  /** The plan of a retry has kept the call for whichever task repeats it. */
  record Plan() implements CallOrigin {
    @Override
    public long order() {
      return 0;
    }
  }

  /** A task of the child run that this run replaces left the write open. */
  record InheritedTask() implements CallOrigin {
    @Override
    public long order() {
      return RunState.ROOT;
    }
  }

  /** An agent of the child run that this run replaces requested the call. */
  record InheritedAgent(long order, Optional<ToolCallOrigin> request) implements CallOrigin {}

  /**
   * A task started child runs, which hold their own calls.
   *
   * @param key the key of the call that started the newest child
   * @param runs the ids of the children, newest first
   */
  record Children(long order, long parent, String key, List<String> runs) implements CallOrigin {
    /** No tool can have this name, so no request of an agent matches these children. */
    private static final String TOOL = "(child run)";

    private static final String RUNS = "runs";

    /** Reads the children from the request that stands for them in journals and snapshots. */
    public static Optional<CallOrigin> read(long order, long parent, ToolCallOrigin request) {
      var runs = request.arguments().path(RUNS).valueStream().map(JsonNode::asText);
      return request.tool().equals(TOOL)
          ? Optional.of(new Children(order, parent, request.callId(), runs.toList()))
          : Optional.empty();
    }

    @Override
    public Optional<ToolCallOrigin> request() {
      var noSession = new SessionId("none", "none", "none");
      JsonNode arguments = Json.object().set(RUNS, Json.tree(runs));
      return Optional.of(new ToolCallOrigin(noSession, key, TOOL, arguments));
    }
  }
}
