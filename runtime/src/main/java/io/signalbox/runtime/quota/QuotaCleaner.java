package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Budget;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a tenant's counters, share totals and quota journal small. Only the quota entity may call
 * it, and no method blocks. Work that fails is done by a later round.
 */
final class QuotaCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaCleaner.class);

  private static final int MAX_DELETED_ROWS = 50_000;

  private final String tenant;
  private final Database database;
  private final QuotaSettings settings;
  private final QuotaJournalRetention retention;
  private volatile boolean hasRetention;
  private CompletableFuture<List<String>> round = CompletableFuture.completedFuture(List.of());
  private Instant nextRoundAt = Instant.MIN;
  private int fewestCounters;

  QuotaCleaner(
      String tenant, Database database, QuotaSettings settings, QuotaJournalRetention retention) {
    this.tenant = tenant;
    this.database = database;
    this.settings = settings;
    this.retention = retention;
  }

  /**
   * Starts a round if one is due, which returns the counters of ended runs. They stay readable for
   * a while, unless the tenant has used half of its counters.
   */
  Optional<CompletionStage<List<String>>> startRound(
      List<Budget> budgets, QuotaState state, Instant now) {
    int counters = state.counters().size();
    fewestCounters = Math.min(fewestCounters, counters);
    boolean crowded = counters >= settings.counters() / 2;
    boolean urgent = crowded && counters - fewestCounters > settings.counters() / 20;
    if (!round.isDone() || (now.isBefore(nextRoundAt) && !urgent)) {
      return Optional.empty();
    }
    fewestCounters = counters;
    nextRoundAt = now.plus(settings.sweepEvery().dividedBy(crowded ? 10 : 1));
    Instant endedBefore = crowded ? now : now.minus(settings.deduplicationWindow());
    round =
        run(
            List.of(),
            connection -> {
              hasRetention = retention.find(connection, tenant).isPresent();
              LeaseLedger leases = state.leases();
              var open = leases.all().map(it -> it.share().id()).toList();
              ShareUsageTable.deleteClosed(connection, tenant, leases.lastId(), open);
              return EndedRunCounters.find(
                  connection, tenant, budgets, state, endedBefore, !crowded);
            });
    return Optional.of(round);
  }

  /** Returns whether the row with this number should carry the state over. */
  boolean trimsAt(long row) {
    return hasRetention && row % settings.snapshotEvery() == 0;
  }

  /** Deletes expired rows before one that carries the state over, once the views have read them. */
  void trimJournal(String entity, long carriedAt, Instant now) {
    Database.Work<Integer> delete =
        connection -> {
          Instant before = retention.find(connection, tenant).map(now::minus).orElse(Instant.EPOCH);
          String sql =
              """
        delete from event_journal_live where persistence_id = ? and sequence_number <= (
          select max(sequence_number) from (
            select j.sequence_number, j.write_timestamp
            from event_journal_live j join entity_head h using (persistence_id)
            where j.persistence_id = ? and j.sequence_number < least(?, h.seq_nr)
            order by j.sequence_number limit ?) oldest
          where write_timestamp < ?)
        """;
          long cutoff = before.toEpochMilli();
          return Sql.update(connection, sql, entity, entity, carriedAt, MAX_DELETED_ROWS, cutoff);
        };
    var _ = run(0, delete);
  }

  private <T> CompletableFuture<T> run(T ifFailed, Database.Work<T> work) {
    return database
        .call(work)
        .exceptionally(
            failure -> {
              LOG.warn(
                  "The quota data of tenant {} cannot be cleaned up now: {}",
                  tenant,
                  failure.toString());
              return ifFailed;
            })
        .toCompletableFuture();
  }

  /** Finds the counters of a tenant's budgets for each run whose runs will make no further call. */
  private static final class EndedRunCounters {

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
      for (Budget budget : budgets) {
        if (ChargedCounter.isPerRun(budget)) {
          state.countersOf(budget.name()).forEach(it -> runs.put(it, possibleRuns(budget, it)));
        }
      }
      if (runs.isEmpty()) {
        return List.of();
      }
      String sql =
          """
          select r.id from unnest(?::text[]) r(id), concat('run|', ?::text, '|', r.id) entity
          where exists (select 1 from event_journal_live where persistence_id = entity offset 0)
            and deleted_rows(entity) is null
            and not exists (select 1 from run_view v where v.tenant = ? and v.id = r.id
                            and v.ended_at < ? and not (v.status = 'faulted' and ?))
          """;
      Sql.RowMapper<String> mapper = row -> row.getString("id");
      List<String> ids = runs.values().stream().flatMap(List::stream).distinct().toList();
      Set<String> kept =
          new HashSet<>(
              Sql.query(connection, sql, mapper, ids, tenant, tenant, endedBefore, keepFaulted));
      String ofLiveRuns =
          """
          select id from run_view where tenant = ? and labels ->> 'parent' is not null
            and status in ('pending', 'running', 'waiting', 'suspended')
          """;
      Sql.forEach(connection, ofLiveRuns, row -> addAncestors(row.getString("id"), kept), tenant);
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
}
