package io.signalbox.protocol.thread;

import io.signalbox.protocol.RefusalException;
import java.time.LocalDate;
import java.util.List;

/**
 * Selects and groups usage totals.
 *
 * @param by the names of the {@link #DIMENSIONS}, and of tags as {@code tag:NAME}
 * @param firstDay in UTC
 * @param lastDay in UTC, inclusive
 */
public record UsageQuery(List<String> by, LocalDate firstDay, LocalDate lastDay) {
  /** The properties of a call by which totals can be grouped, besides its tags. */
  public static final List<String> DIMENSIONS =
      List.of("team", "key", "model", "day", "provider", "thread", "agent", "namespace");

  /** The prefix of a dimension that names one of the caller's tags. */
  public static final String TAG = "tag:";

  /** The totals of each group, in the order of their CSV columns. */
  public static final List<String> TOTALS =
      List.of(
          "calls",
          "inputTokens",
          "cachedInputTokens",
          "outputTokens",
          "costMicros",
          "cacheWriteTokens",
          "reasoningTokens",
          "unpricedCalls",
          "failedCalls");

  private static final int MAX_DIMENSIONS = 16;

  public UsageQuery {
    by = by.stream().distinct().toList();
    for (String name : by) {
      if (!DIMENSIONS.contains(name) && !(name.startsWith(TAG) && name.length() > TAG.length())) {
        throw RefusalException.invalid(
            "Usage cannot be grouped by \"%s\". Use %s or tag:NAME."
                .formatted(name, String.join(", ", DIMENSIONS)));
      }
    }
    if (by.size() > MAX_DIMENSIONS) {
      throw RefusalException.invalid(
          "Usage can be grouped by at most %d dimensions, not %d."
              .formatted(MAX_DIMENSIONS, by.size()));
    }
    if (lastDay.isBefore(firstDay)) {
      throw RefusalException.invalid(
          "The period ends on %s, before it begins on %s. Correct from or to."
              .formatted(lastDay, firstDay));
    }
  }
}
