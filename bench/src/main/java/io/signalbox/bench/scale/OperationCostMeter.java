package io.signalbox.bench.scale;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Measures the statements and the processor time of operations, beyond those of the idle nodes. The
 * count comes from pg_stat_statements, which misses a prepared COMMIT. Each BEGIN therefore counts
 * twice.
 */
final class OperationCostMeter {
  /** The settings with which the database must be started. */
  static final Map<String, String> SETTINGS =
      Map.of("shared_preload_libraries", "pg_stat_statements");

  private static final String STATEMENTS =
      """
      select left(regexp_replace(query, '[[:space:]]+', ' ', 'g'), 70) as text,
        case query when 'BEGIN' then 2 * calls else calls end as calls from pg_stat_statements
      where query !~ 'pg_stat_statements|^(SET application_name|COMMIT|ROLLBACK$)'
        and dbid = (select oid from pg_database where datname = current_database())
      """;
  private static final String UNREAD =
      """
      select from view_offset o, (select xid, ordering from event_journal_live
        order by xid desc, ordering desc limit 1) j
      where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering)
      """;

  /** The operating system counts processor time in steps of 10 ms. */
  private static final int MIN_OPERATIONS = 600;

  private static final int LOGGED_STATEMENTS = 12;
  private static final Duration SETTLING = Duration.ofSeconds(2);
  private static final Duration REQUEST_INTERVAL = Duration.ofMillis(500);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(5);

  private final List<BenchPostgres.DatabaseHandle> databases;
  private final Supplier<ProcessorTime> processorTime;
  private final double idleStatementsPerSecond;
  private final ProcessorTime idlePerSecond;

  /**
   * The processor time of one operation.
   *
   * @param shared the work that all nodes share
   * @param elected reading the operation from the journal, which only one node can do
   */
  record Cost(ProcessorTime shared, ProcessorTime elected) {
    double nodesMs() {
      return shared.nodesMs() + elected.nodesMs();
    }

    double databaseMs() {
      return shared.databaseMs() + elected.databaseMs();
    }
  }

  /** Applies load, and returns the number of operations that it has completed. */
  interface CountedLoad {
    long run() throws IOException, InterruptedException;
  }

  /** Observes the idle gateways for this long. */
  OperationCostMeter(
      List<BenchPostgres.DatabaseHandle> databases,
      Supplier<ProcessorTime> processorTime,
      Duration idleTime)
      throws IOException {
    this.databases = databases;
    this.processorTime = processorTime;
    for (var database : databases) {
      database.execute("create extension if not exists pg_stat_statements");
    }
    awaitViews();
    RetryPause.of(SETTLING);
    Multiset<String> statements = statements();
    long startedAt = System.nanoTime();
    ProcessorTime before = processorTime.get();
    RetryPause.of(idleTime);
    idlePerSecond = processorTime.get().since(before, secondsSince(startedAt));
    idleStatementsPerSecond = countSince(statements) / secondsSince(startedAt);
  }

  long idleStatementsPerMinute() {
    return Math.round(idleStatementsPerSecond * 60);
  }

  ProcessorTime idlePerSecond() {
    return idlePerSecond;
  }

  /** Sends single requests to the nodes in turn, so that no statement serves two of them. */
  double statementsOf(GatewayGroup gateways, ScaleOperation operation, Duration time)
      throws IOException, InterruptedException {
    RetryPause.of(SETTLING);
    return statementsOf(
        () -> {
          int completed = 0;
          for (int i = 0; i < time.dividedBy(REQUEST_INTERVAL); i++) {
            try (BenchHttpConnection client = gateways.connect(i)) {
              completed += operation.request(client) ? operation.perRequest() : 0;
            }
            RetryPause.of(REQUEST_INTERVAL);
          }
          RetryPause.of(SETTLING);
          return completed;
        });
  }

  double statementsOf(CountedLoad load) throws IOException, InterruptedException {
    Multiset<String> before = statements();
    long startedAt = System.nanoTime();
    long completed = load.run();
    return (countSince(before) - idleStatementsPerSecond * secondsSince(startedAt)) / completed;
  }

  /** Applies load while the journal's reader is locked out, and then lets it catch up alone. */
  Cost costOf(CountedLoad load) throws IOException, InterruptedException {
    awaitViews();
    List<Connection> locks = new ArrayList<>();
    try {
      long count = 0;
      ProcessorTime shared;
      try {
        for (var database : databases) {
          locks.add(database.connect());
          locks.getLast().setAutoCommit(false);
          Sql.execute(locks.getLast(), "select from view_offset where name = 'views' for update");
        }
        long startedAt = System.nanoTime();
        ProcessorTime before = processorTime.get();
        while (count < MIN_OPERATIONS) {
          count += load.run();
        }
        shared = usedSince(before, startedAt, count);
      } finally {
        for (Connection lock : locks) {
          lock.close();
        }
      }
      long startedAt = System.nanoTime();
      ProcessorTime before = processorTime.get();
      awaitViews();
      return new Cost(shared, usedSince(before, startedAt, count));
    } catch (SQLException e) {
      throw new IOException("The journal's reader could not be locked out.", e);
    }
  }

  private ProcessorTime usedSince(ProcessorTime before, long startedAt, long count) {
    return processorTime
        .get()
        .since(before.plus(idlePerSecond, secondsSince(startedAt)), (double) count);
  }

  /** Waits until the journal's reader has caught up. */
  void awaitViews() throws IOException {
    long startedAt = System.nanoTime();
    for (var database : databases) {
      try (Connection connection = database.connect()) {
        while (Sql.exists(connection, UNREAD)) {
          if (System.nanoTime() - startedAt > CATCH_UP_TIMEOUT.toNanos()) {
            throw new IOException("The journal's reader does not catch up.");
          }
          RetryPause.of(Duration.ofMillis(100));
        }
      } catch (SQLException e) {
        throw new IOException("The offset of the views could not be read.", e);
      }
    }
  }

  /** Also logs the most frequent statements, which explain a count that is too high. */
  private int countSince(Multiset<String> before) throws IOException {
    Multiset<String> sent =
        Multisets.copyHighestCountFirst(Multisets.difference(statements(), before));
    sent.entrySet().stream()
        .limit(LOGGED_STATEMENTS)
        .forEach(it -> ProgressLog.print(it.getCount() + " x " + it.getElement()));
    return sent.size();
  }

  private Multiset<String> statements() throws IOException {
    Multiset<String> all = HashMultiset.create();
    for (var database : databases) {
      try (Connection connection = database.connect()) {
        Sql.forEach(
            connection, STATEMENTS, row -> all.add(row.getString("text"), row.getInt("calls")));
      } catch (SQLException e) {
        throw new IOException("The statements could not be counted.", e);
      }
    }
    return all;
  }

  private static double secondsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e9;
  }
}
