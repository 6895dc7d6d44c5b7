package io.signalbox.boot.cluster;

import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.cluster.ClusterUpgrade;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.protocol.support.platform.BuildInfo;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import kamon.Kamon;
import kamon.metric.Gauge;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's {@link FormatLevel} equal to the stored one, and finalizes upgrades. The
 * database admits a node under a lock on the level, so a node that starts during a finalization
 * either prevents it or is refused.
 */
public final class FormatLevelStore implements ClusterUpgrade {
  private static final Logger log = LoggerFactory.getLogger(FormatLevelStore.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final Gauge LEVEL =
      Kamon.gauge("signalbox.format.level", "The format level that this node writes").withoutTags();
  private static final Gauge PENDING =
      Kamon.gauge("signalbox.upgrade.pending", "1 if an upgrade is not finalized, otherwise 0")
          .withoutTags();

  private static final String SELECT = "select level from format_level";
  private static final String LAST_RELEASE =
      "select version from release_change order by at desc limit 1";
  private static final String RAISE = "update format_level set level = ? where level < ?";
  private static final String IF_UNUSED =
      " and not exists (select from cluster_node) and not exists (select from event_journal)"
          + " and not exists (select from resource)";
  // A member counts even if it has lost its connection, and a connected node even if it is no
  // member.
  private static final String SELECT_OLDER =
      """
      select address from unnest(?::text[], ?::text[]) as member (address, incarnation)
      where incarnation not in (select incarnation from cluster_node where newest_level >= ?)
      union
      select address from cluster_node
      where newest_level < ? and seen_at > now() - interval '15 s' and node_holds(id)
      order by address
      """;

  private final ActorSystem<?> system;
  private final Database database;
  private final FormatLevel level;
  private final Supplier<UpgradeReport> check;

  private FormatLevelStore(
      ActorSystem<?> system, Database database, Supplier<UpgradeReport> check) {
    this.check = check;
    this.system = system;
    this.database = database;
    this.level = FormatLevel.of(system);
  }

  /**
   * Loads the level and follows it until the node stops. A database that no node has used gets the
   * newest level, so this must precede the node's registration. An older one is raised to {@link
   * FormatLevel#OLDEST}.
   *
   * @throws IOException if a node runs that cannot read that level
   */
  public static FormatLevelStore start(
      ActorSystem<?> system, Database database, Supplier<UpgradeReport> check)
      throws IOException, SQLException {
    FormatLevelStore store = new FormatLevelStore(system, database, check);
    StoredFormatCheck.requireNone(database.callBlocking(FormatLevelStore::prepare));
    store.adopt(database.callBlocking(store::synchronize));
    if (store.isPending()) {
      log.warn(
          "The upgrade is not finalized. Run `signalbox server upgrade finalize` once you no longer need to roll back.");
    }
    Thread.ofVirtual().name("format-level").start(store::follow);
    return store;
  }

  @Override
  public Status status() {
    adopt(database.callOrRefuse(this::synchronize));
    List<String> older = isPending() ? database.callOrRefuse(this::findOlderNodes) : List.of();
    return new Status(level.current(), FormatLevel.NEWEST, !isPending(), older);
  }

  @Override
  public UpgradeReport check() {
    return check.get();
  }

  @Override
  public int finalizeUpgrade() {
    int before = database.callOrRefuse(this::raiseToNewest);
    adopt(FormatLevel.NEWEST);
    return before;
  }

  /** Readies the database for this release, or else returns the nodes that prevent that. */
  private static List<String> prepare(Connection connection) throws SQLException {
    Sql.update(connection, RAISE + IF_UNUSED, FormatLevel.NEWEST, FormatLevel.NEWEST);
    int stored = lockLevel(connection);
    List<String> outdated = StoredFormatCheck.findOutdatedNodes(connection);
    if (!outdated.isEmpty()) {
      return outdated;
    }
    if (stored < FormatLevel.OLDEST) {
      log.warn(
          "This node raises the format level from {} to {}. Going back to a release before 0.7 now needs a backup.",
          stored,
          FormatLevel.OLDEST);
      Sql.update(connection, RAISE, FormatLevel.OLDEST, FormatLevel.OLDEST);
      AuditOutbox.store(
          connection, ClusterUpgrade.auditNote("default", "signalbox", stored, FormatLevel.OLDEST));
    }
    recordRelease(connection, stored);
    return List.of();
  }

  private static int lockLevel(Connection connection) throws SQLException {
    return Sql.single(connection, SELECT + " for update", row -> row.getInt("level"));
  }

  /** Notes the time of an upgrade or a rollback. Releases up to 0.6 left no such note. */
  private static void recordRelease(Connection connection, int stored) throws SQLException {
    String release = BuildInfo.VERSION + BuildInfo.COMMIT.map(it -> " (" + it + ")").orElse("");
    Sql.lock(connection, "release");
    Optional<String> previous =
        Sql.first(connection, LAST_RELEASE, row -> row.getString("version"))
            .or(() -> Optional.of(releaseOfLevel(stored)).filter(_ -> stored < FormatLevel.OLDEST));
    String sql = "insert into release_change (version, previous_version) values (?, ?)";
    if (!previous.equals(Optional.of(release))) {
      Sql.update(connection, sql, release, previous);
    }
  }

  /** Names the release that wrote the stored level. A later one may have run without finalizing. */
  private static String releaseOfLevel(int stored) {
    return switch (stored) {
      case StoredFormatCheck.FIRST_LEVEL -> "0.4 or earlier";
      case 8 -> "0.5";
      default -> "0.6";
    };
  }

  private int raiseToNewest(Connection connection) throws SQLException {
    int stored = lockLevel(connection);
    if (stored >= FormatLevel.NEWEST) {
      return stored;
    }
    List<String> older = findOlderNodes(connection);
    if (!older.isEmpty()) {
      throw RefusalException.conflict(
              "These nodes cannot read format level %d, or are still starting: %s. Upgrade or stop them, and try again."
                  .formatted(FormatLevel.NEWEST, String.join(", ", older)))
          .withCode(ErrorCode.OLDER_NODES_RUNNING);
    }
    Sql.update(connection, RAISE, FormatLevel.NEWEST, FormatLevel.NEWEST);
    return stored;
  }

  private List<String> findOlderNodes(Connection connection) throws SQLException {
    List<Member> members = new ArrayList<>();
    Cluster.get(system).state().getMembers().forEach(members::add);
    return Sql.query(
        connection,
        SELECT_OLDER,
        row -> row.getString("address"),
        members.stream().map(it -> it.address().toString()).toList(),
        members.stream().map(it -> it.uniqueAddress().toString()).toList(),
        FormatLevel.NEWEST,
        FormatLevel.NEWEST);
  }

  private void follow() {
    PolledQuery stored = database.poller().register("format level", INTERVAL, SELECT);
    Future<?> stopped = system.getWhenTerminated().toCompletableFuture();
    while (!stopped.isDone()) {
      Optional<String> polled = stored.awaitNext(INTERVAL).flatMap(PolledQuery.Result::value);
      if (stopped.isDone() || polled.equals(Optional.of(Integer.toString(level.current())))) {
        continue;
      }
      try (Connection connection = database.pool().getConnection()) {
        adopt(synchronize(connection));
      } catch (SQLException e) {
        log.debug("Could not read the format level.", e);
      }
    }
  }

  /** Returns the stored level. A failover can lose a finalization, which is then stored again. */
  private int synchronize(Connection connection) throws SQLException {
    int known = level.current();
    int stored = Sql.single(connection, SELECT, row -> row.getInt("level"));
    if (stored < known) {
      Sql.update(connection, RAISE, known, known);
    }
    return stored;
  }

  private void adopt(int stored) {
    level.raiseTo(stored);
    var _ = LEVEL.update(level.current());
    var _ = PENDING.update(isPending() ? 1 : 0);
  }

  private boolean isPending() {
    return !level.atLeast(FormatLevel.NEWEST);
  }
}
