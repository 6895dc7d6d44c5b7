package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.erasure.JournalRemover.Requester;
import io.signalbox.runtime.run.journal.RunRowReader;
import io.signalbox.runtime.run.recording.ReplayTable;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Erases one run with all its copies and descendants. The work is noted in the table {@code
 * run_cleanup} first, so that any node completes it after a failure. Methods block.
 */
record RunContentEraser(
    ClusterSharding sharding, Database database, ContentKeyStore keys, JournalRemover journals) {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Adds each run and session to the list {@code erased} or {@code refused} of the result. */
  void erase(RunId run, Requester requester, ObjectNode result) {
    JsonNode listed = result.path("erased");
    boolean isListed =
        listed.valueStream().anyMatch(it -> it.path("run").asText().equals(run.id()));
    if (isListed) {
      return; // The request selected both this run and one of its ancestors.
    }
    Optional<String> rejection = database.callOrRefuse(it -> begin(it, run, requester));
    if (rejection.isEmpty()) {
      // The named sessions can only be read while the run has its key.
      RunFootprint footprint = database.callOrRefuse(it -> RunFootprint.of(it, keys, run));
      rejection = recordErasure(run, requester);
      if (rejection.isEmpty()) {
        eraseRelated(run, footprint, requester, result);
      }
    }
    rejection.ifPresent(reason -> ContentEraser.refuse(result, "run", run.id(), reason));
    // Suites and replays keep their copies after retention has deleted the run, and also those of
    // a run without a key.
    if (rejection.isEmpty()
        || database
            .callOrRefuse(it -> LegalHoldTable.findCovering(it, run.tenant(), run.id()))
            .isEmpty()) {
      new SuiteErasure(database, run.tenant(), requester).eraseSource("run:" + run.id(), result);
      eraseReplays(run.tenant(), run.id(), requester, result);
    }
    database.callOrRefuse(it -> RunCleanupTable.remove(it, run, RunCleanupTable.ERASE));
  }

  private Optional<String> begin(Connection connection, RunId run, Requester requester)
      throws SQLException {
    Optional<String> obstacle = findObstacle(connection, keys, run);
    if (obstacle.isEmpty()) {
      RunCleanupTable.addErasure(connection, run, requester);
    }
    return obstacle;
  }

  /** Returns why the run cannot be erased, whatever its state. */
  static Optional<String> findObstacle(Connection connection, ContentKeyStore keys, RunId run)
      throws SQLException {
    Optional<String> hold = LegalHoldTable.findCovering(connection, run.tenant(), run.id());
    if (hold.isPresent()) {
      return Optional.of("The legal hold " + hold.get() + " keeps this run.");
    }
    // A logged call gets its key when the command makes it a run.
    boolean getsKey =
        keys.isEnabled() && new RunRowReader(connection, keys).findCall(run).isPresent();
    // A deleted run has no row for its key, but may have left children and sessions to erase.
    boolean hadKey = keys.isEnabled() && new JournalMetadata(connection).isErasedOrDeleted(run);
    if (!getsKey && !hadKey && keys.isErased(connection, "run|" + run.text()).isEmpty()) {
      return Optional.of(
          "There is no such run, or it began without a content key and can only be deleted.");
    }
    return Optional.empty();
  }

  RunReply control(RunId run, RunCommand.Verb verb, Requester requester) {
    var entity = sharding.entityRefFor(RunCommand.KEY, run.text());
    Optional<String> reason = Optional.of(requester.reason());
    return Blocking.await(
        entity.<RunReply>ask(
            to -> new RunCommand.Control(verb, requester.by(), reason, Optional.empty(), to),
            TIMEOUT));
  }

  private Optional<String> recordErasure(RunId run, Requester requester) {
    RunReply reply = control(run, RunCommand.Verb.ERASE, requester);
    return reply instanceof RunReply.Refused refused
            && !database.callOrRefuse(it -> new JournalMetadata(it).isErasedOrDeleted(run))
        ? Optional.of(refused.refusal().detail())
        : Optional.empty();
  }

  private void eraseRelated(
      RunId run, RunFootprint footprint, Requester requester, ObjectNode result) {
    List<String> forks =
        database.callOrRefuse(
            connection -> {
              RunCopyTables copies = new RunCopyTables(connection, run);
              copies.removeCopies();
              copies.removeSharedCopies(footprint.events());
              return RunCleanupTable.findForks(connection, run);
            });
    ObjectNode entry = result.withArray("erased").addObject().put("run", run.id());
    ArrayNode shared = entry.putArray("sharedSessions");
    forks.forEach(entry.putArray("forks")::add);
    footprint
        .conversations()
        .forEach(it -> journals.removeConversation(it, requester, Optional.empty()));
    footprint.ownSessions().forEach(it -> eraseSession(it, requester, result));
    for (SessionId session : footprint.namedSessions()) {
      shared.add(name(session));
      deleteIfOnlyErasedRunsUsed(session, requester, result);
    }
    footprint.children().forEach(child -> erase(child, requester, result));
  }

  void eraseSession(SessionId session, Requester requester, ObjectNode result) {
    journals
        .removeSession(session, journals.use(session), requester, Optional.empty())
        .ifPresentOrElse(
            refusal -> ContentEraser.refuse(result, "session", name(session), refusal.detail()),
            () -> {
              result.withArray("erased").addObject().put("session", name(session));
              eraseReplays(session.tenant(), ReplayTable.sourceOf(session), requester, result);
            });
    journals.eraseCases(session, requester, result);
  }

  /** A replay holds copies of its source's content. It has no effects, so it can be cancelled. */
  private void eraseReplays(String tenant, String source, Requester requester, ObjectNode result) {
    for (RunId replay :
        database.callOrRefuse(it -> new ReplayTable(it).eraseCopiesOf(tenant, source))) {
      if (database.callOrRefuse(it -> keys.isErased(it, "run|" + replay.text())).isPresent()) {
        var _ = control(replay, RunCommand.Verb.CANCEL, requester);
        erase(replay, requester, result);
      }
    }
  }

  /** The session is deleted instead of erased, because its callers may use the name again. */
  private void deleteIfOnlyErasedRunsUsed(
      SessionId session, Requester requester, ObjectNode result) {
    JournalMetadata.SessionUse use = journals.use(session);
    Database.Work<Boolean> hasLiveRun =
        connection -> {
          for (RunId run : use.runs()) {
            if (!new JournalMetadata(connection).isErasedOrDeleted(run)) {
              return true;
            }
          }
          return use.runs().isEmpty();
        };
    boolean hasOtherContent = use.isContinued() || database.callOrRefuse(hasLiveRun);
    if (!hasOtherContent) {
      deleteSession(session, use, requester, result);
    }
  }

  /** Deletes a named session with the cases and replays that were made from it. */
  void deleteSession(SessionId session, Requester requester, ObjectNode result) {
    journals.eraseCases(session, requester, result);
    if (deleteSession(session, journals.use(session), requester, result)) {
      eraseReplays(session.tenant(), ReplayTable.sourceOf(session), requester, result);
    }
  }

  private boolean deleteSession(
      SessionId session, JournalMetadata.SessionUse use, Requester requester, ObjectNode result) {
    Optional<Refusal> refusal = journals.deleteNamedSession(session, use, requester);
    refusal.ifPresentOrElse(
        it -> ContentEraser.refuse(result, "session", name(session), it.detail()),
        () -> result.withArray("deleted").addObject().put("session", name(session)));
    return refusal.isEmpty();
  }

  /** Makes every node drop the tenant's parsed text, unless the erasure has removed nothing. */
  void invalidateCaches(String tenant, ObjectNode result) {
    if (!result.path("erased").isEmpty() || result.has("deleted")) {
      String sql =
          "insert into catalog_version (tenant, version) values (?, 1)"
              + " on conflict (tenant) do update set version = catalog_version.version + 1";
      database.callOrRefuse(it -> Sql.update(it, sql, tenant));
    }
  }

  static String name(SessionId session) {
    return session.agent() + "/" + session.session();
  }
}
