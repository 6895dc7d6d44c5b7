package io.signalbox.boot.database;

import com.google.common.collect.Lists;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.JournalSerializer;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.outage.OutageDetector;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.failover.LostCommitDetector;
import io.signalbox.runtime.run.failover.RecentWrites;
import io.signalbox.runtime.run.failover.RowSummary;
import io.signalbox.runtime.storage.RecentRowCache;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.StatementBatcher;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.jdbc.config.JournalConfig;
import org.apache.pekko.persistence.jdbc.journal.dao.DefaultJournalDao;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Tuple2;
import scala.collection.immutable.List$;
import scala.collection.immutable.Seq;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;
import scala.util.Try;
import slick.jdbc.JdbcBackend;
import slick.jdbc.JdbcProfile;

/**
 * The plugin's journal DAO with its two most frequent statements batched across entities: writing
 * rows, and reading the highest sequence number during recovery. If the database rejects a batch
 * because of one row, each entity's rows are retried separately, so that only the affected entity
 * fails (decision 0013). These statements use only the live partition of the journal (decision
 * 0024).
 */
public final class BatchingJournalDao extends DefaultJournalDao {
  /** With two lanes, the next commit is prepared while one waits for the disk. */
  private static final int LANES = 2;

  private static final int MAX_BATCH_SIZE = 500;
  private static final int MAX_ATTEMPTS = 3;

  /** The SQLSTATEs of a connection that has timed out, is closed, or was ended by the server. */
  private static final List<String> CONNECTION_LOST = List.of("08003", "08006", "57P01");

  /** Stores the keys of new entities atomically with their first rows. */
  private static final String WITH_KEYS =
      "with keys as (insert into content_key (persistence_id, master, wrapped)"
          + " select k.id, ?, k.wrapped from unnest(?::text[], ?::bytea[]) k(id, wrapped)) ";

  /**
   * An entity's first row in a statement must directly follow its last stored row. Otherwise the
   * entity is ahead of the database, as after a failover, or no longer owns its journal, and this
   * expression yields null, which the table rejects. The last row is never archived or purged.
   */
  private static final String NUMBER_IF_NEXT =
      "case when not leading_row or number - 1 = coalesce((select j.sequence_number from"
          + " event_journal_live j where j.persistence_id = id order by j.sequence_number desc"
          + " limit 1), 0) then number end";

  static final String INSERT =
      "insert into event_journal_live (persistence_id, sequence_number, writer,"
          + " write_timestamp, adapter_manifest, event_ser_id, event_ser_manifest, event_payload)"
          + " select id, "
          + NUMBER_IF_NEXT
          + ", writer, at, adapter, serializer, manifest, payload"
          + " from unnest(?::text[], ?::bigint[], ?::text[], ?::bigint[], ?::text[], ?::int[],"
          + " ?::text[], ?::bytea[], ?::boolean[])"
          + " r(id, number, writer, at, adapter, serializer, manifest, payload, leading_row)";

  private static final String NOT_NULL_VIOLATION = "23502";

  /** Every entity persists a {@link JournalRow}, which already has its bytes. */
  private static final JournalSerializer SERIALIZER = new JournalSerializer();

  private static final String HIGHEST =
      "select coalesce((select sequence_number from event_journal_live j where j.persistence_id ="
          + " q.id order by sequence_number desc limit 1), 0) as highest from unnest(?::text[]) with"
          + " ordinality q(id, n) order by n";

  /** The rows of one entity, with its key if they are its first rows. */
  private record EntityRows(String id, List<PersistentRepr> rows, Optional<ContentCipher> cipher) {}

  private final StatementBatcher<EntityRows, Optional<SQLException>> writes;
  private final StatementBatcher<String, Long> highest;
  private final SequenceNumberCache sequenceCache;
  private final EntityKeyExchange keyExchange;
  private final ContentKeyStore keys;
  private final JournalLatency latency;
  private final RecentRowCache recent;
  private final DefaultJournalDao live;
  private final LostCommitDetector detector;
  private final OutageDetector outages;
  private final StatementBatcher.Connections connections;

