package io.signalbox.http.rest.account;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Finds the servers, services and tools to which a caller can connect. */
public record ConnectionTargets(McpServerCatalog.Listing listing, Principal caller) {
  /** Reads the node's cached listing. It blocks. */
  public static ConnectionTargets read(ModuleClients modules, ApiCall call) {
    var listing = Blocking.await(modules.catalogFor(call).mcpServers().listing(call.tenant()));
    return new ConnectionTargets(listing, call.caller());
  }

  /** Lists the targets that teams do not hide, including servers that have no tools yet. */
  public List<ConnectionTarget> list() {
    return list(_ -> true);
  }

  /** Lists the targets whose names the caller may learn. */
  List<ConnectionTarget> listPermitted() {
    return list(caller.rights()::allowsInAnyNamespace);
  }

  private List<ConnectionTarget> list(Predicate<String> permits) {
    Visibility visibility = Visibility.of(caller);
    List<ConnectionTarget> targets = new ArrayList<>();
    for (McpServerStatus it : listing.servers()) {
      if (permits.test("mcp-server:read")) {
        ConnectionTarget.of(it.server().name(), it.server().reach()).ifPresent(targets::add);
      }
    }
    for (CatalogResource it : listing.definitions().values()) {
      if (it.kind().equals(ResourceId.TOOL)
          && listing.owners().allowsUse(visibility, new ResourceId(it.kind(), it.name()))
          && permits.test("tool:" + it.name() + ":call")) {
        String kind = it.body().path("kind").asText();
        ConnectionTarget.of(it.name(), kind, it.body().path("config")).ifPresent(targets::add);
      }
    }
    return targets.stream().filter(ConnectionTarget::needsConnection).distinct().toList();
  }

  /** Returns the target with this name, or fails with 404. */
  ConnectionTarget find(String name) {
    var found = list().stream().filter(it -> it.name().equals(name)).findFirst();
    return found.orElseThrow(
        () ->
            ProblemException.notFound(
                "No server, service or tool named '%s' takes personal connections. GET /v1/me/connections lists those that do."
                    .formatted(name)));
  }
}
