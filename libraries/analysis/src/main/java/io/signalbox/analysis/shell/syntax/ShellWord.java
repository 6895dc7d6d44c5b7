package io.signalbox.analysis.shell.syntax;

import java.util.List;

/** One word of a command before its expansion. */
public record ShellWord(List<Part> parts) {
  /** A piece of a word. */
  public sealed interface Part {}

  /** Literal text without its quotes and escapes. */
  public record Text(String text, boolean quoted) implements Part {}

  /**
   * A parameter expansion.
   *
   * @param modifier everything after the name within braces, such as {@code :-default}
   */
  public record Variable(String name, ShellWord modifier, boolean quoted) implements Part {}

  /** The output of commands. */
  public record Substitution(ShellNode body, boolean quoted) implements Part {}

  /** The name of a pipe from commands, or to them if {@code written} is set. */
  public record ProcessPipe(ShellNode body, boolean written) implements Part {}

  /** An arithmetic expansion, whose text may contain substitutions. */
  public record Arithmetic(ShellWord expression) implements Part {}

  /** The items in the assignment of an array. */
  public record Items(List<ShellWord> words) implements Part {}

  /** Returns the unquoted text at the start of the word. */
  public String prefix() {
    return !parts.isEmpty()
            && parts.getFirst() instanceof Text(String text, boolean quoted)
            && !quoted
        ? text
        : "";
  }
}
