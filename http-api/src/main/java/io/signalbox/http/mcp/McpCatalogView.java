package io.signalbox.http.mcp;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.McpServerCatalog;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpToolNames;
import io.signalbox.protocol.mcp.McpToolset;
import io.signalbox.protocol.reference.ResourceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of a tenant's catalog that one caller sees at one address: {@code /mcp}, a server's or a
 * toolset's. An address only narrows the caller's permissions. All methods are pure.
 *
 * @param server present at a server's address, where its items keep their own names
 */
record McpCatalogView(
    McpServerCatalog.Listing listing,
    Principal caller,
    Optional<String> server,
    Optional<McpToolset> toolset,
    boolean searches) {
  /** Returns the view at the request's address, or fails with 404. */
  static McpCatalogView of(ApiCall call, McpServerCatalog.Listing listing) {
    // LiteLLM's clients write a server's name with capitals and underscores.
    Optional<String> server =
        Optional.ofNullable(call.path().get("server"))
            .map(it -> it.toLowerCase(Locale.ROOT).replace('_', '-'));
    Optional<McpToolset> toolset =
        Optional.ofNullable(call.path().get("toolset")).map(it -> findToolset(listing, it));
    Optional<String> search = call.query("search");
    if (search.filter(it -> !it.matches("true|false")).isPresent()) {
      throw ProblemException.malformed("The query parameter search must be true or false.");
    }
    boolean searches =
        search.map(Boolean::parseBoolean).or(() -> toolset.map(McpToolset::search)).orElse(false);
    McpCatalogView view = new McpCatalogView(listing, call.caller(), server, toolset, searches);
    boolean knowsAll = call.caller().rights().allowsInAnyNamespace("mcp-server:read");
    if (server.isPresent() && (knowsAll ? view.servers() : view.visibleServers()).isEmpty()) {
      throw ProblemException.notFound(
          "There is no MCP server '%s', or it offers you no tools. A server that uses personal accounts has no tools until an administrator connects to it."
              .formatted(server.get()));
    }
    return view;
  }

  private static McpToolset findToolset(McpServerCatalog.Listing listing, String name) {
    CatalogResource stored = listing.definitions().get(new ResourceId(McpToolset.KIND, name));
    if (stored == null) {
      throw ProblemException.notFound("There is no toolset '" + name + "'.");
    }
    return Json.fromTree(stored.body(), McpToolset.class);
  }

  /** Returns whether the address and the caller's permissions cover this canonical name. */
  boolean includes(String name) {
    return isVisible(caller.rights(), name) && addressCovers(name);
  }

  /** Returns whether the rights cover the tool, agent or workflow with this MCP name. */
  static boolean isVisible(Permissions rights, String name) {
    if (name.startsWith(McpCatalog.AGENT_PREFIX)) {
      String agent = name.substring(McpCatalog.AGENT_PREFIX.length());
      return rights.allowsInAnyNamespace("agent:" + agent + ":message");
    }
    if (name.startsWith(McpCatalog.WORKFLOW_PREFIX)) {
      String qualifiedName = name.substring(McpCatalog.WORKFLOW_PREFIX.length());
      int dot = qualifiedName.indexOf('.');
      return dot > 0 && rights.allowsIn(qualifiedName.substring(0, dot), "run:start");
    }
    return rights.allowsInAnyNamespace("tool:" + name + ":call");
  }

  boolean addressCovers(String name) {
    return toolset.map(it -> it.includes(name)).orElse(true)
        && (server.isEmpty() || tool(name).flatMap(McpCatalogView::serverOf).equals(server));
  }

  /** Finds a registered tool, unless it belongs to another team. */
  Optional<CatalogResource> tool(String name) {
    ResourceId id = new ResourceId(ResourceId.TOOL, name);
    return Optional.ofNullable(listing.definitions().get(id))
        .filter(_ -> listing.owners().allowsUse(Visibility.of(caller), id));
  }

  /** Returns the tools, agents and workflows that the caller may see. */
  List<CatalogResource> definitions() {
    Visibility visibility = Visibility.of(caller);
    return listing.definitions().entrySet().stream()
        .filter(it -> listing.owners().allowsUse(visibility, it.getKey()))
        .map(Map.Entry::getValue)
        .filter(it -> !it.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE))
        .filter(it -> !it.kind().equals(McpToolset.KIND) && includes(canonicalName(it)))
        .toList();
  }

  McpFederatedOffers offers() {
    return new McpFederatedOffers(
        servers().stream().map(it -> server.isPresent() ? it.withoutPrefix() : it).toList(),
        this::includes);
  }

  List<McpServerStatus> visibleServers() {
    return new McpFederatedOffers(servers(), this::includes).visibleServers();
  }

  /** Returns the view with other statuses for the named servers. */
  McpCatalogView withServers(Map<String, McpServerStatus> other) {
    List<McpServerStatus> servers =
        listing.servers().stream().map(it -> other.getOrDefault(it.server().name(), it)).toList();
    var changed =
        new McpServerCatalog.Listing(
            listing.revision(), servers, listing.definitions(), listing.owners());
    return new McpCatalogView(changed, caller, server, toolset, searches);
  }

  private List<McpServerStatus> servers() {
    return listing.servers().stream()
        .filter(it -> server.map(it.server().name()::equals).orElse(true))
        .toList();
  }

  /** Returns the name by which permissions, policies and toolsets refer to a definition. */
  static String canonicalName(CatalogResource it) {
    return switch (it.kind()) {
      case ResourceId.AGENT -> McpCatalog.AGENT_PREFIX + it.name();
      case ResourceId.WORKFLOW -> McpCatalog.WORKFLOW_PREFIX + it.namespace() + "." + it.name();
      default -> it.name();
    };
  }

  static Optional<String> serverOf(CatalogResource it) {
    return it.kind().equals(ResourceId.TOOL) && it.body().path("kind").asText().equals("mcp")
        ? Optional.of(it.body().at("/config/server").asText())
        : Optional.empty();
  }

  /** Returns the canonical name for any name of a tool. An unknown name is returned unchanged. */
  String resolve(String name) {
    return server
        .flatMap(_ -> findByOwnName(name, _ -> true))
        .or(() -> Optional.of(name).filter(this::exists))
        .or(() -> Optional.of(name).filter(PortableToolNames::mayBeEncoded).flatMap(this::decode))
        // The page of an MCP App knows only its server's own names.
        .or(() -> findByOwnName(name, McpCatalogView::hasApp))
        .orElse(name);
  }

  private Optional<String> decode(String portable) {
    Optional<String> decoded = Optional.of(PortableToolNames.decode(portable)).filter(this::exists);
    Predicate<String> isMeant = it -> PortableToolNames.withHashSuffix(it).equals(portable);
    return decoded.isPresent() || !PortableToolNames.mayHaveHashSuffix(portable)
        ? decoded
        : definitions().stream().map(McpCatalogView::canonicalName).filter(isMeant).findFirst();
  }

  /** A name that several of the servers use is not resolved. */
  private Optional<String> findByOwnName(String name, Predicate<McpServerStatus> among) {
    List<String> found = new ArrayList<>();
    for (McpServerStatus status : servers().stream().filter(among).toList()) {
      tool(McpToolNames.of(status.server(), name))
          .filter(it -> serverOf(it).equals(Optional.of(status.server().name())))
          .filter(it -> includes(it.name()))
          .ifPresent(it -> found.add(it.name()));
    }
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }

  private static boolean hasApp(McpServerStatus server) {
    return server.offered().stream()
        .flatMap(it -> it.path("tools").valueStream())
        .anyMatch(it -> it.path("_meta").has("ui"));
  }

  private boolean exists(String name) {
    return includes(name)
        && (name.startsWith(McpCatalog.AGENT_PREFIX)
            || name.startsWith(McpCatalog.WORKFLOW_PREFIX)
            || tool(name).isPresent());
  }
}
