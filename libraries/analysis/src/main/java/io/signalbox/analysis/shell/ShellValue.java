package io.signalbox.analysis.shell;

import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The text of an argument, a variable, a file or a pipe, as far as the command shows it.
 *
 * @param text has {@link #GAP} in place of each part that is only known at run time
 * @param sources the programs that produced it, the environment variables in it as {@code $NAME},
 *     and marks that begin with {@code #}
 */
record ShellValue(String text, Set<String> sources) {
  /** The markers are Unicode noncharacters, which a command may not contain. */
  static final String GAP = "\uFDD0";

  /** Separates the items of an array, and the fields of an expanded word. */
  static final String SEPARATOR = "\uFDD1";

  static final String DOWNLOADED = "#downloaded";

  /** Marks text that was transformed in a way that can hide a name. */
  static final String DECODED = "#decoded";

  /** Marks a pattern that stands for a list of file names. */
  static final String LISTING = "#listing";

  /** Marks a list of files from which a condition selects only some. */
  static final String SELECTED = "#selected";

  /** Marks unknown text that is more than the plain value of an environment variable. */
  static final String COMPUTED = "#computed";

  static final ShellValue EMPTY = of("");
  static final ShellValue UNKNOWN = of(GAP);

  static ShellValue of(String text) {
    return new ShellValue(text, Set.of());
  }

  static ShellValue join(List<ShellValue> values, String delimiter) {
    Set<String> sources = new TreeSet<>();
    StringJoiner text = new StringJoiner(delimiter);
    for (ShellValue value : values) {
      sources.addAll(value.sources);
      text.add(value.text);
    }
    return new ShellValue(text.toString(), sources);
  }

  /** Returns the text as conditions see it. */
  static String display(String text) {
    return text.replace(GAP, "${?}").replace(SEPARATOR, " ");
  }

  static boolean hasWildcard(String text) {
    return text.contains("*") || text.contains("?") || text.contains("[");
  }

  boolean known() {
    return !text.contains(GAP);
  }

  boolean has(String source) {
    return sources.contains(source);
  }

  ShellValue withText(String other) {
    return new ShellValue(other, sources);
  }

  ShellValue from(String source) {
    Set<String> all = new TreeSet<>(sources);
    all.add(source);
    return new ShellValue(text, all);
  }

  ShellValue computed() {
    return known() ? this : from(COMPUTED);
  }

  List<String> programs() {
    return sources.stream().filter(it -> !it.startsWith("$") && !it.startsWith("#")).toList();
  }

  List<String> variables() {
    return sources.stream().filter(it -> it.startsWith("$")).map(it -> it.substring(1)).toList();
  }

  List<ShellValue> split(String delimiter) {
    return Stream.of(text.split(delimiter, -1))
        .filter(it -> !it.isEmpty())
        .map(this::withText)
        .toList();
  }
}
