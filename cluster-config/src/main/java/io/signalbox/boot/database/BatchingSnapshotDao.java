package io.signalbox.boot.database;

import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.EncryptedSnapshot;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.support.cluster.FreshEntityIds;
import io.signalbox.protocol.support.cluster.RecoveryGuard;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.entity.RunSnapshotSerializer;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.StatementBatcher;
import java.io.NotSerializableException;
import java.sql.Connection;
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
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.Tuple2;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;
import slick.jdbc.JdbcBackend;
import slick.jdbc.JdbcProfile;

/**
 * The plugin's snapshot DAO with a batched lookup. One statement finds out for many entities
 * whether they have a snapshot, which most do not, and otherwise their highest sequence number
 * (decision 0013).
 */
public final class BatchingSnapshotDao extends DefaultSnapshotDao {
  private static final StatementBatcher.Limits BOUNDS =
      new StatementBatcher.Limits(2, 500, 100_000);
  // The snapshot of an erased entity cannot be decrypted, but its rows can always be read.
  static final String STATE =
      """
      select k.master, k.wrapped, coalesce(
        (select -1 from snapshot where persistence_id = q.id and k.is_erased is not true limit 1),
        (select sequence_number from event_journal_live where persistence_id = q.id order by sequence_number desc limit 1),
        0) as highest
      from unnest(?::text[]) with ordinality q(id, n) left join lateral (
        select master, wrapped, wrapped is null as is_erased from content_key where persistence_id = q.id limit 1) k on true
      order by n
      """;

  private static final long SNAPSHOT = -1;

  private static final RunSnapshotSerializer RUNS = new RunSnapshotSerializer();

  /** An entity's highest sequence number or the snapshot marker, and its content key. */
  private record StoredState(long highest, Optional<ContentCipher> key) {}

  private final StatementBatcher<String, StoredState> states;
  private final EntityKeyExchange keyExchange;
  private final ContentKeyStore keys;
  private final SequenceNumberCache sequenceCache;
  private final FreshEntityIds freshIds;

  /** The plugin calls this constructor through the setting {@code jdbc-snapshot-store.dao}. */
  public BatchingSnapshotDao(
      JdbcBackend.JdbcDatabaseDef database,
      JdbcProfile profile,
      SnapshotConfig settings,
      Serialization serialization,
      ExecutionContext threads,
      Materializer materializer) {
    super(database, profile, settings, serialization, threads, materializer);
    this.sequenceCache = SequenceNumberCache.of(serialization.system());
    this.freshIds = FreshEntityIds.of(serialization.system());
    this.keyExchange = EntityKeyExchange.of(serialization.system());
    this.keys = ContentKeyStore.of(serialization.system());
    var executor =
        StatementBatcher.viaQueueOf(
            serialization.system().dispatcher(), StatementBatcher.threads("awake", BOUNDS.lanes()));
    this.states =
        new StatementBatcher<>(
            () -> database.source().createConnection(), executor, BOUNDS, this::loadStates);
  }

  /** Returns each entity's state, and passes any content keys to their entities. */
  private List<StoredState> loadStates(Connection connection, List<String> ids)
      throws SQLException {
    List<StoredState> found = new ArrayList<>(ids.size());
    Sql.RowHandler collect =
        row -> {
          String master = row.getString("master");
          Optional<Optional<ContentCipher>> key = Optional.empty();
          if (master != null) {
            // An entity whose key is not offered is set aside, and the others in the batch recover.
            String id = ids.get(found.size());
            key =
                UnreadableRows.read(
                    "content_key",
                    id,
                    () -> keys.unwrap(master, Optional.ofNullable(row.getBytes("wrapped"))));
            key.ifPresent(it -> keyExchange.offerRecoveredKey(id, it));
          }
          found.add(new StoredState(row.getLong("highest"), key.flatMap(it -> it)));
        };
    Sql.forEach(connection, Sql.PLAN_ONCE + STATE, collect, ids);
    return found;
  }

  @Override
  public Future<Option<Tuple2<SnapshotMetadata, Object>>> latestSnapshot(String persistenceId) {
    if (freshIds.take(persistenceId)) {
      sequenceCache.put(persistenceId, 0);
      return Future.successful(Option.empty());
    }
    CompletionStage<Option<Tuple2<SnapshotMetadata, Object>>> found =
        states
            .submit(persistenceId)
            .thenCompose(
                state -> {
                  if (state.highest() == SNAPSHOT) {
                    // An abandoned recovery may have left an outdated number.
                    var _ = sequenceCache.take(persistenceId);
                    return FutureConverters.asJava(super.latestSnapshot(persistenceId))
                        .thenApply(
                            snapshot -> snapshot.flatMap(it -> open(it._1(), it._2(), state.key())))
                        .exceptionally(failure -> withoutSnapshot(persistenceId, failure));
                  }
                  sequenceCache.put(persistenceId, state.highest());
                  return CompletableFuture.completedStage(Option.empty());
                });
    return FutureConverters.asScala(found);
  }

  @Override
  public Future<BoxedUnit> save(SnapshotMetadata metadata, Object snapshot) {
    return snapshot instanceof RecoveryGuard.WithheldSnapshot
        ? Future.successful(BoxedUnit.UNIT)
        : super.save(metadata, snapshot);
  }

  /**
   * Drops a run's snapshot that lacks facts. Others stay encrypted, so that the entity takes its
   * key.
   */
  private static Option<Tuple2<SnapshotMetadata, Object>> open(
      SnapshotMetadata metadata, Object stored, Optional<ContentCipher> key) {
    Object snapshot = key.map(it -> decryptRun(stored, it)).orElse(stored);
    return snapshot instanceof RunSnapshot run && run.lacksFacts()
        ? Option.empty()
        : Option.apply(
            new Tuple2<>(
                metadata, new RecoveryGuard.LoadedSnapshot(metadata.sequenceNr(), stored)));
  }

  private static Object decryptRun(Object stored, ContentCipher key) {
    try {
      return stored instanceof EncryptedSnapshot it && it.stateName().equals(RUNS.manifest(it))
          ? it.decrypt(RUNS, key)
          : stored;
    } catch (NotSerializableException | RuntimeException _) {
      return stored; // The entity reports that its snapshot cannot be read.
    }
  }

  private static Option<Tuple2<SnapshotMetadata, Object>> withoutSnapshot(
      String persistenceId, Throwable failure) {
    LoggerFactory.getLogger(BatchingSnapshotDao.class)
        .warn(
            "The snapshot of {} cannot be loaded, so its journal is replayed: {}",
            persistenceId,
            failure.toString());
    return Option.empty();
  }
}
