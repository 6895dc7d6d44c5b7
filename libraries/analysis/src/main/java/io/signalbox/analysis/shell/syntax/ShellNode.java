package io.signalbox.analysis.shell.syntax;

import java.util.List;

/** A part of a shell script, reduced to the structure that decides which commands can run. */
public sealed interface ShellNode {
  /** Commands that run one after the other. */
  record Sequence(List<ShellNode> items) implements ShellNode {}

  /** Commands that may be skipped, such as a branch or the right side of {@code &&}. */
  record Branch(ShellNode body) implements ShellNode {}

  /** Commands that each read the output of the previous one. */
  record Pipeline(List<ShellNode> stages) implements ShellNode {}

  /** Commands whose variables and directory do not outlast them. */
  record Subshell(ShellNode body) implements ShellNode {}

  /** A command with its leading assignments and its arguments. */
  record Simple(List<ShellWord> words, List<Redirect> redirects) implements ShellNode {}

  /** A compound command with redirections. */
  record Redirected(ShellNode body, List<Redirect> redirects) implements ShellNode {}

  /** A {@code for} or {@code select} loop. */
  record ForEach(String variable, List<ShellWord> items, ShellNode body) implements ShellNode {}

  /** A loop with an unknown number of rounds. */
  record Repeat(ShellNode body) implements ShellNode {}

  /** The definition of a function. */
  record Definition(String name, ShellNode body) implements ShellNode {}

  /** Words that are expanded but not executed, such as those of a test. */
  record Expansions(List<ShellWord> words) implements ShellNode {}

  /**
   * A redirection.
   *
   * @param descriptor the number before the operator, or empty
   * @param target the file, or the text of a here-document
   */
  record Redirect(String descriptor, String operator, ShellWord target) {}
}