  /** The plugin calls this constructor through the setting {@code jdbc-journal.dao}. */
  public BatchingJournalDao(
      JdbcBackend.JdbcDatabaseDef database,
      JdbcProfile profile,
      JournalConfig settings,
      Serialization serialization,
      ExecutionContext threads,
      Materializer materializer) {
    super(database, profile, settings, serialization, threads, materializer);
    this.sequenceCache = SequenceNumberCache.of(serialization.system());
    this.keyExchange = EntityKeyExchange.of(serialization.system());
    this.keys = ContentKeyStore.of(serialization.system());
    this.latency = JournalLatency.of(serialization.system());
    this.recent = RecentRowCache.of(serialization.system());
    this.live =
        new DefaultJournalDao(
            database, profile, liveConfig(serialization), serialization, threads, materializer);
    this.detector = LostCommitDetector.of(serialization.system());
    this.outages = DatabaseOutage.of(Adapter.toTyped(serialization.system())).detector();
    this.connections = () -> database.source().createConnection();
    StatementBatcher.Limits bounds =
        new StatementBatcher.Limits(LANES, MAX_BATCH_SIZE, settings.daoConfig().bufferSize());
    var executor =
        StatementBatcher.viaQueueOf(
            serialization.system().dispatcher(), StatementBatcher.threads("journal", LANES));
    this.writes =
        new StatementBatcher<>(
            connections, executor, bounds, (connection, groups) -> commit(connection, groups, 0));
    this.highest =
        new StatementBatcher<>(
            connections,
            StatementBatcher.threads("highest", LANES),
            bounds,
            (connection, ids) ->
                Sql.query(connection, Sql.PLAN_ONCE + HIGHEST, row -> row.getLong("highest"), ids));
  }

  /** Writes the rows of one entity. No entity uses the plugin's tags or metadata. */
  @Override
  public Future<Seq<Try<BoxedUnit>>> asyncWriteMessages(Seq<AtomicWrite> messages) {
    List<PersistentRepr> rows = new ArrayList<>(1);
    messages.foreach(it -> rows.addAll(CollectionConverters.asJava(it.payload())));
    String id = rows.getFirst().persistenceId();
    Optional<ContentCipher> cipher =
        rows.getFirst().sequenceNr() == 1 ? keyExchange.takeNewKey(id) : Optional.empty();
    rows.forEach(it -> recent.add(id, it.sequenceNr(), (JournalRow<?>) it.payload()));
    long startedAt = latency.begin();
    return FutureConverters.asScala(
        writes
            .submit(new EntityRows(id, rows, cipher))
            .whenComplete(
                (_, _) -> {
                  latency.end(startedAt);
                  // An entity that gave up on this write may have looked up its number meanwhile.
                  var _ = sequenceCache.take(id);
                })
            .thenApply(BatchingJournalDao::toResults));
  }

  /** An empty list tells the plugin that all rows were accepted. */
  private static Seq<Try<BoxedUnit>> toResults(Optional<SQLException> rejection) {
    if (rejection.isPresent()) {
      throw new CompletionException(rejection.get());
    }
    return List$.MODULE$.empty();
  }

  private static JournalConfig liveConfig(Serialization serialization) {
    return new JournalConfig(
        ConfigFactory.parseString("tables.event_journal.tableName = event_journal_live")
            .withFallback(serialization.system().settings().config().getConfig("jdbc-journal")));
  }

  /** Reads the archives only for an entity whose live rows begin after the requested number. */
  @Override
  public Source<Try<Tuple2<PersistentRepr, Object>>, NotUsed> messages(
      String persistenceId, long from, long to, long max) {
    return live.messages(persistenceId, from, to, max)
        .asJava()
        .grouped((int) Math.min(max, Integer.MAX_VALUE))
        .flatMapConcat(
            rows ->
                rows.getFirst().isSuccess() && rows.getFirst().get()._1().sequenceNr() > from
                    ? super.messages(persistenceId, from, to, max).asJava()
                    : org.apache.pekko.stream.javadsl.Source.from(rows))
        .asScala();
  }

  @Override
  public Future<Object> highestSequenceNr(String persistenceId, long from) {
    CompletionStage<Long> known =
        sequenceCache
            .take(persistenceId)
            .<CompletionStage<Long>>map(CompletableFuture::completedStage)
            .orElseGet(() -> highest.submit(persistenceId));
    return FutureConverters.asScala(known.thenApply(Object.class::cast));
  }

