package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.McpServerRepository.McpToolMapper;
import java.util.List;

/** Gives the simulator the catalog's own derivations, which are private to this package. */
public final class CatalogAccess {
  private CatalogAccess() {}

  public static List<WorkflowDefinition> builtInWorkflows(DefinitionReader reader) {
    return BuiltInWorkflows.load(reader).entries().stream()
        .map(BuiltInWorkflows.Entry::definition)
        .toList();
  }

  /** Returns the tools of a server whose offer is accepted. */
  public static List<ToolDefinition> toolsOf(McpServerDefinition server, JsonNode offer) {
    return McpToolMapper.of(server, Json.tree(McpPins.items(offer)), offer);
  }
}
