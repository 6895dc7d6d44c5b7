package io.signalbox.runtime.run.timer;

import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.ViewSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.cluster.typed.Subscribe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single mechanism for timers, crash recovery and lost messages. It pings entities that are
 * due, and pings all active entities when it starts and when a node is lost. If more are due than
 * fit in a batch, tenants are served round-robin. After a change of the rules, it also pings the
 * runs that have open approvals, and after a freeze or the end of a copy those that wait for an
 * agent, a child run or an outcome.
 */
public final class WakeService {
  /** The commands of the wake-up service. */
  public sealed interface Command {}

  /** Pings all currently active entities, because in-memory state may have been lost. */
  public record SweepAll() implements Command, Sent {}

  /** A node has left the cluster, and its in-memory state is lost. */
  record NodeLost() implements Command {}

  // A ping may have been routed to the lost node before all nodes knew of the loss.
  private static final Duration SECOND_SWEEP_DELAY = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(WakeService.class);

  private final ActorSystem<?> system;
  private final Database database;
  private final ViewSettings.WakerSettings settings;
  private final WakeTableReader rows;
  private final Consumer<WakePing> entities;
  private final ExponentialBackoff backoff;
  private final BackgroundLoops polling;
  private BackgroundLoops sweeping;

  // This is true while more entities are due than fit in a batch.
  private boolean backlogged;
  private int failures;

  private WakeService(
      ActorSystem<?> system,
      Database database,
      ViewSettings settings,
      Duration recheckInterval,
      Consumer<WakePing> entities) {
    this.system = system;
    this.database = database;
    this.settings = settings.waker();
    this.rows = new WakeTableReader(settings, recheckInterval);
    this.entities = entities;
    this.backoff = new ExponentialBackoff(settings.minBackoff(), settings.maxBackoff());
    this.polling = new BackgroundLoops(system);
    this.sweeping = new BackgroundLoops(system);
  }

  /**
   * Starts the cluster singleton. Sharding for the entities must already be initialized.
   *
   * @param recheckInterval the time within which a run is due while it waits for an agent or a
   *     child
   */
  public static ActorRef<Command> start(
      ActorSystem<?> system, Database database, ViewSettings settings, Duration recheckInterval) {
    Behavior<Command> waker =
        Behaviors.setup(
            context -> {
              ActorRef<MemberRemoved> nodeLost =
                  context.messageAdapter(MemberRemoved.class, _ -> new NodeLost());
              Cluster.get(context.getSystem())
                  .subscriptions()
                  .tell(Subscribe.create(nodeLost, MemberRemoved.class));
              return create(
                  database,
                  settings,
                  recheckInterval,
                  viaSharding(ClusterSharding.get(context.getSystem())));
            });
    SupervisorStrategy restart =
        SupervisorStrategy.restartWithBackoff(settings.minBackoff(), settings.maxBackoff(), 0.2);
    return ClusterSingleton.get(system)
        .init(
            SingletonActor.of(Behaviors.supervise(waker).onFailure(restart), "waker")
                .withSettings(
                    ClusterSingletonSettings.create(system).withRole(NodeRole.RUNTIME.text())));
  }

  private static Consumer<WakePing> viaSharding(ClusterSharding sharding) {
    return ping -> {
      if (ping.kind().equals("run")) {
        sharding
            .entityRefFor(RunCommand.KEY, ping.entityId())
            .tell(new RunCommand.Wake(ping.seenAt()));
      } else {
        sharding
            .entityRefFor(SessionCommand.KEY, ping.entityId())
            .tell(new SessionCommand.Wake(ping.seenAt()));
      }
    };
  }

  /** Creates a service that pings through {@code entities}, which must be thread-safe. */
  public static Behavior<Command> create(
      Database database,
      ViewSettings settings,
      Duration recheckInterval,
      Consumer<WakePing> entities) {
    return Behaviors.setup(
        context ->
            new WakeService(context.getSystem(), database, settings, recheckInterval, entities)
                .start());
  }

  private Behavior<Command> start() {
    startSweep(false);
    String sql = "select min(next_check) from wake where next_check <= now()";
    PolledQuery due =
        database
            .poller()
            .register(
                "wake-ups",
                settings.interval(),
                sql,
                "select min(due) from approval_sweep where due <= now()",
                "select min(due) from freeze_sweep where due <= now()");
    var round = due.when(due::mayHaveRows, this::poll);
    polling.repeat(Duration.ZERO, settings.interval(), "Could not ping the due entities", round);
    return Behaviors.receive(Command.class)
        .onAnyMessage(command -> startSweep(command instanceof NodeLost))
        .onSignal(PreRestart.class, _ -> stop())
        .onSignal(PostStop.class, _ -> stop())
        .build();
  }

