package io.signalbox.cli.regression;

import io.signalbox.cli.DisplayFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps the last lines of the commands that ended with an error, and adds them to the gateway's
 * JUnit report. They may hold secrets, so they never reach the gateway. It is thread-safe.
 */
final class TrialOutputs {
  private static final int MAX_TRIALS = 500;
  private static final int MAX_LINE_LENGTH = 500;

  private final Map<Integer, String> byTrial = new ConcurrentHashMap<>();

  void put(int trial, List<String> lines) {
    if (!lines.isEmpty() && byTrial.size() < MAX_TRIALS) {
      byTrial.put(
          trial,
          lines.stream()
              .map(it -> escape(DisplayFormat.truncate(it, MAX_LINE_LENGTH)))
              .collect(Collectors.joining("\n", "\nThe last lines of the command:\n", "")));
    }
  }

  /** The report has one test case for each trial in their order, and its texts contain no tag. */
  String addTo(String junit) {
    String[] parts = junit.split("(?=<testcase )", -1);
    byTrial.forEach(
        (trial, lines) -> {
          if (trial < parts.length) {
            parts[trial] = parts[trial].replace("</error>", lines + "</error>");
          }
        });
    return String.join("", parts);
  }

  /** Replaces markup, the characters that XML 1.0 cannot hold, and those that reorder text. */
  private static String escape(String line) {
    String escaped = line.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return escaped.replaceAll(
        "[\\p{Cc}\\p{Cs}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}\\x{fffe}\\x{ffff}]", "?");
  }
}
