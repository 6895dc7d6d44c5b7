package io.signalbox.agents.session;

import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.session.SessionEntity.NoticeOrder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs a session without an actor and stores each decision immediately as journal rows. */
final class SessionSimulator {
  private final SessionDecider loop;
  private SessionState state = SessionState.empty(SessionFixtures.SESSION);
  private SessionDecider.Decision last = SessionDecider.Decision.NOTHING;
  private final NoticeOrder notices = new NoticeOrder();
  private Instant now = SessionFixtures.NOW;

  SessionSimulator() {
    this(2);
  }

  SessionSimulator(int maxQueue) {
    loop = new SessionDecider(maxQueue);
  }

  SessionSimulator converse(SessionCommand.Converse message) {
    return store(loop.converse(state, message, now));
  }

  SessionSimulator model(String key, int call, ModelAnswer answer) {
    var reply = new SessionCommand.ModelReplied(key, call, answer);
    return store(loop.modelReplied(state, reply, now));
  }

  SessionSimulator tool(String key, String callId, Outcome outcome) {
    var settled = new SessionCommand.ToolSettled(key, callId, outcome);
    return store(loop.toolSettled(state, settled, now));
  }

  SessionSimulator editedTool(String key, String callId, Outcome outcome, String arguments) {
    var settled =
        new SessionCommand.ToolSettled(
            key, callId, outcome, Optional.of(SessionFixtures.json(arguments)));
    return store(loop.toolSettled(state, settled, now));
  }

  SessionSimulator abandon(String key, List<String> recordedCalls) {
    return store(
        loop.abandon(state, new SessionCommand.Abandon(key, Optional.of(recordedCalls)), now));
  }

  SessionSimulator abandon(String key) {
    return store(loop.abandon(state, new SessionCommand.Abandon(key), now));
  }

  SessionSimulator notice(
      String key, long version, List<SessionWait> waits, List<String> withdrawn) {
    var notice =
        new SessionCommand.Waiting(
            key, SessionFixtures.RUN.id(), waits, withdrawn, Map.of(), version);
    return notice(notice);
  }

  SessionSimulator notice(SessionCommand.Waiting notice) {
    return store(
        notices.accept(state, notice)
            ? new WaitDecider(state).onNotice(notice, now)
            : SessionDecider.Decision.NOTHING);
  }

  SessionSimulator loaded(SessionEvent.WaitSettled... actions) {
    return store(new ChatActionLoader(state).decide(List.of(actions), now));
  }

  SessionSimulator rewind(SessionState to) {
    var past =
        new SessionCheckpoint(
            to.memory(),
            to.history(),
            to.transcript().stream().map(TranscriptEntry::view).toList(),
            to.home(),
            Optional.empty());
    var from = new MessageContext.MessageRef(state.id(), "");
    return store(
        SessionDecider.advance(
            state, now, SessionCheckpoint.toEvents(Json.tree(past), from, "user:alice")));
  }

  SessionSimulator pass(Duration time) {
    now = now.plus(time);
    return this;
  }

  SessionSimulator interrupt() {
    return store(new WaitDecider(state).interrupt("user:alice", now));
  }

  /** Restores the state from its snapshot, and repeats what was in flight. */
  SessionSimulator restart() {
    var snapshots = new SessionSnapshotSerializer();
    try {
      state =
          (SessionState) snapshots.fromBinary(snapshots.toBinary(state), snapshots.manifest(state));
    } catch (NotSerializableException e) {
      throw new UncheckedIOException(e);
    }
    return store(SessionDecider.recovered(state, now));
  }

  ModelRequest prompt() {
    return SessionFixtures.prompt(
        state, state.active().orElseThrow(), ConversationContext.EMPTY, Optional.empty());
  }

  private SessionSimulator store(SessionDecider.Decision decision) {
    last = decision;
    if (!decision.events().isEmpty()) {
      boolean busy = true;
      state =
          state.after(
              JournalRow.of(new SessionEventBatch(now, state.digest(), decision.events(), busy)));
    }
    return this;
  }

  SessionState state() {
    return state;
  }

  List<SessionEvent> facts() {
    return last.events();
  }

  List<String> factNames() {
    return last.events().stream().map(fact -> fact.getClass().getSimpleName()).toList();
  }

  List<SessionEffect> effects() {
    return last.effects();
  }

  /** The only outcome the run is told by the last decision. */
  Outcome told() {
    return last.effects().stream()
        .filter(SessionEffect.SendReply.class::isInstance)
        .map(effect -> ((SessionEffect.SendReply) effect).outcome())
        .findFirst()
        .orElseThrow();
  }
}
