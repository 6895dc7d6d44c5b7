package io.signalbox.runtime.run.failover;

import com.google.common.collect.Lists;
import io.signalbox.protocol.audit.AuditLogEvent;
import io.signalbox.protocol.audit.AuditLogId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.run.failover.RecentWrites.Write;
import io.signalbox.runtime.storage.Sql;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;
import org.apache.pekko.actor.PoisonPill;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the rows that the database acknowledged to this node with those that it stores. Every
 * entity that lost a row is stopped, so that it recovers from what is stored, and every run that
 * lost one is listed and suspended (decision 33). The methods that take a connection block.
 */
public final class LostCommitDetector implements Extension {
  private static final Logger log = LoggerFactory.getLogger(LostCommitDetector.class);

  private static final ExtensionId<LostCommitDetector> ID = LostCommitDetector::new;

  /** The actor of the audit entries about lost commits. */
  static final String ACTOR = "system:failover";

  private static final int MAX_WRITES = 100_000;
  private static final int ROWS_PER_STATEMENT = 5_000;

  /** A second failover can lose the entries of the first, so they are written again. */
  private static final Duration KEEP_LOSSES = Duration.ofDays(1);

  /**
   * A row that is absent before a later row was archived or deleted on purpose. A row of another
   * writer replaced a lost one, unless it is a deletion record, which names no writer.
   */
  private static final String LOST =
      """
      select w.n, least(coalesce(last.number, 0), w.number - 1) as stored_rows
      from unnest(cast(? as text[]), cast(? as bigint[]), cast(? as text[]))
           with ordinality w (id, number, writer, n)
      left join lateral (select j.sequence_number as number from event_journal_live j
                         where j.persistence_id = w.id
                         order by j.sequence_number desc limit 1) last on true
      where coalesce(last.number, 0) < w.number
         or (select j.writer from event_journal_live j
             where j.persistence_id = w.id and j.sequence_number = w.number
               and j.meta_ser_manifest is null) <> w.writer
      order by w.n
      """;

  private final ActorSystem system;
  private final RecentWrites writes = new RecentWrites(MAX_WRITES);
  private final PendingSuspensions suspensions = new PendingSuspensions();
  private final BlockingQueue<AuditNote> notes = new LinkedBlockingQueue<>(MAX_WRITES);
  private final Deque<RunLoss> recentLosses = new ArrayDeque<>();

  private LostCommitDetector(ActorSystem system) {
    this.system = system;
  }

  public static LostCommitDetector of(ActorSystem system) {
    return ID.get(system);
  }

  public RecentWrites writes() {
    return writes;
  }

  public PendingSuspensions suspensions() {
    return suspensions;
  }

  /** Returns the audit entries that still have to be written. */
  BlockingQueue<AuditNote> notes() {
    return notes;
  }

  /** Compares all recent rows with a new server. The connection must be in auto-commit mode. */
  public synchronized void compareAll(Connection connection) throws SQLException {
    Instant oldest = NodeClock.now().minus(KEEP_LOSSES);
    recentLosses.removeIf(it -> it.details().foundAt().isBefore(oldest));
    AffectedRunTable.insert(connection, recentLosses);
    compare(connection, writes.snapshot());
  }

  /** Compares the rows of one entity, whose next row the database has just refused. */
  public synchronized void compare(Connection connection, String persistenceId)
      throws SQLException {
    compare(
        connection,
        writes.snapshot().stream().filter(it -> it.persistenceId().equals(persistenceId)).toList());
  }

  /** Loads the runs that any node has found to be affected. */
  public void loadSuspensions(Connection connection) throws SQLException {
    var _ = suspensions.refresh(connection);
  }

  private void compare(Connection connection, List<Write> recent) throws SQLException {
    Map<String, Long> storedRows = new HashMap<>();
    Map<String, List<Write>> lost = findLost(connection, recent, storedRows);
    // Retention may have removed every row of a run that was deleted.
    lost.entrySet()
        .removeIf(
            it ->
                it.getValue().getLast().summary().deletion()
                    && storedRows.getOrDefault(it.getKey(), 0L) == 0);
    if (lost.isEmpty()) {
      return;
    }
    Set<Write> all = lost.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    boolean complete = writes.covers(all);
    Instant now = NodeClock.now();
    List<RunLoss> losses = new ArrayList<>();
    lost.forEach(
        (id, rows) ->
            RunLoss.runOf(id)
                .map(run -> RunLoss.of(run, rows, storedRows.getOrDefault(id, 0L), complete, now))
                .ifPresent(losses::add));
    AffectedRunTable.insert(connection, losses);
    suspensions.forgetHandled(losses);
    loadSuspensions(connection);
    writes.removeAll(all);
    recentLosses.addAll(losses);
    while (recentLosses.size() > MAX_WRITES) {
      recentLosses.removeFirst();
    }
    lost.keySet().forEach(this::stopEntity);
    report(all, losses.size(), complete);
  }

  private static Map<String, List<Write>> findLost(
      Connection connection, List<Write> recent, Map<String, Long> storedRows) throws SQLException {
    Map<String, List<Write>> lost = new LinkedHashMap<>();
    for (List<Write> part : Lists.partition(recent, ROWS_PER_STATEMENT)) {
      List<Map.Entry<Write, Long>> found =
          Sql.query(
              connection,
              LOST,
              row -> Map.entry(part.get(row.getInt("n") - 1), row.getLong("stored_rows")),
              Sql.column(part, Write::persistenceId),
              Sql.column(part, it -> Long.toString(it.row())),
              Sql.column(part, Write::writer));
      for (Map.Entry<Write, Long> it : found) {
        String id = it.getKey().persistenceId();
        lost.computeIfAbsent(id, _ -> new ArrayList<>()).add(it.getKey());
        storedRows.merge(id, it.getValue(), Math::min);
      }
    }
    return lost;
  }

  /** Stops the entity if it is in memory here. A message through sharding would start it. */
  private void stopEntity(String persistenceId) {
    String[] typeAndId = persistenceId.split("\\|", 2);
    String name = URLEncoder.encode(typeAndId[1], StandardCharsets.UTF_8).replace("*", "?");
    system
        .actorSelection("/system/sharding/" + typeAndId[0] + "/*/" + name)
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
  }

  private void report(Set<Write> lost, int runs, boolean complete) {
    String caveat =
        complete ? "" : " The loss is older than this node's record, so more are affected.";
    String summary =
        "The database lacks %d journal row(s) that it had acknowledged to this node. They belong to %d run(s) and to other entities.%s"
            .formatted(lost.size(), runs, caveat);
    log.error("{} List the runs with: signalbox problems affected", summary);
    queue(
        AuditNote.failed(AuditNote.NO_TENANT, ACTOR, "database.commits-lost", "database", summary));
    for (Write write : lost) {
      for (AuditLogEvent.Noted change : write.summary().changes()) {
        String entity = write.persistenceId().split("\\|", 2)[1];
        queue(
            AuditNote.failed(
                    AuditLogId.parse(entity).tenant(),
                    ACTOR,
                    "database.change-lost",
                    change.target(),
                    "A failover lost the audit entry of this change, and possibly the change.")
                .with("action", change.action())
                .with("by", change.actor()));
      }
    }
  }

  private void queue(AuditNote note) {
    if (!notes.offer(note)) {
      log.error("Too many audit entries are waiting, so this one is only logged: {}", note);
    }
  }
}
