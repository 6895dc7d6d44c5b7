package io.signalbox.protocol.mcp;

import io.signalbox.protocol.access.GlobPattern;
import java.util.List;

/**
 * A named selection of tools that has an MCP address of its own. It grants no permission.
 *
 * @param tools names of tools, agents and workflows, in which {@code *} stands for any text
 * @param search whether clients get the two search tools instead of the list
 */
public record McpToolset(String name, String description, List<String> tools, boolean search) {
  public static final String KIND = "toolset";

  public McpToolset {
    tools = List.copyOf(tools);
  }

  public boolean includes(String tool) {
    return tools.stream().anyMatch(it -> GlobPattern.matches(it, tool));
  }
}
