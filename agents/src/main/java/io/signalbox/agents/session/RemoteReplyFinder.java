package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageContext.MessageRef;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Finds the metadata of the remote agent's reply that a proxy's message follows, which names the
 * remote context and task. A proxy that other agents reach has a new session in every run, so the
 * reply may be in the session of an earlier run. It blocks, so call it on a virtual thread.
 */
record RemoteReplyFinder(SessionJournalReader journals, SessionReplayCache sessions) {
  private static final int MAX_CHAIN = 100;
  private static final int MAX_RUNS = 20;

  Optional<JsonNode> find(SessionState state, AgentExchange exchange) {
    var hop = exchange.messageContext().hop();
    return lastIn(state).or(() -> hop.flatMap(it -> inEarlierRuns(state.id(), origin(it.from()))));
  }

  /** Returns the metadata of the session's own last reply from a remote agent. */
  static Optional<JsonNode> lastIn(SessionState state) {
    return state.answered().reversed().stream().flatMap(it -> metadata(it).stream()).findFirst();
  }

  /** Answers are not copied to a fork, so a fork never continues the original's task. */
  private Optional<JsonNode> inEarlierRuns(SessionId proxy, MessageRef origin) {
    List<SessionState.Answered> earlier =
        sessions.load(journals, origin.session()).answered().stream()
            .takeWhile(it -> !it.key().equals(origin.key()))
            .filter(RemoteReplyFinder::mayHaveCalledTools)
            .toList();
    return earlier.reversed().stream()
        .map(it -> new SessionId(proxy.tenant(), proxy.agent(), it.run().id()))
        .distinct()
        .limit(MAX_RUNS)
        .flatMap(it -> lastFor(it, origin.session()).stream())
        .findFirst();
  }

  /** Several sessions of one run may have reached the proxy, each with a task of its own. */
  private Optional<JsonNode> lastFor(SessionId proxy, SessionId origin) {
    return sessions.load(journals, proxy).answered().reversed().stream()
        .filter(it -> metadata(it).isPresent())
        .filter(it -> origin(new MessageRef(proxy, it.key())).session().equals(origin))
        .findFirst()
        .flatMap(RemoteReplyFinder::metadata);
  }

  /** Returns the message with which a chain of messages between agents began. */
  private MessageRef origin(MessageRef last) {
    MessageRef message = last;
    for (int i = 0; i < MAX_CHAIN; i++) {
      List<SessionEvent> events = journals.eventsOf(message);
      Optional<MessageContext.Hop> hop =
          !events.isEmpty() && events.getFirst() instanceof SessionEvent.MessageReceived received
              ? received.brief().flatMap(MessageContext::hop)
              : Optional.empty();
      if (hop.isEmpty()) {
        break;
      }
      message = hop.get().from();
    }
    return message;
  }

  private static boolean mayHaveCalledTools(SessionState.Answered answer) {
    return !(answer.outcome() instanceof Outcome.Succeeded it)
        || it.result().path("toolCalls").asInt(1) > 0;
  }

  private static Optional<JsonNode> metadata(SessionState.Answered answer) {
    return answer.outcome() instanceof Outcome.Succeeded ok
        ? Optional.of(ok.result().path("metadata"))
            .filter(it -> it.path("provider").asText().equals("a2a"))
        : Optional.empty();
  }
}
