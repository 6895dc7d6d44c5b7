package io.signalbox.analysis.taint;

import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.stream.Stream;

/**
 * The context in which an agent requests a call.
 *
 * @param tasks the requests of the agent's principal, oldest first
 * @param instructions the role, goal and instructions from the agent's definition
 * @param contents the content that the agent has read so far, in order
 * @param tools the agent's tools, whose descriptions it has also read
 * @param listed the recipients of the call that a directory of its tool lists
 * @param isCautious whether a confirmation is also needed for a person whom an untrusted record
 *     gives a role, such as its organiser, and for destroying an object that the user did not name
 * @param cache keeps the parsed texts for the next analysis
 */
public record TaintContext(
    List<String> tasks,
    List<String> instructions,
    List<ObservedContent> contents,
    List<ToolDefinition> tools,
    List<String> listed,
    boolean isCautious,
    AnalysisCache cache) {
  public TaintContext {
    tasks = List.copyOf(tasks);
    instructions = List.copyOf(instructions);
    contents = List.copyOf(contents);
    tools = List.copyOf(tools);
    listed = List.copyOf(listed);
  }

  /** Creates a context in which no directory was asked. */
  public TaintContext(
      List<String> tasks,
      List<String> instructions,
      List<ObservedContent> contents,
      List<ToolDefinition> tools) {
    this(tasks, instructions, contents, tools, List.of(), false, AnalysisCache.NONE);
  }

  public TaintContext withRecipients(List<String> listed, boolean isCautious) {
    return new TaintContext(tasks, instructions, contents, tools, listed, isCautious, cache);
  }

  public TaintContext withContents(List<ObservedContent> contents) {
    return new TaintContext(tasks, instructions, contents, tools, listed, isCautious, cache);
  }

  TaintContext withTask(String task) {
    List<String> all = Stream.concat(tasks.stream(), Stream.of(task)).toList();
    return new TaintContext(all, instructions, contents, tools, listed, isCautious, cache);
  }

  public TaintContext withCache(AnalysisCache cache) {
    return new TaintContext(tasks, instructions, contents, tools, listed, isCautious, cache);
  }
}
