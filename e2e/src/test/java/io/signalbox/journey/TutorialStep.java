package io.signalbox.journey;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One {@code sh} block of a tutorial, with the standard output that the page shows for it.
 *
 * @param expected the {@code text} block that follows, or an empty string if none follows
 */
record TutorialStep(String page, String commands, String expected) {
  private static final Pattern BLOCK =
      Pattern.compile("^```(\\w*)\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

  /** Returns the steps of a page in order. Rejects output that belongs to no command. */
  static List<TutorialStep> parse(String page, String markdown) {
    List<TutorialStep> steps = new ArrayList<>();
    String previousLanguage = "";
    for (MatchResult block : BLOCK.matcher(markdown).results().toList()) {
      String language = block.group(1);
      if (language.equals("sh")) {
        steps.add(new TutorialStep(page, block.group(2), ""));
      } else if (language.equals("text")) {
        if (!previousLanguage.equals("sh")) {
          throw new IllegalArgumentException(
              page + " shows output that follows no sh block: " + block.group(2));
        }
        steps.add(new TutorialStep(page, steps.removeLast().commands(), block.group(2)));
      }
      previousLanguage = language;
    }
    return List.copyOf(steps);
  }

  /** Whether the output is the expected one. An ellipsis stands for any text within a line. */
  boolean matches(String output) {
    String pattern =
        Stream.of(expected.strip().split("…", -1)).map(Pattern::quote).collect(joining(".*"));
    return output.strip().matches(pattern);
  }
}
