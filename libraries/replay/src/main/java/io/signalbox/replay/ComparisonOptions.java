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
 * @param isUnfinished whether the replay's run is known not to have reached its end
 */
public record ComparisonOptions(
    List<String> exclude, Map<String, TextDecision> decisions, boolean isUnfinished) {
  /** Compares everything, and knows no decision. */
  public static final ComparisonOptions NONE = new ComparisonOptions(List.of(), Map.of());

  public ComparisonOptions {
    exclude = exclude.stream().distinct().toList();
    decisions = Map.copyOf(decisions);
  }

  /** Creates the options for a replay that is not known to be unfinished. */
  public ComparisonOptions(List<String> exclude, Map<String, TextDecision> decisions) {
    this(exclude, decisions, false);
  }

  /** Returns these options for a replay whose run has or has not reached its end. */
  public ComparisonOptions finished(boolean hasFinished) {
    return new ComparisonOptions(exclude, decisions, !hasFinished);
  }

  /** Returns these options with further exclusions. */
  public ComparisonOptions excluding(List<String> more) {
    return new ComparisonOptions(
        Stream.concat(exclude.stream(), more.stream()).toList(), decisions, isUnfinished);
  }

  /** Returns these options with further decisions, which replace those on the same texts. */
  public ComparisonOptions deciding(Map<String, TextDecision> more) {
    Map<String, TextDecision> all = new HashMap<>(decisions);
    all.putAll(more);
    return new ComparisonOptions(exclude, all, isUnfinished);
  }
}
