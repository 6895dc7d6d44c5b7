package io.signalbox.analysis.text;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the line numbers, file names and marks that read and search tools put before each line.
 * Real text can look the same, so callers also compare the text as it is. Prefixes are replaced by
 * spaces, which keeps the positions of all other characters.
 */
public final class LinePrefixes {
  private static final String MARK = "[-+<>|│#*]";
  private static final String FILE = "(?=[^\\s:→|]{0,200}?\\p{L})[^\\s:→|]{1,200}?";
  private static final String SEPARATOR = "(?: {0,3}[|│]|[\\t→:-])";

  private static final Pattern PREFIX =
      Pattern.compile(
          "(?m)^(?:[ \\t]|%s){0,40}+(?:%s(?::\\d{1,7}(?::\\d{1,4})?:|-\\d{1,7}-)"
                  .formatted(MARK, FILE)
              + "|L?\\d{1,7}(?:%s|(?!\\S))".formatted(SEPARATOR)
              + "|%s\\.\\w{1,8}[:-])".formatted(FILE));

  private static final Pattern NUMBER =
      Pattern.compile("(?<!\\S)(?:%s[:-])?L?(\\d{1,7})(?:%s|(?!\\S))".formatted(FILE, SEPARATOR));

  private static final Pattern MARKS = Pattern.compile("(?<!\\S)" + MARK + "++");

  private LinePrefixes() {}

  /** Returns the line number or file name with which a line begins, or an empty text. */
  public static String of(String line) {
    Matcher prefix = PREFIX.matcher(line);
    return prefix.lookingAt() ? prefix.group() : "";
  }

  /** Removes one line number or file name from the start of each line. */
  public static String withoutNumbers(String text) {
    return PREFIX.matcher(text).replaceAll(LinePrefixes::blank);
  }

  /** Removes the marks of diffs, quotations, lists and comments from the start of each word. */
  public static String withoutMarks(String text) {
    return MARKS.matcher(text).replaceAll(LinePrefixes::blank);
  }

  /** Removes the numbers that count upwards from a short text whose lines were joined. */
  public static String withoutCountedNumbers(String text) {
    List<MatchResult> numbers = NUMBER.matcher(text).results().toList();
    Set<Integer> counted = new HashSet<>();
    for (int i = 0; i < numbers.size(); i++) {
      for (int later = i + 1; later < numbers.size(); later++) {
        if (value(numbers.get(later)) == value(numbers.get(i)) + 1) {
          counted.add(numbers.get(i).start());
          counted.add(numbers.get(later).start());
          break;
        }
      }
    }
    // These separators occur only after a line number.
    Matcher matcher = NUMBER.matcher(text);
    String separated = ".*[\\t→│]|.*:\\d+:|0\\d+\\|";
    return matcher.replaceAll(
        it -> counted.contains(it.start()) || it.group().matches(separated) ? blank(it) : "$0");
  }

  private static int value(MatchResult number) {
    return Integer.parseInt(number.group(1));
  }

  private static String blank(MatchResult match) {
    return " ".repeat(match.end() - match.start());
  }
}
