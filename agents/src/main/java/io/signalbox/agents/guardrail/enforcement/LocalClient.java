package io.signalbox.agents.guardrail.enforcement;

import io.signalbox.protocol.local.ToolLocation;
import java.util.function.Function;

/** The client of a model call, which executes the model's tool calls itself. */
public record LocalClient(Function<String, ToolLocation> locations) {
  /** Returns whether the client may run the tool itself. */
  public boolean runs(String tool) {
    return locations.apply(tool) != ToolLocation.GATEWAY;
  }

  /** Returns whether the client may send the call to a job's MCP endpoint. */
  public boolean mayForward(String tool) {
    return locations.apply(tool) != ToolLocation.CLIENT;
  }
}
