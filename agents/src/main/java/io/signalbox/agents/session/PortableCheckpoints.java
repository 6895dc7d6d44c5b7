package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts between the checkpoints of sessions and the histories in recordings. A trial's session
 * begins with such a history, and so reads no other session. Methods that take a journal or the
 * dependencies block.
 */
public final class PortableCheckpoints {
  private static final List<String> FIELDS = List.of("memory", "earlier");

  private PortableCheckpoints() {}

  /** Returns what the session showed its model when this message began, if anything. */
  public static Optional<JsonNode> readBefore(
      SessionJournalReader journals, SessionId session, String key) {
    return SessionCheckpoint.at(
            journals,
            new MessageContext.MessageRef(session, MessageContext.MessageRef.BEFORE + key))
        .map(it -> ((ObjectNode) it).retain(FIELDS));
  }

  /** Returns the replay whose recording has the history of this session, if a replay has it. */
  static Optional<RunId> findReplay(
      SessionId session, Optional<MessageContext> context, Optional<MessageOrigin> origin) {
    return context
        .flatMap(MessageContext::seed)
        .filter(it -> it.session().equals(session))
        .flatMap(_ -> ReplaySessionGuard.replayOf(origin))
        .map(it -> new RunId(session.tenant(), it));
  }

  static Optional<RecordedHistory> findHistory(SessionDependencies dependencies, RunId replay) {
    return dependencies
        .services()
        .replays()
        .find(replay)
        .flatMap(it -> RecordedHistory.in(it.recording().input()));
  }

  /** Returns the replay's history as a checkpoint, and refuses one that is erased or not valid. */
  static JsonNode load(SessionDependencies dependencies, RunId replay) {
    JsonNode conversation =
        findHistory(dependencies, replay)
            .flatMap(RecordedHistory::conversation)
            .orElseThrow(
                () ->
                    RefusalException.invalid("The recording of this replay was erased.")
                        .withCode(ErrorCode.CONTENT_ERASED));
    return Json.tree(
        Blocking.await(dependencies.blobs().externalize(replay.tenant(), parse(conversation))));
  }

  /** A history may come from an edited file, and the session must never journal a broken one. */
  static SessionCheckpoint parse(JsonNode conversation) {
    ObjectNode stored = Json.object();
    FIELDS.forEach(it -> stored.set(it, conversation.get(it)));
    stored.putArray("transcript");
    try {
      SessionCheckpoint checkpoint = Json.MAPPER.treeToValue(stored, SessionCheckpoint.class);
      requireNoNulls(checkpoint);
      // The actor measures and shortens turns, so any turn on which that fails must fail here.
      for (RememberedTurn turn : checkpoint.memory()) {
        var _ = turn.tokens();
        var _ = turn.excerpt(true);
      }
      return checkpoint;
    } catch (IOException | ReflectiveOperationException | RuntimeException _) {
      throw RefusalException.invalid(
          "The recording's history is not valid. Save the case again, or remove input.history from its recording.");
    }
  }

  /** Checks the records and not their JSON, because a constructor may supply an absent field. */
  private static void requireNoNulls(Object value) throws ReflectiveOperationException {
    switch (Objects.requireNonNull(value)) {
      case Record record -> {
        for (RecordComponent component : record.getClass().getRecordComponents()) {
          Method accessor = component.getAccessor();
          accessor.setAccessible(true);
          requireNoNulls(accessor.invoke(record));
        }
      }
      case List<?> items -> {
        for (Object item : items) {
          requireNoNulls(item);
        }
      }
      case Optional<?> it when it.isPresent() -> requireNoNulls(it.get());
      default -> {} // Other values have no parts that can be null.
    }
  }
}
