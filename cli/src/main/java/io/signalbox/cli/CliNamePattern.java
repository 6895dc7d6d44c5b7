package io.signalbox.cli;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Matches names against patterns in which {@code *} stands for any text. */
public final class CliNamePattern {
  private CliNamePattern() {}

  public static boolean matches(String pattern, String name) {
    return name.matches(
        Stream.of(pattern.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
  }
}
