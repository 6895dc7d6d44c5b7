package io.signalbox.http.mcp;

import io.signalbox.http.wire.Call;
import io.signalbox.protocol.access.Rights;

/**
 * Decides what an MCP caller can see, using the same permissions as the rest of the API. Anything
 * the caller may not use is reported as nonexistent.
 */
record McpSight(Rights rights) {
  static McpSight of(Call call) {
    return new McpSight(call.by().rights());
  }

  boolean tool(String name) {
    return rights.anywhere("tool:" + name + ":call");
  }

  boolean agent(String name) {
    return rights.anywhere("agent:" + name + ":message");
  }

  boolean workflow(String namespace) {
    return rights.within(namespace, "run:start");
  }

  /** Returns whether the caller can see the tool, agent or workflow with this MCP name. */
  boolean sees(String name) {
    if (name.startsWith(McpCatalog.AGENT)) {
      return agent(name.substring(McpCatalog.AGENT.length()));
    }
    if (name.startsWith(McpCatalog.WORKFLOW)) {
      String rest = name.substring(McpCatalog.WORKFLOW.length());
      int dot = rest.indexOf('.');
      return dot > 0 && workflow(rest.substring(0, dot));
    }
    return tool(name);
  }
}
