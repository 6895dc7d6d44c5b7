package io.signalbox.protocol.definition;

import java.util.Optional;

/**
 * A DSL extension ({@code use.extensions}), which runs tasks before and after other tasks.
 *
 * @param pointer its location, such as {@code /use/extensions/0/logging}
 * @param extend the kind of task that it extends, {@code composite} (do and fork) or {@code all}
 * @param when an expression that must be true for the extension to apply
 */
public record WorkflowExtension(
    String pointer,
    String extend,
    Optional<String> when,
    Optional<StepList> before,
    Optional<StepList> after) {
  /**
   * Returns whether this extension applies to a kind of task, given as the property that identifies
   * the kind.
   */
  public boolean extendsKind(String kind) {
    return switch (extend) {
      case "all" -> true;
      case "composite" -> kind.equals("do") || kind.equals("fork");
      case String one -> one.equals(kind);
    };
  }
}
