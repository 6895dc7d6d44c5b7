package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies runs that may have crashed a node. A slow decision is recorded in the database and
 * deleted when it ends, so a remaining row counts the decisions that were in progress when their
 * node died (see {@link #isSuspect}). Runs with fast decisions cause no statements.
 */
public final class CrashLoopDetector {
  private static final Logger LOG = LoggerFactory.getLogger(CrashLoopDetector.class);
  private static final int CRASH_THRESHOLD = 2;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** While a run is suspect, the rows of other nodes are read once in this many polls. */
  private static final int REFRESH_EVERY = 5;

  private final Database database;
  private final Map<RunId, Long> inProgress = new ConcurrentHashMap<>();
  private final Set<RunId> forgotten = ConcurrentHashMap.newKeySet();
  private final Set<RunId> recorded = ConcurrentHashMap.newKeySet();
  private final PolledQuery suspects;
  private volatile Map<RunId, Integer> crashCounts = Map.of();
  private int polls;

  private CrashLoopDetector(Database database) {
    this.database = database;
    this.suspects =
        database
            .poller()
            .register(
                "crash loops",
                POLL_INTERVAL.multipliedBy(REFRESH_EVERY),
                "select min(begun) from long_turn where at > now() - interval '1 day' and begun >= "
                    + CRASH_THRESHOLD);
  }

  /** Starts a detector, which first reads the rows that dead nodes left. */
  public static CrashLoopDetector watch(ActorSystem<?> system, Database database) {
    CrashLoopDetector detector = new CrashLoopDetector(database);
    detector.poll();
    new BackgroundLoops(system)
        .every(POLL_INTERVAL, "Could not record slow decisions", detector::poll);
    return detector;
  }

  /** Marks the start of a decision. It ends with {@link #end} or with the node. */
  void begin(RunId run) {
    inProgress.putIfAbsent(run, System.nanoTime());
  }

  void end(RunId run) {
    inProgress.remove(run);
  }

  /** Resets the run's crash count. */
  void forget(RunId run) {
    forgotten.add(run);
  }

  /**
   * Returns whether a node died during this run's decision twice since a slow decision last
   * finished.
   */
  boolean isSuspect(RunId run) {
    return crashCounts.getOrDefault(run, 0) - (recorded.contains(run) ? 1 : 0) >= CRASH_THRESHOLD;
  }

  private void poll() {
    boolean hasSuspects =
        suspects.mayHaveRows() || crashCounts.keySet().stream().anyMatch(this::isSuspect);
    boolean isRefreshDue = hasSuspects && polls++ % REFRESH_EVERY == 0;
    if (!isRefreshDue && inProgress.isEmpty() && recorded.isEmpty() && forgotten.isEmpty()) {
      return;
    }
    try {
      database.callBlocking(
          connection -> {
            deleteFinished(connection);
            recordSlowDecisions(connection);
            crashCounts = read(connection);
            return true;
          });
    } catch (SQLException e) {
      LOG.debug("Slow run decisions could not be recorded and will be retried: {}", e.toString());
    }
  }

  private void recordSlowDecisions(Connection connection) throws SQLException {
    long since = System.nanoTime() - POLL_INTERVAL.toNanos();
    for (Map.Entry<RunId, Long> decision : inProgress.entrySet()) {
      if (decision.getValue() - since < 0 && recorded.add(decision.getKey())) {
        update(
            connection,
            "insert into long_turn (tenant, run) values (?, ?) on conflict (tenant, run) do update"
                + " set begun = long_turn.begun + 1, at = now()",
            decision.getKey());
      }
    }
  }

  private void deleteFinished(Connection connection) throws SQLException {
    Set<RunId> ended = new HashSet<>(forgotten);
    recorded.stream().filter(run -> !inProgress.containsKey(run)).forEach(ended::add);
    for (RunId run : ended) {
      update(connection, "delete from long_turn where tenant = ? and run = ?", run);
      recorded.remove(run);
      forgotten.remove(run);
    }
  }

  private static void update(Connection connection, String sql, RunId run) throws SQLException {
    Sql.update(connection, sql, run.tenant(), run.id());
  }

  private static Map<RunId, Integer> read(Connection connection) throws SQLException {
    Map<RunId, Integer> found = new HashMap<>();
    Sql.forEach(
        connection,
        "select tenant, run, begun from long_turn where at > now() - interval '1 day'",
        row ->
            found.put(
                new RunId(row.getString("tenant"), row.getString("run")), row.getInt("begun")));
    return found;
  }
}
