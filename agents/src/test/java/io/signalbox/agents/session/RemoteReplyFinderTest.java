package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.agent;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageContext.MessageRef;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RemoteReplyFinderTest {
  private final MemoryJournals journals = new MemoryJournals(new HashMap<>());

  private record MemoryJournals(Map<SessionId, List<SessionEvent>> events)
      implements SessionJournalReader {
    List<SessionEvent> of(SessionId session) {
      return events.computeIfAbsent(session, _ -> new ArrayList<>());
    }

    @Override
    public List<SessionEventBatch> readStored(SessionId session, long rows, int limit) {
      return of(session).stream()
          .skip(rows)
          .limit(limit)
          .map(it -> new SessionEventBatch(Instant.EPOCH, "", List.of(it), false))
          .toList();
    }

    @Override
    public List<SessionEventBatch> readStored(MessageRef message) {
      return readAfter(message.session(), 0);
    }

    @Override
    public CompletionStage<Map<SessionId, Owner>> loadOwners(List<SessionId> sessions) {
      return CompletableFuture.completedStage(Map.of());
    }

    @Override
    public List<HaltedSession> findHalted(String tenant, Visibility visibility) {
      return List.of();
    }
  }

  private MessageRef receive(String agent, String session, String run, Optional<MessageRef> from) {
    var id = new SessionId("t", agent, session);
    String key = run + "-" + journals.events().values().stream().mapToInt(List::size).sum();
    var context =
        new MessageContext(
            Optional.empty(),
            from.map(it -> new MessageContext.Hop("handoff", it, Optional.empty())),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    journals
        .of(id)
        .add(
            new SessionEvent.MessageReceived(
                key,
                new RunId("t", run),
                1,
                agent(),
                List.of(),
                "Go.",
                Json.object(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(context)));
    return new MessageRef(id, key);
  }

  private void reply(MessageRef to, ObjectNode metadata) {
    ObjectNode result = Json.object().put("toolCalls", 1).set("metadata", metadata);
    journals
        .of(to.session())
        .add(new SessionEvent.Replied(to.key(), new Outcome.Succeeded(result, Usage.NONE)));
  }

  /** Plays a turn that reaches the proxy through two agents, and returns the task it follows. */
  private Optional<String> turn(String session, String run, String task) {
    MessageRef front = receive("front", session, run, Optional.empty());
    MessageRef desk = receive("desk", run, run, Optional.of(front));
    MessageRef proxy = receive("proxy", run, run, Optional.of(desk));
    var cache = new SessionReplayCache();
    SessionState state = cache.load(journals, proxy.session());
    Optional<String> previous =
        new RemoteReplyFinder(journals, cache)
            .find(state, state.open(proxy.key()).orElseThrow())
            .map(it -> it.path("taskId").asText());
    reply(proxy, Json.object().put("provider", "a2a").put("taskId", task));
    reply(desk, Json.object());
    reply(front, Json.object());
    return previous;
  }

  @Test
  void aHandoffFollowsTheLastRemoteReplyToItsOwnSession() {
    assertThat(turn("ada", "r1", "t1")).isEmpty();
    assertThat(turn("bob", "r2", "t2")).isEmpty();
    reply(receive("front", "ada", "r3", Optional.empty()), Json.object());
    assertThat(turn("ada", "r4", "t3")).hasValue("t1");
    assertThat(turn("ada", "r5", "t4")).hasValue("t3");
  }

  @Test
  void sessionsThatSharedARunKeepTheirOwnTasks() {
    turn("ada", "r1", "t1");
    turn("bob", "r1", "t2");
    assertThat(turn("ada", "r2", "t3")).hasValue("t1");
  }

  @Test
  void aReplayedSessionIsKeptUntilAnErasureInItsTenant() {
    SessionId session = receive("front", "ada", "r1", Optional.empty()).session();
    var cache = new SessionReplayCache();
    cache.load(journals, session);
    journals.of(session).clear();

    AnalysisCache.invalidate("other");
    assertThat(cache.load(journals, session).open()).hasSize(1);
    AnalysisCache.invalidate(session.tenant());
    assertThat(cache.load(journals, session).open()).isEmpty();
  }
}
