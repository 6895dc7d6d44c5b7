package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpDirectRequest.Answer;
import io.signalbox.protocol.mcp.McpResourceUris;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sends MCP requests that do not belong to a run, each on a virtual thread, up to a concurrency
 * limit.
 */
public final class McpQueryService implements McpDirectRequest.Sender {
  private static final int MAX_IN_FLIGHT = 256;
  private static final int UNAVAILABLE = -32603;

  private final McpConnectionPool servers;

  private final Semaphore permits = new Semaphore(MAX_IN_FLIGHT);

  private McpQueryService(McpConnectionPool servers) {
    this.servers = servers;
  }

  /** Creates the service. It uses the given connections and closes them when the node stops. */
  public static McpQueryService start(ActorSystem<?> system, McpConnectionPool servers) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "mcp-connections",
            () -> {
              Thread.startVirtualThread(servers::close);
              return CompletableFuture.completedStage(Done.getInstance());
            });
    return new McpQueryService(servers);
  }

  @Override
  public CompletionStage<Answer> send(McpDirectRequest request, Duration timeout) {
    if (!permits.tryAcquire()) {
      return CompletableFuture.completedStage(
          new Answer.Failure(
              UNAVAILABLE, "This node has too many MCP requests in flight. Retry later."));
    }
    return Blocking.runOnVirtualThread(() -> execute(request, true))
        .whenComplete((_, _) -> permits.release())
        .copy()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Answer execute(McpDirectRequest request, boolean mayReconnect) {
    try {
      var server = request.server();
      McpSessionOwner owner = servers.owners().resolve(request);
      McpConnectionKey connectionKey =
          new McpConnectionKey(request.tenant(), server.name(), server.reach(), owner)
              .withCredential(servers.users().find(request));
      var user = Optional.of(request.owner().principal()).filter(_ -> !request.isListing());
      McpConnection connection = servers.get(connectionKey, user);
      connection.relay().relayUpdates(new McpResourceUris(request.server()));
      JsonNode params =
          McpServerRequest.withClientMeta(request.params(), request.params().path("_meta"));
      try {
        JsonNode result =
            switch (request.method()) {
              case McpDirectRequest.OFFERED ->
                  Json.tree(connection.currentListing().accountItems());
              case "resources/list" -> connection.listAll("resources", request.method());
              case "resources/templates/list" ->
                  connection.listAll("resourceTemplates", request.method());
              default -> connection.request(request.method(), params, request.patience());
            };
        return new Answer.Result(servers.masker(request.tenant()).mask(connectionKey.mask(result)));
      } catch (RuntimeException e) {
        if (mayReconnect && McpErrorMapper.isSessionExpired(e)) {
          return execute(request, false);
        }
        var failure = McpErrorMapper.callFailure(connectionKey, e, OutcomeClassifier.READ);
        String detail = servers.describeMasked(request.tenant(), failure);
        return new Answer.Failure(McpErrorMapper.code(e), detail);
      }
    } catch (CallException e) {
      return new Answer.Failure(UNAVAILABLE, servers.describeMasked(request.tenant(), e));
    }
  }
}
