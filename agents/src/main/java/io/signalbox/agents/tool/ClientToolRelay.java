package io.signalbox.agents.tool;

import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.json.JsonFieldReader;

/**
 * Stands in for the executor of a client tool, so that guardrails see its arguments and its result.
 * It sends nothing, and is pure.
 */
final class ClientToolRelay {
  private ClientToolRelay() {}

  /** Returns the checked arguments to the run, or the client's answer as the call's outcome. */
  static Outcome execute(Perform call) {
    return call.hasToolOfKind(ClientTool.KIND)
        ? ClientTool.handOver(call.arguments())
        : WaitAnswer.parse(JsonFieldReader.of(call.arguments())).outcome().orElseThrow();
  }
}
