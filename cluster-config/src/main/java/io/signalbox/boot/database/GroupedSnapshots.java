package io.signalbox.boot.database;

import io.signalbox.protocol.journal.FreshIds;
import io.signalbox.protocol.journal.Seals;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Gather;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.jdbc.config.SnapshotConfig;
import org.apache.pekko.persistence.jdbc.snapshot.dao.DefaultSnapshotDao;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.stream.Materializer;
import scala.Option;
import scala.Tuple2;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import slick.jdbc.JdbcBackend;
import slick.jdbc.JdbcProfile;

/**
 * The plugin's snapshot DAO with a batched lookup. One statement finds out for many entities
 * whether they have a snapshot, which most do not, and otherwise their highest sequence number
 * (decision 0013).
 */
public final class GroupedSnapshots extends DefaultSnapshotDao {
  private static final Gather.Bounds BOUNDS = new Gather.Bounds(2, 500, 100_000);
  // The snapshot of an erased entity cannot be decrypted, but its rows can always be read.
  private static final String STATE =
      "select case when (k.persistence_id is null or k.wrapped is not null)"
          + " and exists (select 1 from snapshot s where s.persistence_id = q.id) then -1"
          + " else coalesce((select sequence_number from event_journal_live j"
          + " where j.persistence_id = q.id order by sequence_number desc limit 1), 0) end,"
          + " k.master, k.wrapped"
          + " from unnest(?::text[]) with ordinality q(id, n)"
          + " left join content_key k on k.persistence_id = q.id order by n";

  private static final long SNAPSHOT = -1;

  private final Gather<String, Long> states;
  private final Seals seals;
  private final ContentKeys keys;
  private final Heads heads;
  private final FreshIds fresh;

  /** The plugin calls this constructor through the setting {@code jdbc-snapshot-store.dao}. */
  public GroupedSnapshots(
      JdbcBackend.JdbcDatabaseDef database,
      JdbcProfile profile,
      SnapshotConfig settings,
      Serialization serialization,
      ExecutionContext threads,
      Materializer materializer) {
    super(database, profile, settings, serialization, threads, materializer);
    this.heads = Heads.of(serialization.system());
    this.fresh = FreshIds.of(serialization.system());
    this.seals = Seals.of(serialization.system());
    this.keys = ContentKeys.of(serialization.system());
    this.states =
        new Gather<>(
            () -> database.source().createConnection(),
            Gather.behind(
                serialization.system().dispatcher(), Gather.threads("awake", BOUNDS.lanes())),
            BOUNDS,
            this::states);
  }

  /**
   * Returns each entity's highest sequence number or the snapshot marker, and passes any content
   * keys to their entities.
   */
  private List<Long> states(Connection c, List<String> ids) throws SQLException {
    try (PreparedStatement s = c.prepareStatement(STATE)) {
      s.setArray(1, c.createArrayOf("text", ids.toArray()));
      try (ResultSet row = s.executeQuery()) {
        List<Long> found = new ArrayList<>(ids.size());
        while (row.next()) {
          String master = row.getString(2);
          if (master != null) {
            seals.woken(
                ids.get(found.size()), keys.unwrap(master, Optional.ofNullable(row.getBytes(3))));
          }
          found.add(row.getLong(1));
        }
        return found;
      }
    }
  }

  @Override
  public Future<Option<Tuple2<SnapshotMetadata, Object>>> latestSnapshot(String persistenceId) {
    if (fresh.take(persistenceId)) {
      heads.found(persistenceId, 0);
      return Future.successful(Option.empty());
    }
    CompletionStage<Option<Tuple2<SnapshotMetadata, Object>>> found =
        states
            .ask(persistenceId)
            .thenCompose(
                state -> {
                  if (state == SNAPSHOT) {
                    return FutureConverters.asJava(super.latestSnapshot(persistenceId));
                  }
                  heads.found(persistenceId, state);
                  return CompletableFuture.completedStage(Option.empty());
                });
    return FutureConverters.asScala(found);
  }
}
