package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the sessions, conversations and stored responses of deleted runs, and completes
 * interrupted erasures. Any node may run it at any time.
 */
public final class RunRemainsCleaner {

  private static final Logger LOG = LoggerFactory.getLogger(RunRemainsCleaner.class);
  private static final int BATCH_SIZE = 100;
  private static final Optional<JournalDeletion> FINAL = Optional.of(JournalDeletion.FINAL);

  private static final int COPY_BATCH_SIZE = 50;

  private static final String LEASE_COPIES =
      """
      with taken as materialized (select tenant, run, case_id from suite_case_copy
        where due <= now() order by due limit ? for update skip locked)
      update suite_case_copy c set due = now() + interval '1 minute' from taken t
      where (c.tenant, c.run, c.case_id) = (t.tenant, t.run, t.case_id)
      returning c.tenant, c.run, c.actor, c.reason, c.created_at < now() - interval '5 minutes' as old
      """;

  private final Database database;
  private final JournalRemover journals;
  private final RunContentEraser eraser;
  private final ContentKeyStore keys;

  public RunRemainsCleaner(ActorSystem<?> system, Database database, ContentKeyStore keys) {
    this.database = database;
    this.journals = new JournalRemover(system, database, keys);
    this.eraser = new RunContentEraser(ClusterSharding.get(system), database, keys, journals);
    this.keys = keys;
  }

  /** Handles a batch of runs and returns whether more are probably due. This method blocks. */
  public boolean cleanBatch() {
    List<RunCleanupTable.Entry> due =
        database.callOrRefuse(it -> RunCleanupTable.leaseDue(it, BATCH_SIZE));
    for (RunCleanupTable.Entry entry : due) {
      try {
        if (entry.action().equals(RunCleanupTable.ERASE)) {
          completeErasure(entry);
        } else if (deleteRemains(entry)) {
          database.callOrRefuse(it -> RunCleanupTable.remove(it, entry.run(), entry.action()));
        }
      } catch (RuntimeException e) {
        LOG.warn("The cleanup of run {} failed and will be retried: {}", entry.run(), e.toString());
      }
    }
    return cleanCopies() || due.size() == BATCH_SIZE;
  }

  private void completeErasure(RunCleanupTable.Entry entry) {
    ObjectNode result = Json.object();
    eraser.erase(entry.run(), entry.requester(), result);
    eraser.invalidateCaches(entry.run().tenant(), result);
    if (result.has("refused")) {
      LOG.warn(
          "The interrupted erasure of run {} is incomplete. Request it again. It skipped {}",
          entry.run(),
          result.get("refused"));
    }
  }

  /** Returns false if a fork, a legal hold or a busy session postpones some of the work. */
  private boolean deleteRemains(RunCleanupTable.Entry entry) {
    RunId run = entry.run();
    new SuiteErasure(database, run.tenant(), entry.requester())
        .eraseSource("run:" + run.id(), Json.object());
    RunFootprint footprint =
        database.callOrRefuse(
            connection -> {
              new RunCopyTables(connection, run).removeCopies();
              forgetCopy(connection, run);
              return RunFootprint.ofDeleted(connection, run);
            });
    if (footprint.ownSessions().isEmpty() && footprint.conversations().isEmpty()) {
      return true;
    }
    if (!database.callOrRefuse(it -> RunCleanupTable.findForks(it, run)).isEmpty()) {
      return false;
    }
    boolean isComplete = true;
    for (SessionId session : footprint.ownSessions()) {
      var refusal =
          journals.removeSession(session, journals.use(session), entry.requester(), FINAL);
      isComplete &= refusal.isEmpty();
    }
    for (ConversationId conversation : footprint.conversations()) {
      var refusal = journals.removeConversation(conversation, entry.requester(), FINAL);
      isComplete &= refusal.filter(it -> !(it instanceof Refusal.NotFound)).isEmpty();
    }
    return isComplete;
  }

  /** A run to remove. If it is old and does not exist, it will never start. */
  private record Copy(RunId run, JournalRemover.Requester requester, boolean isOld) {}

  /**
   * Removes a batch of the trials and other replays of cases that were erased or deleted, and
   * returns whether more are probably due. It ends each run, and erases it, or deletes it if it has
   * no key.
   */
  private boolean cleanCopies() {
    Sql.RowMapper<Copy> mapper =
        row ->
            new Copy(
                new RunId(row.getString("tenant"), row.getString("run")),
                new JournalRemover.Requester(row.getString("actor"), row.getString("reason")),
                row.getBoolean("old"));
    List<Copy> due =
        database.callOrRefuse(it -> Sql.query(it, LEASE_COPIES, mapper, COPY_BATCH_SIZE));
    for (Copy copy : due) {
      try {
        if (remove(copy)) {
          database.callOrRefuse(it -> forgetCopy(it, copy.run()));
        }
      } catch (RuntimeException e) {
        LOG.warn(
            "The erasure of the replay {} failed and will be retried: {}",
            copy.run(),
            e.toString());
      }
    }
    return due.size() == COPY_BATCH_SIZE;
  }

  private static int forgetCopy(Connection connection, RunId run) throws SQLException {
    String sql = "delete from suite_case_copy where tenant = ? and run = ?";
    return Sql.update(connection, sql, run.tenant(), run.id());
  }

  private boolean remove(Copy copy) {
    RunId run = copy.run();
    if (isRemoved(run)) {
      return true;
    }
    if (database
        .callOrRefuse(it -> LegalHoldTable.findCovering(it, run.tenant(), run.id()))
        .isPresent()) {
      return false;
    }
    if (eraser.control(run, RunCommand.Verb.CANCEL, copy.requester())
        instanceof RunReply.Refused(Refusal.NotFound _)) {
      return copy.isOld();
    }
    if (database.callOrRefuse(it -> keys.isErased(it, "run|" + run.text())).isPresent()) {
      eraser.erase(run, copy.requester(), Json.object());
    } else {
      eraser.control(run, RunCommand.Verb.DELETE, copy.requester());
    }
    return isRemoved(run);
  }

  private boolean isRemoved(RunId run) {
    return database.callOrRefuse(it -> new JournalMetadata(it).isErasedOrDeleted(run));
  }
}
