package io.signalbox.analysis.taint;

import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;

/**
 * The context in which an agent requests a call.
 *
 * @param tasks the requests of the agent's principal, oldest first
 * @param instructions the role, goal and instructions from the agent's definition
 * @param contents the content that the agent has read so far, in order
 * @param tools the agent's tools, whose descriptions it has also read
 */
public record TaintContext(
    List<String> tasks,
    List<String> instructions,
    List<ObservedContent> contents,
    List<ToolDefinition> tools) {
  public TaintContext {
    tasks = List.copyOf(tasks);
    instructions = List.copyOf(instructions);
    contents = List.copyOf(contents);
    tools = List.copyOf(tools);
  }
}
