package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.Set;

/** Refuses a direct call whose input is too deep for the expressions of its built-in workflow. */
public final class InputDepthGuard {
  /** The highest value of {@code signalbox.runtime.expressions.depth}. */
  private static final int MAX_DEPTH = 500;

  private static final Set<String> WORKFLOWS = Set.of("call-tool", "ask-agent");

  private InputDepthGuard() {}

  static void requireShallow(RunStarter.StartRequest request) {
    requireShallow(request.namespace(), request.name(), request.input());
  }

  public static void requireShallow(String namespace, String workflow, JsonNode input) {
    if (namespace.equals(MessageOrigin.SYSTEM_NAMESPACE)
        && WORKFLOWS.contains(workflow)
        && UntrustedJson.isDeeperThan(input, MAX_DEPTH)) {
      throw RefusalException.invalid(
          "The arguments or data exceed the depth limit of "
              + MAX_DEPTH
              + " levels, which includes the request itself. Send a flatter value.");
    }
  }
}
