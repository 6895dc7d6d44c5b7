package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Keeps a turn from repeating a write that another open turn of its chat has requested. Each agent
 * that works for the chat checks its model's calls before they reach a run. If two of them request
 * the same write at the same moment, the chat's session withdraws the second when it is held.
 */
record RepeatedWrites(SessionState state, AgentExchange exchange) {
  /** The field of an answer's metadata that lists the digests of its repeated calls. */
  static final String FIELD = "repeatedWrites";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns the result of a call that must not be made again. */
  Optional<Outcome> answer(ModelAnswer.Call call) {
    boolean onlyReads =
        !AgentExchange.sendsMessage(call)
            && exchange.received().tools().stream()
                .anyMatch(it -> it.name().equals(call.tool()) && it.risk() == ToolRisk.READ);
    if (exchange.lastAnswer().orElse(null) instanceof ModelAnswer.ToolCalls answer
        && answer
            .metadata()
            .path(FIELD)
            .valueStream()
            .anyMatch(it -> it.asText().equals(digest(call)))) {
      return Optional.of(
          WaitingTurnText.notDone(
              "The same call already waits, or has just been decided, for an earlier message, which gets its result."));
    }
    return otherTurns()
        .filter(_ -> !onlyReads)
        .flatMap(turn -> findIn(turn, digest(call)))
        .findFirst();
  }

  /** Returns whether a run has begun to hold a write that another turn has requested. */
  boolean includes(SessionWait held) {
    return !held.sent()
        && exchange.waits().all().noneMatch(it -> it.subject().equals(held.subject()))
        && held.digest().stream()
            .flatMap(digest -> otherTurns().flatMap(turn -> findIn(turn, digest)))
            .findAny()
            .isPresent();
  }

  private Stream<AgentExchange> otherTurns() {
    return state.started().stream().filter(it -> !it.key().equals(exchange.key()));
  }

  private static Stream<Outcome> findIn(AgentExchange turn, String digest) {
    List<String> holders =
        turn.waits()
            .all()
            .filter(it -> it.digest().equals(Optional.of(digest)) && !turn.waits().wasWithdrawn(it))
            .map(SessionWait::callId)
            .toList();
    return turn.lastCalls().stream()
        .filter(
            it -> digest(it).equals(digest) ? mayTakeEffect(turn, it) : holders.contains(it.id()))
        .map(it -> WaitingTurnText.repeated(turn, it));
  }

  private static boolean mayTakeEffect(AgentExchange turn, ModelAnswer.Call call) {
    return turn.pending().contains(call)
        || (turn.waits().all().anyMatch(it -> it.callId().equals(call.id()))
            && turn.settled().stream()
                .anyMatch(
                    it -> it.call().equals(call) && !(it.outcome() instanceof Outcome.Failed)));
  }

  /** Returns the waits of the open turns, also ended ones, unless they were withdrawn or failed. */
  static List<SessionWait> requested(SessionState state) {
    return state.started().stream()
        .flatMap(
            turn ->
                turn.waits()
                    .all()
                    .filter(it -> !turn.waits().wasWithdrawn(it) && !hasFailed(turn, it.callId())))
        .toList();
  }

  private static boolean hasFailed(AgentExchange turn, String callId) {
    return turn.settled().stream()
        .anyMatch(it -> it.call().id().equals(callId) && it.outcome() instanceof Outcome.Failed);
  }

  /** Marks the calls of an agent that works for another session's turn, by that session's waits. */
  static CompletionStage<ModelAnswer> mark(
      ActorSystem<?> system, MessageContext.MessageRef turn, ModelAnswer answer) {
    if (!(answer instanceof ModelAnswer.ToolCalls requested)) {
      return CompletableFuture.completedStage(answer);
    }
    return ClusterSharding.get(system)
        .entityRefFor(SessionCommand.KEY, turn.session().text())
        .<SessionView>ask(SessionCommand.Get::new, TIMEOUT)
        // Without a reply, that session still withdraws a repeated call.
        .handle(
            (chat, failure) ->
                failure == null ? mark(requested, turn.key(), chat.requested()) : answer);
  }

  static ModelAnswer mark(ModelAnswer.ToolCalls answer, String key, List<SessionWait> waits) {
    List<String> repeated =
        waits.stream()
            .filter(it -> !it.key().equals(key))
            .flatMap(it -> it.digest().stream())
            .distinct()
            .filter(it -> answer.calls().stream().anyMatch(call -> digest(call).equals(it)))
            .toList();
    ObjectNode metadata =
        answer.metadata() instanceof ObjectNode it ? it.deepCopy() : Json.object();
    return repeated.isEmpty()
        ? answer
        : new ModelAnswer.ToolCalls(
            answer.content(),
            answer.calls(),
            metadata.set(FIELD, Json.tree(repeated)),
            answer.usage(),
            answer.attached());
  }

  private static String digest(ModelAnswer.Call call) {
    return SessionWait.digestOf(call.tool(), call.arguments());
  }
}
