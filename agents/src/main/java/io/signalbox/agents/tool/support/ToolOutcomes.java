package io.signalbox.agents.tool.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;

/** Creates the outcomes of successful calls and probes. */
public final class ToolOutcomes {
  public static final Usage ONE_CALL = new Usage(1, 0, 0, 0);

  private ToolOutcomes() {}

  public static Outcome succeeded(JsonNode result) {
    return new Outcome.Succeeded(result, ONE_CALL);
  }

  public static Outcome absent() {
    return new Outcome.Absent();
  }
}
