package io.signalbox.replay;

import io.signalbox.protocol.recording.ReplayOptions;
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
public record ComparisonOptions(
    List<String> exclude, Map<String, TextDecision> decisions, Progress progress) {
  /** Compares everything, and knows no decision. */
  public static final ComparisonOptions NONE = new ComparisonOptions(List.of(), Map.of());

  /** How far the replay's run has got. */
  public enum Progress {
    FINISHED,
    /** A job that takes further calls. Only its agent knows whether any will follow. */
    OPEN,
    /** A run that is still working, or has not ended as the recorded one did. */
    UNFINISHED
  }

  public ComparisonOptions {
    exclude = exclude.stream().distinct().toList();
    decisions = Map.copyOf(decisions);
  }

  /** Creates the options for a replay that has finished. */
  public ComparisonOptions(List<String> exclude, Map<String, TextDecision> decisions) {
    this(exclude, decisions, Progress.FINISHED);
  }

  /** Returns these options for a replay that has got this far. */
  public ComparisonOptions at(Progress reached) {
    return new ComparisonOptions(exclude, decisions, reached);
  }

  /** Returns these options with further exclusions. */
  public ComparisonOptions excluding(List<String> more) {
    return new ComparisonOptions(
        Stream.concat(exclude.stream(), more.stream()).toList(), decisions, progress);
  }
}
