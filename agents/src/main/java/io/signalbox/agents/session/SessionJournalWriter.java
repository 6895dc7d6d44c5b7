package io.signalbox.agents.session;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.support.crypto.EntityEncryption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EffectFactories;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;

/** Journals a session's decisions, and has their effects executed after the write. */
final class SessionJournalWriter {
  final EffectFactories<JournalRow<SessionEventBatch>, SessionState> effects =
      new EffectFactories<>();
  final SessionEffectExecutor executor;
  private final EntityEncryption cipher;
  private final LongSupplier lastRow;
  private Optional<SessionState> decided = Optional.empty();

  SessionJournalWriter(
      EntityEncryption cipher, SessionEffectExecutor executor, LongSupplier lastRow) {
    this.lastRow = lastRow;
    this.cipher = cipher;
    this.executor = executor;
  }

  /**
   * Returns the state after a row. The events of a new row were applied while they were decided.
   */
  SessionState stateAfter(SessionState state, JournalRow<SessionEventBatch> row) {
    Optional<SessionState> known = decided.filter(it -> it.digest().equals(row.digest()));
    decided = Optional.empty();
    return known.orElseGet(() -> state.after(cipher.decrypt(row, SessionEventBatch.class)));
  }

  ReplyEffect<JournalRow<SessionEventBatch>, SessionState> persistDecision(
      SessionState state, SessionDecider.Decision decision, Instant now) {
    return decisionEffect(state, decision, now).thenNoReply();
  }

  EffectBuilder<JournalRow<SessionEventBatch>, SessionState> decisionEffect(
      SessionState state, SessionDecider.Decision decision, Instant now) {
    if (decision.events().isEmpty()) {
      executor.execute(state, decision.effects());
      return effects.none();
    }
    SessionState after = decision.after().orElseThrow();
    List<JournalRow<SessionEventBatch>> rows = new ArrayList<>();
    for (List<SessionEvent> events : byRow(decision.events())) {
      SessionEventBatch batch =
          after.withDefinitionOnce(
              batch(events, after, now), lastRow.getAsLong() + rows.size() + 1);
      rows.add(cipher.encrypt(batch, after.digest().isEmpty()));
      after = after.withLastRow(rows.getLast());
    }
    decided = Optional.of(after);
    return effects.persist(rows).thenRun(stored -> executor.onStored(stored, decision.effects()));
  }

  ReplyEffect<JournalRow<SessionEventBatch>, SessionState> applyOperatorCommand(
      SessionState state,
      Optional<Refusal> refusal,
      Supplier<SessionDecider.Decision> decision,
      ActorRef<SessionCommand.Heeded> replyTo,
      Instant now) {
    return decisionEffect(
            state, refusal.isPresent() ? SessionDecider.Decision.NOTHING : decision.get(), now)
        .thenReply(replyTo, _ -> new SessionCommand.Heeded(refusal));
  }

  /** A decision takes one row, except that each part of a checkpoint has its own. */
  static List<List<SessionEvent>> byRow(List<SessionEvent> events) {
    List<List<SessionEvent>> rows = new ArrayList<>();
    for (SessionEvent event : events) {
      if (rows.isEmpty() || (event instanceof SessionEvent.Continued it && it.appends())) {
        rows.add(new ArrayList<>());
      }
      rows.getLast().add(event);
    }
    return rows;
  }

  /** Returns the next batch. The state has its events, and the digest of the row before it. */
  static SessionEventBatch batch(List<SessionEvent> events, SessionState after, Instant now) {
    List<String> blobs =
        BlobExternalizer.findReferences(events).stream()
            .map(BlobReference::digest)
            .sorted()
            .toList();
    boolean isBusy = after.inProgress().findAny().isPresent();
    var references = Optional.of(blobs).filter(it -> !it.isEmpty());
    return new SessionEventBatch(
        now, after.digest(), events, isBusy, references, after.haltReason(), Optional.empty());
  }
}
