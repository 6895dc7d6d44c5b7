package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Budget;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the counters of a tenant's budgets for each run whose runs will make no further call. */
final class EndedRunCounters {

  private EndedRunCounters() {}

  /**
   * Returns the counters of runs that are deleted or ended before the given time, unless one of
   * their descendants goes on.
   *
   * @param keepFaulted whether a faulted run keeps its counter for a retry
   */
  static List<String> find(
      Connection connection,
      String tenant,
      List<Budget> budgets,
      QuotaState state,
      Instant endedBefore,
      boolean keepFaulted)
      throws SQLException {
    Map<String, List<String>> runs = new HashMap<>();
    budgets.stream()
        .filter(ChargedCounter::isPerRun)
        .forEach(
            budget ->
                state
                    .countersOf(budget.name())
                    .forEach(it -> runs.put(it, possibleRuns(budget, it))));
    if (runs.isEmpty()) {
      return List.of();
    }
    Set<String> kept =
        new HashSet<>(
            Sql.query(
                connection,
                """
        select r.id from unnest(?::text[]) r(id), concat('run|', ?::text, '|', r.id) entity
        where exists (select 1 from event_journal_live where persistence_id = entity offset 0)
          and not exists (select 1 from tombstone where persistence_id = entity)
          and not exists (select 1 from run_view v where v.tenant = ? and v.id = r.id
                          and v.ended_at < ? and not (v.status = 'faulted' and ?))
        """,
                row -> row.getString("id"),
                runs.values().stream().flatMap(List::stream).distinct().toList(),
                tenant,
                tenant,
                endedBefore,
                keepFaulted));
    Sql.forEach(
        connection,
        """
        select id from run_view where tenant = ? and labels ->> 'parent' is not null
          and status in ('pending', 'running', 'waiting', 'suspended')
        """,
        row -> addAncestors(row.getString("id"), kept),
        tenant);
    runs.values().removeIf(it -> it.stream().anyMatch(kept::contains));
    return List.copyOf(runs.keySet());
  }

  /** A counter's value does not tell which part is the run if another part contains a comma. */
  private static List<String> possibleRuns(Budget budget, String counter) {
    List<String> dimensions = budget.separateDimensions();
    List<String> parts = List.of(QuotaCounterId.of(counter).value().split(",", -1));
    return parts.size() == dimensions.size()
        ? List.of(parts.get(dimensions.indexOf(Budget.RUN)))
        : parts;
  }

  /** The ID of a child is that of its parent, a hyphen and a number. */
  private static void addAncestors(String child, Set<String> runs) {
    for (int end = child.lastIndexOf('-'); end > 0; end = child.lastIndexOf('-', end - 1)) {
      runs.add(child.substring(0, end));
    }
  }
}
