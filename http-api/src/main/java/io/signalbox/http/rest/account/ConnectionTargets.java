package io.signalbox.http.rest.account;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the servers, services and tools to which a caller can connect. Methods block. */
public final class ConnectionTargets {
  private ConnectionTargets() {}

  /** Lists the targets that teams do not hide, including servers that have no tools yet. */
  public static List<ConnectionTarget> list(ModuleClients modules, ApiCall call) {
    return list(modules, call, _ -> true);
  }

  /** Lists the targets whose names the caller may learn. */
  static List<ConnectionTarget> listPermitted(ModuleClients modules, ApiCall call) {
    return list(modules, call, call.caller().rights()::allowsInAnyNamespace);
  }

  private static List<ConnectionTarget> list(
      ModuleClients modules, ApiCall call, Predicate<String> permits) {
    var servers =
        Blocking.await(
            modules
                .catalog()
                .ask(
                    CatalogReply.McpStatuses.class,
                    to ->
                        new CatalogCommand.GetMcpStatus(
                            Optional.of(call.tenant()), Optional.empty(), to)));
    var tools = Blocking.await(new CatalogLister(modules, call).listAll(ResourceId.TOOL));
    return Stream.concat(
            servers.standings().stream()
                .filter(_ -> permits.test("mcp-server:read"))
                .flatMap(
                    it -> ConnectionTarget.of(it.server().name(), it.server().reach()).stream()),
            tools.stream()
                .filter(it -> permits.test("tool:" + it.name() + ":call"))
                .flatMap(
                    it ->
                        ConnectionTarget.of(
                            it.name(), it.body().path("kind").asText(), it.body().path("config"))
                            .stream()))
        .filter(ConnectionTarget::needsConnection)
        .distinct()
        .toList();
  }

  /** Returns the target that the path parameter {@code server} names, or fails with 404. */
  static ConnectionTarget find(ModuleClients modules, ApiCall call) {
    String name = call.path("server");
    return list(modules, call).stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                ProblemException.notFound(
                    "No server, service or tool named '%s' takes personal connections. GET /v1/me/connections lists those that do."
                        .formatted(name)));
  }
}
