package io.signalbox.replay;

import io.signalbox.protocol.recording.ReplayOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a user has chosen or decided for a comparison.
 *
 * @param exclude the values that are not compared, as {@link ReplayOptions#readExclusions} reads
 *     them
 * @param decisions by the {@link TextDifference#id} that they apply to
 */
public record ComparisonOptions(List<String> exclude, Map<String, TextDecision> decisions) {
  /** Compares everything, and knows no decision. */
  public static final ComparisonOptions NONE = new ComparisonOptions(List.of(), Map.of());

  public ComparisonOptions {
    exclude = exclude.stream().distinct().toList();
    decisions = Map.copyOf(decisions);
  }

  /** Returns these options with further exclusions. */
  public ComparisonOptions excluding(List<String> more) {
    return new ComparisonOptions(
        Stream.concat(exclude.stream(), more.stream()).toList(), decisions);
  }

  /** Returns these options with further decisions, which replace those on the same texts. */
  public ComparisonOptions deciding(Map<String, TextDecision> more) {
    Map<String, TextDecision> all = new HashMap<>(decisions);
    all.putAll(more);
    return new ComparisonOptions(exclude, all);
  }
}
