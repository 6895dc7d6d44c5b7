package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.RunId;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies runs that may have crashed a node. A slow decision is recorded in the database and
 * deleted when it ends, so a remaining row counts the decisions that were in progress when their
 * node died (see {@link #deadly}). Runs with fast decisions cause no statements.
 */
public final class LongTurns {
  private static final Logger LOG = LoggerFactory.getLogger(LongTurns.class);
  private static final int DEATHS = 2;
  private static final Duration EVERY = Duration.ofMillis(200);

  /** The rows of other nodes are read at least once in this many polls. */
  private static final int OTHERS = 5;

  private final Database database;
  private final Map<RunId, Long> underWay = new ConcurrentHashMap<>();
  private final Set<RunId> over = ConcurrentHashMap.newKeySet();
  private final Set<RunId> noted = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean looking = new AtomicBoolean();
  private volatile Map<RunId, Integer> known = Map.of();
  private int looks;

  private LongTurns(Database database) {
    this.database = database;
  }

  /** Starts a detector, which first reads the rows that dead nodes left. */
  public static LongTurns watch(ActorSystem<?> system, Database database) {
    LongTurns turns = new LongTurns(database);
    turns.look();
    system
        .scheduler()
        .scheduleWithFixedDelay(
            EVERY, EVERY, () -> database.threads().execute(turns::look), system.executionContext());
    return turns;
  }

  /** Marks the start of a decision. It ends with {@link #end} or with the node. */
  void begin(RunId run) {
    underWay.putIfAbsent(run, System.nanoTime());
  }

  void end(RunId run) {
    underWay.remove(run);
  }

  /** Resets the run's crash count. */
  void forget(RunId run) {
    over.add(run);
  }

  /**
   * Returns whether a node died during this run's decision twice since a slow decision last
   * finished.
   */
  boolean deadly(RunId run) {
    return known.getOrDefault(run, 0) - (noted.contains(run) ? 1 : 0) >= DEATHS;
  }

  private void look() {
    if (looking.compareAndSet(false, true)) {
      try {
        if (looks++ % OTHERS != 0 && underWay.isEmpty() && noted.isEmpty() && over.isEmpty()) {
          return;
        }
        database.now(
            connection -> {
              strikeOut(connection);
              note(connection);
              known = read(connection);
              return true;
            });
      } catch (SQLException e) {
        LOG.debug("Slow run decisions could not be recorded and will be retried: {}", e.toString());
      } finally {
        looking.set(false);
      }
    }
  }

  private void note(Connection connection) throws SQLException {
    long since = System.nanoTime() - EVERY.toNanos();
    for (Map.Entry<RunId, Long> turn : underWay.entrySet()) {
      if (turn.getValue() - since < 0 && noted.add(turn.getKey())) {
        update(
            connection,
            "insert into long_turn (tenant, run) values (?, ?) on conflict (tenant, run) do update"
                + " set begun = long_turn.begun + 1, at = now()",
            turn.getKey());
      }
    }
  }

  private void strikeOut(Connection connection) throws SQLException {
    Set<RunId> ended = new HashSet<>(over);
    noted.stream().filter(run -> !underWay.containsKey(run)).forEach(ended::add);
    for (RunId run : ended) {
      update(connection, "delete from long_turn where tenant = ? and run = ?", run);
      noted.remove(run);
      over.remove(run);
    }
  }

  private static void update(Connection connection, String sql, RunId run) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, run.tenant());
      statement.setString(2, run.id());
      statement.executeUpdate();
    }
  }

  private static Map<RunId, Integer> read(Connection connection) throws SQLException {
    Map<RunId, Integer> found = new HashMap<>();
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select tenant, run, begun from long_turn where at > now() - interval '1 day'")) {
      while (row.next()) {
        found.put(new RunId(row.getString(1), row.getString(2)), row.getInt(3));
      }
    }
    return found;
  }
}
