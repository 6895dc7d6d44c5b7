package io.signalbox.formats;

import java.util.List;
import java.util.Optional;

/**
 * A request to a model, independent of any API.
 *
 * @param system the instructions that precede the conversation
 */
public record Prompt(
    List<ContentBlock.Text> system, List<Turn> turns, Tools tools, GenerationOptions options) {
  public Prompt {
    system = List.copyOf(system);
    turns = List.copyOf(turns);
  }

  /** The author of a turn. Tool results belong to {@code USER} turns. */
  public enum Role {
    /** Instructions in the middle of the conversation. */
    SYSTEM,
    USER,
    ASSISTANT
  }

  /** One message. Neighbouring turns may have the same role. */
  public record Turn(Role role, List<ContentBlock> blocks) {
    public Turn {
      blocks = List.copyOf(blocks);
    }
  }

  /**
   * The tools that the model may call.
   *
   * @param choice absent if the client left the choice to the provider's default
   * @param parallel whether one reply may call several tools, if the client said so
   */
  public record Tools(
      List<PromptTool> offered, Optional<ToolChoice> choice, Optional<Boolean> parallel) {
    public static final Tools NONE = new Tools(List.of(), Optional.empty(), Optional.empty());

    public Tools {
      offered = List.copyOf(offered);
    }
  }

  /** Whether the model may, must or must not call a tool. */
  public sealed interface ToolChoice {
    /** The model decides. */
    record Auto() implements ToolChoice {}

    /** The model must not call a tool. */
    record None() implements ToolChoice {}

    /** The model must call at least one tool. */
    record Required() implements ToolChoice {}

    /** The model must call this tool. */
    record Named(String name) implements ToolChoice {}
  }
}
