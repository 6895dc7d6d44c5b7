package io.signalbox.http.mcp;

import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.access.Permissions;

/**
 * Decides what an MCP caller can see, using the same permissions as the rest of the API. Anything
 * the caller may not use is reported as nonexistent.
 */
record McpVisibility(Permissions rights) {
  static McpVisibility of(ApiCall call) {
    return new McpVisibility(call.caller().rights());
  }

  boolean canCallTool(String name) {
    return rights.allowsInAnyNamespace("tool:" + name + ":call");
  }

  boolean canMessageAgent(String name) {
    return rights.allowsInAnyNamespace("agent:" + name + ":message");
  }

  boolean canStartWorkflow(String namespace) {
    return rights.allowsIn(namespace, "run:start");
  }

  /** Returns whether the caller can see the tool, agent or workflow with this MCP name. */
  boolean isVisible(String name) {
    if (name.startsWith(McpCatalog.AGENT_PREFIX)) {
      return canMessageAgent(name.substring(McpCatalog.AGENT_PREFIX.length()));
    }
    if (name.startsWith(McpCatalog.WORKFLOW_PREFIX)) {
      String qualifiedName = name.substring(McpCatalog.WORKFLOW_PREFIX.length());
      int dot = qualifiedName.indexOf('.');
      return dot > 0 && canStartWorkflow(qualifiedName.substring(0, dot));
    }
    return canCallTool(name);
  }
}