  /**
   * Writes the rows, and repeats that on another connection if the answer is late or lost. The
   * table's key makes a repetition wait for an attempt that is still open, and rejects it if that
   * attempt has committed.
   */
  private List<Optional<SQLException>> commit(
      Connection connection, List<EntityRows> groups, int failedAttempts) throws SQLException {
    try {
      connection.setNetworkTimeout(Runnable::run, outages.commitTimeoutMillis(failedAttempts));
      return outages.watch(OutageDetector.Path.JOURNAL, () -> write(connection, groups));
    } catch (SQLException e) {
      if (failedAttempts + 1 == MAX_ATTEMPTS
          || !CONNECTION_LOST.contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
    }
    try (Connection other = connections.open()) {
      return commit(other, groups, failedAttempts + 1);
    }
  }

  /**
   * Returns whether an earlier attempt has stored these very rows, which it does all or none. The
   * lock is a write, so the answer waits for a synchronous standby as that attempt would have.
   */
  private static boolean isStored(Connection connection, EntityRows group) throws SQLException {
    PersistentRepr last = group.rows().getLast();
    String sql =
        "select from event_journal_live where persistence_id = ? and sequence_number = ?"
            + " and writer = ? and event_payload = ? for share";
    byte[] payload = SERIALIZER.toBinary(last.payload());
    return Sql.exists(connection, sql, group.id(), last.sequenceNr(), last.writerUuid(), payload);
  }

  /** Writes each group of rows and returns the rejection, if any, for each. */
  private List<Optional<SQLException>> write(Connection connection, List<EntityRows> groups)
      throws SQLException {
    try {
      insert(connection, groups);
      remember(connection, groups);
      return Collections.nCopies(groups.size(), Optional.empty());
    } catch (SQLException e) {
      if (!isRejection(e)) {
        throw e;
      }
      if (groups.size() == 1) {
        if (!isStored(connection, groups.getFirst())) {
          return List.of(Optional.of(onRejected(connection, groups.getFirst(), e)));
        }
        remember(connection, groups);
        return List.of(Optional.empty());
      }
    }
    List<Optional<SQLException>> results = new ArrayList<>(groups.size());
    for (EntityRows group : groups) {
      results.addAll(write(connection, List.of(group)));
    }
    return results;
  }

  private void remember(Connection connection, List<EntityRows> groups) throws SQLException {
    groups.forEach(it -> detector.writes().addAll(Lists.transform(it.rows(), this::summarize)));
    // Connections are aborted before the recent writes are compared with a new server. These rows
    // are therefore either part of that comparison or not acknowledged.
    if (connection.unwrap(Connection.class).isClosed()) {
      throw new SQLException("The database server changed during the write.", "08007");
    }
  }

  private RecentWrites.Write summarize(PersistentRepr row) {
    RowSummary summary = RowSummary.of(((JournalRow<?>) row.payload()).batch());
    return new RecentWrites.Write(row.persistenceId(), row.sequenceNr(), row.writerUuid(), summary);
  }

  private SQLException onRejected(Connection connection, EntityRows group, SQLException rejection)
      throws SQLException {
    if (!NOT_NULL_VIOLATION.equals(rejection.getSQLState())) {
      return rejection;
    }
    PersistentRepr first = group.rows().getFirst();
    detector.compare(connection, first.persistenceId());
    // The database's own message would quote the row.
    return new SQLException(
        "Row %d of %s does not follow the last stored row. The entity recovers from its journal."
            .formatted(first.sequenceNr(), first.persistenceId()),
        NOT_NULL_VIOLATION);
  }

  private void insert(Connection connection, List<EntityRows> groups) throws SQLException {
    List<PersistentRepr> rows = new ArrayList<>();
    List<Boolean> leading = new ArrayList<>();
    for (EntityRows group : groups) {
      rows.addAll(group.rows());
      leading.add(true);
      leading.addAll(Collections.nCopies(group.rows().size() - 1, false));
    }
    List<EntityRows> withKeys =
        groups.stream().filter(group -> group.cipher().isPresent()).toList();
    List<Object> parameters = new ArrayList<>();
    if (!withKeys.isEmpty()) {
      Collections.addAll(
          parameters,
          keys.currentMasterId(),
          Sql.column(withKeys, EntityRows::id),
          withKeys.stream().map(it -> keys.wrap(it.cipher().orElseThrow())).toArray(byte[][]::new));
    }
    Collections.addAll(
        parameters,
        Sql.column(rows, PersistentRepr::persistenceId),
        rows.stream().mapToLong(PersistentRepr::sequenceNr).toArray(),
        Sql.column(rows, PersistentRepr::writerUuid),
        // The plugin's own timestamp is that of the machine, and retention depends on this one.
        Collections.nCopies(rows.size(), NodeClock.SOURCE.millis()).toArray(Long[]::new),
        Sql.column(rows, PersistentRepr::manifest),
        Collections.nCopies(rows.size(), SERIALIZER.identifier()).toArray(Integer[]::new),
        Sql.column(rows, it -> SERIALIZER.manifest(it.payload())),
        rows.stream().map(it -> SERIALIZER.toBinary(it.payload())).toArray(byte[][]::new),
        leading.toArray(Boolean[]::new));
    String sql = withKeys.isEmpty() ? Sql.PLAN_ONCE + INSERT : Sql.PLAN_ONCE + WITH_KEYS + INSERT;
    Sql.execute(connection, sql, parameters.toArray());
  }

  /**
   * Returns whether the database rejected the rows, in which case it stored none of them. An
   * unavailable database (SQLSTATE classes 08, 57, 58 and 53) may have stored them and would not
   * accept a retry now.
   */
  static boolean isRejection(Throwable failure) {
    Optional<SQLException> sql = Optional.empty();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException found && found.getSQLState() != null) {
        sql = Optional.of(found);
      }
    }
    return sql.map(it -> it.getSQLState().matches("(22|23|42|P0).*")).orElse(false);
  }
}
