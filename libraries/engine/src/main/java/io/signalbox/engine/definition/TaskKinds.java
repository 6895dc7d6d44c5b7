package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Determines the kind of a task from the property that identifies it. */
public final class TaskKinds {
  /**
   * The kinds in matching order. 'for' precedes 'do', because a for task has a 'do' as its body.
   */
  static final List<String> ALL =
      List.of(
          "for", "do", "fork", "try", "set", "switch", "raise", "wait", "emit", "listen", "call",
          "run");

  private TaskKinds() {}

  /** Returns the kind of a validated task, or an empty string if the node is not a task. */
  public static String of(JsonNode source) {
    return ALL.stream().filter(source::has).findFirst().orElse("");
  }
}
