package io.signalbox.runtime.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.cluster.UnreadableEntityReporter;
import io.signalbox.protocol.support.cluster.UnreadableEntityReporter.Failure;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.BackgroundLoops.PacedRound;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kamon.Kamon;
import kamon.metric.Metric;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of entities that are set aside, with a metric and one log line for each. Every
 * node has a copy of the ids, so that a successful recovery needs no statement.
 */
public final class UnreadableEntityTable implements UnreadableEntityReporter.Listener {

  private static final Logger LOG = LoggerFactory.getLogger(UnreadableEntityTable.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(15);
  private static final int MAX_CACHED = 100_000;
  private static final int MAX_LISTED = 1_000;

  private static final Metric.Gauge COUNT =
      Kamon.gauge("signalbox.entities.unreadable", "Entities that are set aside as unreadable");

  private final Database database;
  private final Set<String> listed = ConcurrentHashMap.newKeySet();

  private UnreadableEntityTable(Database database) {
    this.database = database;
  }

  /** Starts recording the failed recoveries of this node's entities. */
  public static void start(ActorSystem<?> system, Database database) {
    UnreadableEntityTable table = new UnreadableEntityTable(database);
    UnreadableEntityReporter.of(system.classicSystem()).setListener(table);
    String sql = "select 1 from unreadable_entity limit 1";
    PolledQuery any = database.poller().register("unreadable entities", REFRESH_INTERVAL, sql);
    COUNT.withoutTags().update(0);
    PacedRound refresh =
        () -> {
          database.callBlocking(table::refresh);
          return REFRESH_INTERVAL;
        };
    String onFailure = "The list of unreadable entities is not updated";
    var round = any.when(() -> any.mayHaveRows() || !table.listed.isEmpty(), refresh);
    new BackgroundLoops(system).repeat(Duration.ZERO, REFRESH_INTERVAL, onFailure, round);
  }

  @Override
  public void onRecovered(String persistenceId, Optional<Failure> failure) {
    if (failure.isPresent()) {
      execute(connection -> insert(connection, persistenceId, failure.get()));
    } else if (listed.contains(persistenceId)) {
      execute(
          connection -> {
            String sql = "delete from unreadable_entity where persistence_id = ?";
            Sql.update(connection, sql, persistenceId);
            return refresh(connection);
          });
    }
  }

  private int insert(Connection connection, String id, Failure failure) throws SQLException {
    if (failure.isSnapshot()) {
      // A snapshot is derived from the journal, which the next recovery reads instead.
      Sql.update(connection, "delete from snapshot where persistence_id = ?", id);
    }
    String sql =
        """
            insert into unreadable_entity as u (persistence_id, tenant, reason)
            values (?, split_part(?, '|', 2), ?) on conflict (persistence_id)
            do update set reason = excluded.reason where u.reason <> excluded.reason
            """;
    int changed = Sql.update(connection, sql, id, id, failure.reason());
    if (changed > 0) {
      LOG.error("{} is set aside because {}.", id, failure.reason(), failure.cause());
    }
    listed.add(id);
    COUNT.withoutTags().update(listed.size());
    return changed;
  }

  private int refresh(Connection connection) throws SQLException {
    String sql = "select persistence_id from unreadable_entity limit ?";
    Set<String> ids =
        Set.copyOf(Sql.query(connection, sql, row -> row.getString("persistence_id"), MAX_CACHED));
    listed.retainAll(ids);
    listed.addAll(ids);
    COUNT.withoutTags().update(ids.size());
    return ids.size();
  }

  private void execute(Database.Work<Integer> work) {
    var result = database.call(work);
    var _ =
        result.exceptionally(
            failure -> {
              LOG.warn("The list of unreadable entities is not updated: {}", failure.toString());
              return 0;
            });
  }

  /** Returns the oldest entries of one tenant, or of all tenants, in the API's format. */
  public static JsonNode list(Connection connection, Optional<String> tenant) throws SQLException {
    String sql =
        "select persistence_id, tenant, reason, found_at from unreadable_entity"
            + " where ? or tenant = ? order by found_at, persistence_id limit ?";
    Sql.RowMapper<ObjectNode> mapper =
        row -> {
          String id = row.getString("persistence_id");
          String[] parts = id.split("\\|", 3);
          return Json.object()
              .put("kind", parts[0].equals("gate") ? "audit-log" : parts[0])
              .put("tenant", row.getString("tenant"))
              .put("id", parts[parts.length - 1].replace('|', '/'))
              .put("detail", UnreadableEntityReporter.refusal(id, row.getString("reason")).detail())
              .put("since", Sql.instant(row, "found_at").toString());
        };
    List<ObjectNode> items =
        Sql.query(connection, sql, mapper, tenant.isEmpty(), tenant.orElse(""), MAX_LISTED + 1);
    ObjectNode page = Json.object().put("more", items.size() > MAX_LISTED);
    items.stream().limit(MAX_LISTED).forEach(page.putArray("items")::add);
    return page;
  }
}
