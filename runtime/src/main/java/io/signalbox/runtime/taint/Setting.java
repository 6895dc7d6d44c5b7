package io.signalbox.runtime.taint;

import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;

/**
 * The context in which an agent requests a call.
 *
 * @param tasks the requests of the agent's principal, oldest first
 * @param standing the role, goal and instructions from the agent's definition
 * @param read the content that the agent has read so far, in order
 * @param tools the agent's tools, whose descriptions it has also read
 */
public record Setting(
    List<String> tasks, List<String> standing, List<Content> read, List<ToolDefinition> tools) {
  public Setting {
    tasks = List.copyOf(tasks);
    standing = List.copyOf(standing);
    read = List.copyOf(read);
    tools = List.copyOf(tools);
  }
}
