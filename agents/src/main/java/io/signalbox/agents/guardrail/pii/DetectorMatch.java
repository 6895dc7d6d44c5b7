package io.signalbox.agents.guardrail.pii;

/**
 * A match in a text, from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param kind the kind of data, such as {@code email}, which its pseudonym also shows
 * @param rule the rule that matched, such as {@code github-token}
 */
public record DetectorMatch(String kind, String rule, int start, int end, double score) {
  int length() {
    return end - start;
  }

  boolean overlaps(DetectorMatch other) {
    return start < other.end && other.start < end;
  }
}
