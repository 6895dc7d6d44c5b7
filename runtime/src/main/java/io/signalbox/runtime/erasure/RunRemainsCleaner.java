package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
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

  private final Database database;
  private final JournalRemover journals;
  private final RunContentEraser eraser;
  private final CaseCopyCleaner copies;

  public RunRemainsCleaner(ActorSystem<?> system, Database database, ContentKeyStore keys) {
    this.database = database;
    this.journals = new JournalRemover(system, database, keys);
    this.eraser = new RunContentEraser(ClusterSharding.get(system), database, keys, journals);
    this.copies = new CaseCopyCleaner(ClusterSharding.get(system), database, keys, eraser);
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
    return copies.cleanBatch() || due.size() == BATCH_SIZE;
  }

  private void completeErasure(RunCleanupTable.Entry entry) {
    ObjectNode result = Json.object();
    eraser.erase(entry.run(), entry.requester(), result);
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
              CaseCopyCleaner.forget(connection, run);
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
      isComplete &=
          journals
              .removeSession(session, journals.use(session), entry.requester(), FINAL)
              .isEmpty();
    }
    for (ConversationId conversation : footprint.conversations()) {
      isComplete &=
          journals
              .removeConversation(conversation, entry.requester(), FINAL)
              .filter(it -> !(it instanceof Refusal.NotFound))
              .isEmpty();
    }
    return isComplete;
  }
}