  private Behavior<Command> stop() {
    polling.stop();
    sweeping.stop();
    return Behaviors.same();
  }

  /** Pings the entities that are due, and returns the pause before the next poll. */
  private Duration poll() {
    List<WakePing> swept;
    List<WakePing> due;
    try {
      swept = database.callBlocking(rows::claimSwept);
      swept.forEach(entities);
      due = database.callBlocking(it -> rows.claimDue(it, backlogged));
    } catch (SQLException e) {
      LOG.warn("Could not read the due wake-ups, retrying: {}", e.toString());
      return backoff.after(++failures);
    }
    failures = 0;
    due.forEach(entities);
    backlogged = due.size() == settings.batch();
    return backlogged || !swept.isEmpty() ? settings.sweepInterval() : settings.interval();
  }

  /** Starts a sweep, which replaces the one in progress. */
  private Behavior<Command> startSweep(boolean isRepeated) {
    sweeping.stop();
    sweeping = new BackgroundLoops(system);
    String onFailure = "Could not ping the active entities, retrying";
    sweeping.repeat(Duration.ZERO, settings.interval(), onFailure, new Sweep(isRepeated)::step);
    return Behaviors.same();
  }

  /** Pings all active entities, a batch in each step. */
  private final class Sweep {
    private boolean isRepeated;
    private WakeTableReader.Position position = WakeTableReader.Position.START;

    /** The point up to which the wake-up table must be complete, or empty before the first step. */
    private String mark = "";

    /** How often the sweep may still wait for the views to reach that point. */
    private long remainingChecks;

    Sweep(boolean isRepeated) {
      this.isRepeated = isRepeated;
    }

    Duration step() throws SQLException {
      if (mark.isEmpty()) {
        mark = database.callBlocking(rows::currentMark);
        remainingChecks = settings.sweepTimeout().dividedBy(settings.sweepInterval());
      }
      if (remainingChecks > 0 && !database.callBlocking(it -> rows.caughtUp(it, mark))) {
        remainingChecks--;
        return settings.sweepInterval();
      }
      remainingChecks = 0;
      WakeTableReader.Active active = database.callBlocking(it -> rows.active(it, position));
      active.readPings().forEach(entities);
      if (active.readPings().size() == settings.batch()) {
        position = active.last();
        return settings.sweepInterval();
      }
      Duration pause = isRepeated ? SECOND_SWEEP_DELAY : BackgroundLoops.NEVER;
      isRepeated = false;
      position = WakeTableReader.Position.START;
      mark = "";
      return pause;
    }
  }

  /** The wake-up service's queries on the wake-up table. */
  private record WakeTableReader(ViewSettings settings, Duration recheckInterval) {
    // A run that waits for consent is also pinged before it is due, which must not delay its
    // timers.
    private static final String POSTPONE =
        """
        update wake w set attempts = w.attempts + 1,
          next_check = least(case when w.due > now() then w.due end, now() + make_interval(secs =>
            least(?, ? * power(2, least(w.attempts, 30))) * (1 + random() / 5)))
        from due
        where w.kind = due.kind and w.entity_id = due.entity_id
        returning w.kind, w.entity_id, w.seen_at
        """;
    private static final String DUE =
        """
        with due as (select kind, entity_id from wake where next_check <= now()
          order by next_check limit ? for update skip locked)
        """
            + POSTPONE;
    // This query steps through the tenants by index, so its cost grows with the number of tenants
    // that have waiting entities.
    private static final String DUE_ROUND_ROBIN =
        """
        with recursive tenant (name) as (
          select min(split_part(entity_id, '|', 1)) from wake
          union all
          select (select min(split_part(w.entity_id, '|', 1)) from wake w
            where split_part(w.entity_id, '|', 1) > tenant.name)
          from tenant where tenant.name is not null),
        due as (select kind, entity_id from tenant cross join lateral (
            select kind, entity_id, next_check, row_number() over (order by next_check) as turn
            from wake where split_part(entity_id, '|', 1) = tenant.name and next_check <= now()
            order by next_check limit ?) first
          order by turn, next_check limit ?)
        """
            + POSTPONE;
    private static final String SWEPT =
        nextPage(
                "approval_sweep",
                """
                select distinct run, tenant || '|' || run as entity_id from approval_view
                where tenant = s.tenant and status = 'open' and run > s.after_run order by run limit 100
                """)
            + ", "
            + nextPage(
                "freeze_sweep",
                """
                select entity_id as run, entity_id from (
                  select entity_id from wake
                  where kind = 'run' and split_part(entity_id, '|', 1) = s.tenant and due <= now() + make_interval(secs => ?)
                  union select tenant || '|' || id from run_view
                  where tenant = s.tenant and jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")')) runs
                where entity_id > s.after_run order by entity_id limit ?
                """);

