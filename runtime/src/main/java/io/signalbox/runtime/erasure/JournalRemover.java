package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.audit.DeletionRequest;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.conversation.ConversationService;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Erases and deletes sessions and conversations, unless a legal hold covers one of their runs. The
 * entity records the action, and the journal reader then destroys its key or has its rows purged.
 * Methods that return no stage block, and return the reason for a refusal.
 */
public final class JournalRemover {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClusterSharding sharding;
  private final Database database;
  private final ConversationService conversations;

  public JournalRemover(ActorSystem<?> system, Database database, ContentKeyStore keys) {
    this.sharding = ClusterSharding.get(system);
    this.database = database;
    this.conversations = new ConversationService(sharding, database, keys);
  }

  /** The principal that is responsible for a removal, and its reason. */
  record Requester(String by, String reason) {}

  /** Executes a request. The stage fails with a {@link RefusalException} if it is refused. */
  public CompletionStage<Done> delete(DeletionRequest request) {
    return Blocking.runOnVirtualThread(
        () -> {
          Optional<Refusal> refusal =
              switch (request) {
                case DeletionRequest.OfSession it ->
                    deleteNamedSession(
                        it.session(), use(it.session()), new Requester(it.by(), it.reason()));
                case DeletionRequest.OfConversation it ->
                    removeConversation(
                        it.conversation(),
                        new Requester(it.by(), it.reason()),
                        Optional.of(JournalDeletion.FINAL));
              };
          if (request instanceof DeletionRequest.OfSession it
              && refusal.filter(why -> !(why instanceof Refusal.NotFound)).isEmpty()) {
            eraseCases(it.session(), new Requester(it.by(), it.reason()), Json.object());
          }
          if (refusal.isPresent()) {
            throw new RefusalException(refusal.get());
          }
          return Done.getInstance();
        });
  }

  /** Erases the cases that were saved from a session, unless a legal hold keeps the session. */
  void eraseCases(SessionId session, Requester requester, ObjectNode result) {
    Set<RunId> runs = use(session).runs();
    if (database.callOrRefuse(it -> findHold(it, runs, "session")).isEmpty()) {
      new SuiteErasure(database, session.tenant(), requester)
          .eraseSource("session:" + session.agent() + "/" + session.session(), result);
    }
  }

  JournalMetadata.SessionUse use(SessionId session) {
    return database.callOrRefuse(it -> new JournalMetadata(it).use(session));
  }

  /** Deletes the session's history, unless the session has been used since it was read. */
  Optional<Refusal> deleteNamedSession(
      SessionId session, JournalMetadata.SessionUse use, Requester requester) {
    return use.isEmpty()
        ? Optional.of(
            new Refusal.NotFound("There is no session " + session.session() + ".")
                .withCode(ErrorCode.SESSION_NOT_FOUND))
        : removeSession(session, use, requester, Optional.of(JournalDeletion.REUSABLE));
  }

  /** Erases the session, or deletes it if a kind of deletion is given. */
  Optional<Refusal> removeSession(
      SessionId session,
      JournalMetadata.SessionUse use,
      Requester requester,
      Optional<JournalDeletion> deletion) {
    var hold = database.callOrRefuse(it -> findHold(it, use.runs(), "session"));
    if (hold.isPresent()) {
      return hold;
    }
    var entity = sharding.entityRefFor(SessionCommand.KEY, session.text());
    var lastRow = deletion.map(_ -> use.lastRow());
    CompletionStage<SessionCommand.Erased> erased =
        entity.ask(
            to ->
                new SessionCommand.Erase(requester.by(), requester.reason(), deletion, lastRow, to),
            TIMEOUT);
    return Blocking.await(erased).refused().map(Refusal.Conflict::new);
  }

  /** Erases the conversation, or deletes it if a kind of deletion is given. */
  Optional<Refusal> removeConversation(
      ConversationId id, Requester requester, Optional<JournalDeletion> deletion) {
    String missing = "Run %s has no conversation %s.".formatted(id.run().id(), id.name());
    Optional<Refusal> refusal =
        database.callOrRefuse(
            it ->
                new JournalMetadata(it).exists(id)
                    ? findHold(it, Set.of(id.run()), "conversation")
                    : Optional.of(new Refusal.NotFound(missing)));
    if (refusal.isEmpty()) {
      conversations.erase(
          id, new ConversationEventBatch.Erased(requester.by(), requester.reason(), deletion));
    }
    return refusal;
  }

  private static Optional<Refusal> findHold(Connection connection, Set<RunId> runs, String kind)
      throws SQLException {
    for (RunId run : runs) {
      Optional<String> hold = LegalHoldTable.findCovering(connection, run.tenant(), run.id());
      if (hold.isPresent()) {
        return Optional.of(
            new Refusal.Conflict("The legal hold %s keeps this %s.".formatted(hold.get(), kind))
                .withCode(ErrorCode.LEGAL_HOLD));
      }
    }
    return Optional.empty();
  }
}
