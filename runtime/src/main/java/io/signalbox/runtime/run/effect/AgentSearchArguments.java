package io.signalbox.runtime.run.effect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.Optional;

/**
 * Marks an agent's search of memories for its executor. The mark is not journalled, so that a
 * replay finds the call in earlier recordings.
 */
final class AgentSearchArguments {
  private AgentSearchArguments() {}

  /** Returns the arguments of any other call unchanged. */
  static JsonNode of(RunEvent.CallDispatched call, RunState state) {
    boolean isAgentSearch =
        call.target().equals(InternalTools.SEARCH)
            && Optional.ofNullable(state.tools().get(call.target()))
                .filter(InternalTools::isInternal)
                .isPresent()
            && Optional.ofNullable(state.live().get(call.id()))
                .flatMap(TaskExecution::asked)
                .isPresent();
    return isAgentSearch && call.arguments() instanceof ObjectNode it
        ? it.deepCopy().put(InternalTools.ANSWERS_FIRST, true)
        : call.arguments();
  }
}