    private static final String ACTIVE =
        """
        select kind, entity_id, seen_at, next_check from wake
        where (next_check, kind, entity_id) > (?, ?, ?) and next_check <= now() + make_interval(secs => ?)
        order by next_check, kind, entity_id limit ?
        """;
    private static final String CAUGHT_UP =
        """
        select (select settled_xid()) >= cast(? as xid8)
          and (select true from event_journal_live j
            where (j.xid, j.ordering) > (o.xid, o.ordering) and j.xid < cast(? as xid8)
            order by j.xid, j.ordering limit 1) is null as caught_up
        from view_offset o where o.name = 'views'
        """;
    private static final String MARK = "select end_position() as mark";

    /** Returns the subqueries that take the next runs of one of a table's sweeps. */
    private static String nextPage(String table, String runs) {
      return """
          %1$s_next as (select * from %1$s where due <= now() order by due limit 1 for update skip locked),
          %1$s_page as (select r.* from %1$s_next s cross join lateral (%2$s) r),
          %1$s_continued as (update %1$s set after_run = (select max(run) from %1$s_page), due = now()
            where (tenant, delay) in (select tenant, delay from %1$s_next) and exists (select from %1$s_page)),
          %1$s_ended as (delete from %1$s
            where (tenant, delay) in (select tenant, delay from %1$s_next) and not exists (select from %1$s_page))
          """
          .formatted(table, runs);
    }

    /**
     * Returns the next runs that must look at changed rules. The row number 0 makes a run repeat
     * none of its effects.
     */
    List<WakePing> claimSwept(Connection connection) throws SQLException {
      String sql =
          "with "
              + SWEPT
              + "select 'run' as kind, entity_id, 0 as seen_at from"
              + " (table approval_sweep_page union all table freeze_sweep_page) pages";
      double seconds = recheckInterval.toMillis() / 1000.0;
      return query(connection, sql, WakeTableReader::readPing, seconds, settings.waker().batch());
    }

    /** The position of a sweep in the table. */
    record Position(OffsetDateTime nextCheck, String kind, String entityId) {
      static final Position START = new Position(OffsetDateTime.MIN, "", "");
    }

    /** A batch of active entities and the position at which the next batch begins. */
    record Active(List<WakePing> readPings, Position last) {
      Active {
        readPings = List.copyOf(readPings);
      }
    }

    /**
     * Returns the entities that are due now, and postpones each with a growing backoff.
     *
     * @param roundRobin whether to serve tenants round-robin instead of by due time
     */
    List<WakePing> claimDue(Connection connection, boolean roundRobin) throws SQLException {
      ViewSettings.WakerSettings waker = settings.waker();
      int batch = waker.batch();
      double max = waker.maxBackoff().toMillis() / 1000.0;
      double min = waker.minBackoff().toMillis() / 1000.0;
      return roundRobin
          ? query(connection, DUE_ROUND_ROBIN, WakeTableReader::readPing, batch, batch, max, min)
          : query(connection, DUE, WakeTableReader::readPing, batch, max, min);
    }

    /**
     * Returns the next active entities after the given position. An entity with work in progress
     * always has an early due time. The many that wait for a distant time have lost nothing.
     */
    Active active(Connection connection, Position after) throws SQLException {
      ViewSettings.WakerSettings waker = settings.waker();
      List<WakePing> pings = new ArrayList<>();
      List<Position> positions =
          query(
              connection,
              ACTIVE,
              row -> {
                pings.add(readPing(row));
                var nextCheck = row.getObject("next_check", OffsetDateTime.class);
                return new Position(nextCheck, row.getString("kind"), row.getString("entity_id"));
              },
              after.nextCheck(),
              after.kind(),
              after.entityId(),
              2 * waker.maxBackoff().toMillis() / 1000.0,
              waker.batch());
      return new Active(pings, positions.isEmpty() ? after : positions.getLast());
    }

    /** Returns a transaction id that is greater than that of everything written so far. */
    String currentMark(Connection connection) throws SQLException {
      return query(connection, MARK, row -> row.getString("mark")).getFirst();
    }

    /**
     * Returns whether the views, and therefore this table, contain everything written before the
     * mark.
     */
    boolean caughtUp(Connection connection, String mark) throws SQLException {
      return query(connection, CAUGHT_UP, row -> row.getBoolean("caught_up"), mark, mark)
          .contains(true);
    }

    private <T> List<T> query(
        Connection connection, String sql, Sql.RowMapper<T> mapper, Object... parameters)
        throws SQLException {
      return Sql.queryWithin(connection, settings.statementTimeout(), sql, mapper, parameters);
    }

    private static WakePing readPing(ResultSet row) throws SQLException {
      return new WakePing(
          row.getString("kind"), row.getString("entity_id"), row.getLong("seen_at"));
    }
  }
}
