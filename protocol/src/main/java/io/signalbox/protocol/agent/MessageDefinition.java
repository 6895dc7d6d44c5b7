package io.signalbox.protocol.agent;

import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The long parts of the agent's definition that a message comes with. From format level 12, a
 * session stores them only when they differ from those of its previous message.
 */
public record MessageDefinition(String instructions, List<ToolDefinition> tools) {
  /** Takes the place of a definition that an earlier row has. */
  public static final MessageDefinition OMITTED = new MessageDefinition("", List.of());

  public MessageDefinition {
    tools = List.copyOf(tools);
  }

  /** Unlike {@link #equals}, this respects the order in a schema, which the model sees. */
  public boolean isSameAs(MessageDefinition other) {
    return equals(other)
        && IntStream.range(0, tools.size())
            .allMatch(i -> haveSameSchemaText(tools.get(i), other.tools.get(i)));
  }

  @SuppressWarnings("ReferenceEquality") // A shared tool needs no comparison.
  private static boolean haveSameSchemaText(ToolDefinition one, ToolDefinition other) {
    return one == other || one.parameters().toString().equals(other.parameters().toString());
  }
}
