package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.ClientReply;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends messages to the sessions of MCP clients, on whichever node they live. */
public interface McpSessionClient {
  /** Sends a command to the session without waiting for a reply. */
  void tell(String entityId, McpSessionCommand command);

  /** Sends a request to the session's client. The result fails after the timeout. */
  CompletionStage<ClientReply> ask(
      String entityId, Optional<String> run, String method, JsonNode params, Duration timeout);

  /** Describes the session's client and its request for the run, unless the session has ended. */
  CompletionStage<Optional<McpSessionCommand.Reply.There>> find(
      String entityId, Optional<String> run);

  /** Returns whether a run has ended. */
  CompletionStage<Boolean> hasEnded(RunId run);

  /** Returns the newest actions of a chat. It blocks. */
  default List<Action> actionsOf(String tenant, ActionScope chat) {
    return List.of();
  }

  /** Returns the session that started the run, if any. */
  static Optional<String> sessionOf(RunId run) {
    return McpRunIds.sessionOf(run.id());
  }

  /** Returns a client that uses cluster sharding. */
  static McpSessionClient sharded(ActorSystem<?> system, ActionLog actions) {
    ClusterSharding sharding = ClusterSharding.get(system);
    Duration lookupTimeout = Duration.ofSeconds(5);
    return new McpSessionClient() {
      @Override
      public List<Action> actionsOf(String tenant, ActionScope chat) {
        return actions.ofConversation(tenant, chat, 200);
      }

      @Override
      public void tell(String entityId, McpSessionCommand command) {
        sharding.entityRefFor(McpSessionCommand.KEY, entityId).tell(command);
      }

      @Override
      public CompletionStage<ClientReply> ask(
          String entityId, Optional<String> run, String method, JsonNode params, Duration timeout) {
        var entity = sharding.entityRefFor(McpSessionCommand.KEY, entityId);
        return entity.<ClientReply>ask(
            to -> new McpSessionCommand.Ask(run, method, params, timeout, to),
            timeout.plusSeconds(5));
      }

      @Override
      public CompletionStage<Optional<McpSessionCommand.Reply.There>> find(
          String entityId, Optional<String> run) {
        return sharding
            .entityRefFor(McpSessionCommand.KEY, entityId)
            .<McpSessionCommand.Reply>ask(
                to -> new McpSessionCommand.Abilities(run, to), lookupTimeout)
            .thenApply(
                reply ->
                    reply instanceof McpSessionCommand.Reply.There it
                        ? Optional.of(it)
                        : Optional.empty());
      }

      @Override
      public CompletionStage<Boolean> hasEnded(RunId run) {
        return sharding
            .entityRefFor(RunCommand.KEY, run.text())
            .<RunReply>ask(RunCommand.Get::new, lookupTimeout)
            .thenApply(reply -> reply instanceof RunReply.Is it && it.run().status().ended());
      }
    };
  }

  /** Returns a client for a process that has no sessions. */
  static McpSessionClient none() {
    return new Absent();
  }

  /** The client of a process that has no sessions. */
  class Absent implements McpSessionClient {
    @Override
    public void tell(String entityId, McpSessionCommand command) {
      // There is no session to receive the command.
    }

    @Override
    public CompletionStage<ClientReply> ask(
        String entityId, Optional<String> run, String method, JsonNode params, Duration timeout) {
      return CompletableFuture.failedStage(
          new IllegalStateException("There are no sessions in this process."));
    }

    @Override
    public CompletionStage<Optional<McpSessionCommand.Reply.There>> find(
        String entityId, Optional<String> run) {
      return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<Boolean> hasEnded(RunId run) {
      return CompletableFuture.completedStage(false);
    }
  }
}
