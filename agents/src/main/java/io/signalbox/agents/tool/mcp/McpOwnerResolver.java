package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionScope;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Determines whose session at a server a request uses, and closes the sessions of ended owners. */
record McpOwnerResolver(McpConnectionPool pool, McpSessionClient sessions) {
  /**
   * The owner of a request's session, and the metadata that a client sent with the request.
   *
   * @param hasLostClient whether the client's session has ended, as it may during an approval
   */
  record Origin(McpSessionOwner owner, JsonNode meta, boolean hasLostClient) {}

  /** Resolves the call of a run. It blocks. */
  Origin resolve(Perform call, String server, McpSessionScope scope) {
    RunId run = call.run();
    List<String> user = McpSessionOwner.userOf(call.owner());
    Optional<String> session = McpSessionClient.sessionOf(run);
    var client = session.flatMap(it -> findClient(run.tenant(), it, Optional.of(run.id())));
    McpSessionOwner owner;
    if (scope == McpSessionScope.SHARED) {
      owner = new McpSessionOwner.OfEveryone();
    } else if (client.isPresent()) {
      owner = McpSessionOwner.of(user, session.orElseThrow(), client.get());
    } else if (session.isPresent()) {
      owner = findEarlier(run.tenant(), server, user, session);
    } else if (scope == McpSessionScope.RUN) {
      owner = new McpSessionOwner.OfRun(user, run);
    } else {
      owner = new McpSessionOwner.OfCaller(user, Json.object());
    }
    JsonNode meta = client.flatMap(McpSessionCommand.Reply.There::meta).orElseGet(Json::object);
    return new Origin(owner, meta, session.isPresent() && client.isEmpty());
  }

  /** Resolves a request without a run. It blocks. A subscription always belongs to its client. */
  McpSessionOwner resolve(McpDirectRequest request) {
    if (request.server().session().equals(Optional.of(McpSessionScope.SHARED))
        && !request.method().endsWith("subscribe")) {
      return new McpSessionOwner.OfEveryone();
    }
    List<String> user = McpSessionOwner.userOf(Optional.of(request.owner()));
    String tenant = request.tenant();
    Optional<String> session = request.session();
    return session
        .flatMap(id -> findClient(tenant, id, Optional.empty()))
        .map(client -> McpSessionOwner.of(user, session.orElseThrow(), client))
        .orElseGet(() -> findEarlier(tenant, request.server().name(), user, session));
  }

  private Optional<McpSessionCommand.Reply.There> findClient(
      String tenant, String session, Optional<String> run) {
    return Blocking.join(
        sessions.find(tenant + "|" + session, run).exceptionally(_ -> Optional.empty()));
  }

  /**
   * Finds the session that a client used last, if the client cannot be asked. A stateless client,
   * for example, is gone when its call has waited for an approval.
   */
  private McpSessionOwner findEarlier(
      String tenant, String server, List<String> user, Optional<String> session) {
    List<McpSessionOwner> owners =
        pool.keysByLastUse().stream()
            .filter(it -> it.tenant().equals(tenant) && it.server().equals(server))
            .map(McpConnectionKey::owner)
            .filter(it -> it.user().equals(user))
            .toList();
    return owners.stream()
        .filter(
            it ->
                it instanceof McpSessionOwner.OfClient client
                    && session.equals(Optional.of(client.session())))
        .findFirst()
        .or(() -> owners.stream().filter(McpSessionOwner.OfCaller.class::isInstance).findFirst())
        .orElseGet(() -> new McpSessionOwner.OfCaller(user, Json.object()));
  }

  /**
   * Asks the owners without blocking. Asking also reveals a session that was lost with its node.
   */
  void closeAbandoned() {
    for (McpConnectionKey key : pool.keysByLastUse()) {
      var _ =
          hasEnded(key)
              .thenAccept(
                  ended -> {
                    if (ended) {
                      pool.evict(key);
                    }
                  });
    }
  }

  /** Closes the sessions of offboarded principals and of ended connections. It blocks. */
  void closeRevoked() throws CallException {
    var personal = pool.keysByLastUse().stream().filter(it -> it.principal().isPresent());
    var byTenant = personal.collect(Collectors.groupingBy(McpConnectionKey::tenant));
    for (var tenant : byTenant.entrySet()) {
      List<McpConnectionKey> keys = tenant.getValue();
      List<String> principals = keys.stream().flatMap(it -> it.principal().stream()).toList();
      List<String> connections = keys.stream().flatMap(it -> it.connectionId().stream()).toList();
      List<String> ended = pool.users().findEnded(tenant.getKey(), principals, connections);
      for (var key : keys) {
        if (Stream.concat(key.principal().stream(), key.connectionId().stream())
            .anyMatch(ended::contains)) {
          pool.evict(key);
        }
      }
    }
  }

  private CompletionStage<Boolean> hasEnded(McpConnectionKey key) {
    return switch (key.owner()) {
      case McpSessionOwner.OfClient it ->
          sessions
              .find(key.tenant() + "|" + it.session(), Optional.empty())
              .thenApply(Optional::isEmpty);
      case McpSessionOwner.OfRun it -> sessions.hasEnded(it.run());
      case McpSessionOwner.OfCaller _, McpSessionOwner.OfEveryone _, McpSessionOwner.OfGateway _ ->
          CompletableFuture.completedStage(false);
    };
  }
}
