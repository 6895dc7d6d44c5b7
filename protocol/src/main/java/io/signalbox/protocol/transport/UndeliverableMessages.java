package io.signalbox.protocol.transport;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.audit.GateCommand;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorReply;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Frame;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.AllDeadLetters;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.WrappedMessage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Fails the request of a message that can never reach another node, with the code {@code
 * message_undeliverable}. A request that a moving shard has dropped is sent again. Any other lost
 * message is repeated by its sender or times out.
 */
public final class UndeliverableMessages {
  private static final int JSON_RPC_INTERNAL_ERROR = -32603;

  private UndeliverableMessages() {}

  /** Starts answering the messages that {@link NodeMessageSerializer} rejects on this node. */
  public static void watch(ActorSystem<?> system) {
    Behavior<AllDeadLetters> behavior =
        Behaviors.receiveMessage(
            letter -> {
              // Pekko gives the reason only as text. Its other reasons are temporary.
              if (letter instanceof Dropped dropped
                  && dropped.reason().startsWith("Discarding oversized payload")) {
                failRequest(dropped, ClusterSharding.get(system));
              } else if (letter.message() instanceof Dropped dropped
                  && dropped.reason().startsWith("Avoiding reordering")
                  && dropped.message() instanceof ShardingEnvelope<?> envelope) {
                resendRequest(envelope.entityId(), envelope.message(), ClusterSharding.get(system));
              }
              return Behaviors.same();
            });
    var supervised = Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
    var watcher = system.systemActorOf(supervised, "signalbox-undeliverable", Props.empty());
    // Sharding wraps what it drops in a dead letter, and the transport does not.
    system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(watcher), AllDeadLetters.class);
  }

  /** Returns a failure of the same class that takes a result's place, and so keeps its order. */
  static Optional<Object> findReplacement(Object message) {
    return Optional.ofNullable(
        switch (message) {
          case RunCommand.Performed it ->
              new RunCommand.Performed(it.key(), it.attempt(), unknown(it));
          case SessionCommand.ToolSettled it ->
              new SessionCommand.ToolSettled(it.key(), it.callId(), unknown(it));
          case ConnectorReply.Settled it -> new ConnectorReply.Settled(unknown(it));
          case McpSessionCommand.Finish it ->
              new McpSessionCommand.Finish(it.run(), rpcError(it, it.response()));
          case Frame.Event it ->
              new Frame.Event(
                  it.id(),
                  it.data().filter(data -> !data.has("method")).map(data -> rpcError(it, data)),
                  it.cancelled());
          default -> null;
        });
  }

  private static void failRequest(Dropped dropped, ClusterSharding sharding)
      throws ReflectiveOperationException {
    switch (WrappedMessage.unwrap(dropped.message())) {
      case SessionCommand.Converse it ->
          sharding
              .entityRefFor(RunCommand.KEY, it.run().text())
              .tell(new RunCommand.Performed(it.key(), it.attempt(), failed(it)));
      // This request may repeat one that the run got while both were on one node.
      case RunCommand.RequestTool it ->
          sharding
              .entityRefFor(SessionCommand.KEY, it.session().text())
              .tell(new SessionCommand.ToolSettled(it.agentKey(), it.callId(), unknown(it)));
      case ConnectorCommand.Carry it -> it.replyTo().tell(new ConnectorReply.Settled(failed(it)));
      case Record it -> {
        failAsk(Adapter.toTyped(dropped.recipient()), it);
        for (var component : it.getClass().getRecordComponents()) {
          if (component.getAccessor().invoke(it) instanceof ActorRef<?> replyTo) {
            failAsk(replyTo, it);
          }
        }
      }
      default -> {} // Pekko has logged its own message.
    }
  }

  /**
   * A region drops what it has buffered for a shard that leaves, to keep each sender's order. No
   * entity has seen such a message, and the sender of a request orders its messages by the replies.
   */
  private static void resendRequest(String entity, Object message, ClusterSharding sharding) {
    if (message instanceof Record
        && Stream.of(message.getClass().getRecordComponents())
            .anyMatch(it -> it.getType() == ActorRef.class)) {
      switch (message) {
        case RunCommand it -> sharding.entityRefFor(RunCommand.KEY, entity).tell(it);
        case SessionCommand it -> sharding.entityRefFor(SessionCommand.KEY, entity).tell(it);
        case McpSessionCommand it -> sharding.entityRefFor(McpSessionCommand.KEY, entity).tell(it);
        case QuotaCommand it -> sharding.entityRefFor(QuotaCommand.KEY, entity).tell(it);
        case GateCommand it -> sharding.entityRefFor(GateCommand.KEY, entity).tell(it);
        default -> {}
      }
    }
  }

  /** Only the temporary actor of an ask accepts a failure in place of its reply. */
  private static void failAsk(ActorRef<?> actor, Object message) {
    if (actor.path().parent().name().equals("temp")) {
      var refusal = RefusalException.conflict(describe(message));
      actor
          .unsafeUpcast()
          .tell(new Status.Failure(refusal.withCode(ErrorCode.MESSAGE_UNDELIVERABLE)));
    }
  }

  private static Outcome failed(Object message) {
    return new Outcome.Failed("runtime", 409, describe(message), Optional.empty())
        .withCode(ErrorCode.MESSAGE_UNDELIVERABLE);
  }

  private static Outcome unknown(Object message) {
    return new Outcome.Unknown(describe(message)).withCode(ErrorCode.MESSAGE_UNDELIVERABLE);
  }

  /** An internal error does not count as the client's receipt of an outcome. */
  private static JsonNode rpcError(Object message, JsonNode response) {
    var error =
        Json.object().put("code", JSON_RPC_INTERNAL_ERROR).put("message", describe(message));
    error.putObject("data").put("code", ErrorCode.MESSAGE_UNDELIVERABLE.id());
    var reply = Json.object().put("jsonrpc", "2.0");
    reply.set("id", response.get("id"));
    return reply.set("error", error);
  }

  private static String describe(Object message) {
    return "The message %s cannot be sent to another node, because it is too large or cannot be encoded. The request may have taken effect. Use smaller values, or ask the operator to raise signalbox.cluster.max-message-size."
        .formatted(message.getClass().getSimpleName());
  }
}
