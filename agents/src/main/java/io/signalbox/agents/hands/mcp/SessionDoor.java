package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.ClientReply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/** Sends messages to the sessions of MCP clients, on whichever node they live. */
public interface SessionDoor {
  /** The id of a run that a session started begins with the session's id. */
  Pattern RUN = Pattern.compile("(mcp-[0-9a-f]{32})\\.[0-9]{1,18}");

  /** Sends a command to the session without waiting for a reply. */
  void tell(String entity, McpSessionCommand command);

  /** Sends a request to the session's client. The result fails after the timeout. */
  CompletionStage<ClientReply> ask(
      String entity, Optional<String> run, String method, JsonNode params, Duration patience);

  /**
   * Returns the capabilities of the session's client, or an empty object if the session does not
   * exist.
   */
  CompletionStage<JsonNode> capabilities(String entity, Duration patience);

  /** Returns the session that started the run, if any. */
  static Optional<String> session(RunId run) {
    Matcher parts = RUN.matcher(run.id());
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }

  /** Returns a client that uses cluster sharding. */
  static SessionDoor sharded(ActorSystem<?> system) {
    ClusterSharding sharding = ClusterSharding.get(system);
    return new SessionDoor() {
      @Override
      public void tell(String entity, McpSessionCommand command) {
        sharding.entityRefFor(McpSessionCommand.KEY, entity).tell(command);
      }

      @Override
      public CompletionStage<ClientReply> ask(
          String entity, Optional<String> run, String method, JsonNode params, Duration patience) {
        return sharding
            .entityRefFor(McpSessionCommand.KEY, entity)
            .<ClientReply>ask(
                to -> new McpSessionCommand.Ask(run, method, params, patience, to),
                patience.plusSeconds(5));
      }

      @Override
      public CompletionStage<JsonNode> capabilities(String entity, Duration patience) {
        return sharding
            .entityRefFor(McpSessionCommand.KEY, entity)
            .<McpSessionCommand.Reply>ask(McpSessionCommand.Abilities::new, patience)
            .thenApply(
                reply ->
                    reply instanceof McpSessionCommand.Reply.There there
                        ? there.capabilities()
                        : Json.object());
      }
    };
  }

  /** Returns a client for a process that has no sessions. */
  static SessionDoor closed() {
    return new SessionDoor() {
      @Override
      public void tell(String entity, McpSessionCommand command) {
        // There is no session to receive the command.
      }

      @Override
      public CompletionStage<ClientReply> ask(
          String entity, Optional<String> run, String method, JsonNode params, Duration patience) {
        return CompletableFuture.failedStage(
            new IllegalStateException("There are no sessions in this process."));
      }

      @Override
      public CompletionStage<JsonNode> capabilities(String entity, Duration patience) {
        return CompletableFuture.completedStage(Json.object());
      }
    };
  }
}
