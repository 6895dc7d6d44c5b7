package io.signalbox.analysis.plan;

import io.signalbox.analysis.taint.QuotedTextSplit;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.stream.Stream;

/**
 * Everything that the planning model is shown. None of it has an untrusted author.
 *
 * @param messages the user's own words, oldest first; the plan is for the last message
 * @param instructions the instructions of the agents that work on the task
 */
public record PlannerInput(
    List<String> messages, List<String> instructions, List<ToolDefinition> tools) {
  public PlannerInput {
    messages = List.copyOf(messages);
    instructions = List.copyOf(instructions);
    tools = List.copyOf(tools);
  }

  /** Takes the trusted parts of a context. Text that was pasted into a message is left out. */
  public static PlannerInput of(TaintContext context) {
    return new PlannerInput(
        context.tasks().stream().map(PlannerInput::ownWords).filter(it -> !it.isEmpty()).toList(),
        context.instructions().stream().filter(it -> !it.isBlank()).distinct().toList(),
        context.tools());
  }

  private static String ownWords(String message) {
    QuotedTextSplit split = QuotedTextSplit.split(message);
    return split.ownText().strip() + (split.quoted().isEmpty() ? "" : " [pasted text]");
  }

  /** Returns the texts in which a literal may occur. */
  List<String> trustedTexts() {
    return Stream.concat(messages.stream(), instructions.stream()).toList();
  }
}
