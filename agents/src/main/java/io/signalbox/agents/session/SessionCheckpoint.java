package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state from which a forked or rewound session continues.
 *
 * @param replay the replay to which the source session belongs
 */
record SessionCheckpoint(
    List<RememberedTurn> memory,
    CompactedHistory earlier,
    List<SessionView.Entry> transcript,
    Optional<List<String>> home,
    Optional<String> replay) {
  /** The size of the turns in one journal row, unless a single turn is larger. */
  static final int MAX_PART_BYTES = 128 << 10;

  private static final SessionCheckpoint NONE =
      new SessionCheckpoint(
          List.of(), CompactedHistory.EMPTY, List.of(), Optional.empty(), Optional.empty());

  /** Reads a stored checkpoint. The checkpoint of an erased session is empty. */
  static SessionCheckpoint of(JsonNode stored) {
    return stored.has("earlier") ? Json.MAPPER.convertValue(stored, SessionCheckpoint.class) : NONE;
  }

  /**
   * Returns the session's state after it answered the given message. It blocks while it reads the
   * journal.
   */
  static Optional<JsonNode> at(SessionJournalReader journals, MessageContext.MessageRef point) {
    SessionState state = SessionState.empty(point.session());
    Optional<SessionState> checkpointState = Optional.empty();
    boolean isBefore = point.key().startsWith(MessageContext.MessageRef.BEFORE);
    long rows = 0;
    for (var batches = journals.readAfter(point.session(), rows);
        !batches.isEmpty();
        batches = journals.readAfter(point.session(), rows)) {
      rows += batches.size();
      for (SessionEventBatch batch : batches) {
        for (SessionEvent event : batch.facts()) {
          state = state.after(event, batch.at());
          isBefore &=
              event instanceof SessionEvent.MessageReceived
                  || !point.key().equals(MessageContext.MessageRef.BEFORE + event.key());
          if (event instanceof SessionEvent.SessionErased) {
            checkpointState = Optional.empty();
          }
          if ((event instanceof SessionEvent.Replied
                  || event instanceof SessionEvent.Abandoned
                  || event instanceof SessionEvent.Continued)
              && (point.key().isEmpty() || isBefore || event.key().equals(point.key()))) {
            checkpointState = Optional.of(state);
          }
        }
      }
    }
    if (state.erased() || checkpointState.isEmpty()) {
      return Optional.empty();
    }
    SessionState it = checkpointState.get();
    Optional<String> replay = ReplaySessionGuard.ownerOf(state);
    var transcript = SessionTranscript.limitForTransfer(it.transcript());
    var checkpoint =
        new SessionCheckpoint(memoryWithoutWaits(it), it.history(), transcript, it.home(), replay);
    return Optional.of(Json.tree(checkpoint));
  }

  /** The open turns stay behind, so none of their calls waits in the session that continues. */
  static List<RememberedTurn> memoryWithoutWaits(SessionState state) {
    Predicate<RememberedTurn> isOpen =
        it -> it.work().flatMap(work -> state.open(work.key())).isPresent();
    return state.memory().stream()
        .map(it -> isOpen.test(it) ? WaitingTurnText.withoutWaits(it) : it)
        .toList();
  }

  /** Returns the checkpoint with the turns of its earlier parts. */
  SessionCheckpoint after(List<RememberedTurn> older) {
    return new SessionCheckpoint(
        Stream.concat(older.stream(), memory.stream()).toList(), earlier, transcript, home, replay);
  }

  /**
   * Returns the events that continue a session from a stored checkpoint. Each part is a valid
   * checkpoint, because an earlier version keeps only the last one.
   */
  static SessionEvent[] toEvents(JsonNode stored, MessageContext.MessageRef from, String by) {
    List<List<JsonNode>> parts = divide(stored.path("memory").valueStream().toList());
    // Readers withhold a part by its transcript if a guardrail has held one of the replies.
    List<JsonNode> held =
        stored
            .path("transcript")
            .valueStream()
            .filter(it -> it.at("/metadata/guarded/verdict").asText().equals("held"))
            .limit(1)
            .toList();
    SessionEvent[] events = new SessionEvent[parts.size()];
    for (int i = 0; i < events.length; i++) {
      boolean more = i < events.length - 1;
      ObjectNode part = Json.object();
      stored.forEachEntry(part::set);
      part.putArray("memory").addAll(parts.get(i));
      if (more) {
        part.putArray("transcript").addAll(held);
      }
      events[i] = new SessionEvent.Continued(from.session(), from.key(), by, part, i > 0, more);
    }
    return events;
  }

  /** Fills the parts from the newest turn backwards, so that the last part is a full one. */
  private static List<List<JsonNode>> divide(List<JsonNode> turns) {
    List<List<JsonNode>> parts = new ArrayList<>();
    int end = turns.size();
    long size = 0;
    for (int i = end - 1; i >= 0; i--) {
      long turn = JsonSizeEstimator.estimate(turns.get(i), MAX_PART_BYTES);
      if (size > 0 && size + turn > MAX_PART_BYTES) {
        parts.add(turns.subList(i + 1, end));
        end = i + 1;
        size = 0;
      }
      size += turn;
    }
    parts.add(turns.subList(0, end));
    return parts.reversed();
  }
}
