package io.signalbox.protocol.thread;

import io.signalbox.protocol.RefusalException;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;

/**
 * Selects and groups usage totals.
 *
 * @param by the names of the {@link #DIMENSIONS}, and of tags as {@code tag:NAME}
 * @param values the values that calls must have, by the {@link #FILTERS} and by tags
 * @param firstDay in UTC
 * @param lastDay in UTC, inclusive
 */
public record UsageQuery(
    List<String> by, Map<String, String> values, LocalDate firstDay, LocalDate lastDay) {
  /** The properties of a call by which totals can be grouped, besides its tags. */
  public static final List<String> DIMENSIONS =
      List.of(
          "team",
          "key",
          "model",
          "day",
          "provider",
          "thread",
          "agent",
          "namespace",
          "month",
          "person",
          "endUser",
          "hour");

  /** Totals by hour are added up from single calls, so their period is short. */
  public static final int MAX_HOURLY_DAYS = 7;

  /** The dimensions by which calls, threads and totals can be selected, besides tags. */
  public static final List<String> FILTERS =
      List.of(
          "team", "key", "person", "endUser", "model", "provider", "agent", "namespace", "thread");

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
          "failedCalls",
          "estimatedCalls");

  private static final int MAX_DIMENSIONS = 16;

  public UsageQuery {
    values = Map.copyOf(values);
    by = by.stream().distinct().toList();
    for (String name : by) {
      if (!DIMENSIONS.contains(name) && !isTag(name)) {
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
    if (by.contains("hour") && !lastDay.isBefore(firstDay.plusDays(MAX_HOURLY_DAYS))) {
      throw RefusalException.invalid(
          "Usage by hour covers at most %d days, and the period from %s to %s is longer. Shorten it, or group by day."
              .formatted(MAX_HOURLY_DAYS, firstDay, lastDay));
    }
  }

  /** Returns whether a dimension has the form {@code tag:NAME}. */
  public static boolean isTag(String dimension) {
    return dimension.startsWith(TAG) && dimension.length() > TAG.length();
  }
}
