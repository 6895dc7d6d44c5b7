package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpResourceUris;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpServerStatus.Change;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.mcp.McpToolNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps the tools, prompts and resources of federated servers to their names at the gateway. Tools
 * and prompts get the server's prefix. If a server has a prefix, its resource URIs get the server's
 * name in their scheme. All methods are pure.
 *
 * @param callable whether the caller may call the gateway tool of this name; a caller that may not
 *     read a server's resources or get its prompts does not see them
 */
public record McpFederatedOffers(List<McpServerStatus> serverStatuses, Predicate<String> callable) {
  private static final Pattern TEMPLATE_VARIABLE = Pattern.compile("\\{[^}]*}");

  public McpFederatedOffers {
    serverStatuses = List.copyOf(serverStatuses);
  }

  private List<McpServerStatus> serversAllowing(String operation) {
    return serverStatuses.stream()
        .filter(it -> callable.test(it.server().name() + "." + operation))
        .toList();
  }

  /** Returns the servers of which the caller can see at least one item. */
  public List<McpServerStatus> visibleServers() {
    return serverStatuses.stream().filter(this::hasCallableOffer).toList();
  }

  private boolean hasCallableOffer(McpServerStatus it) {
    return callable.test(it.server().name() + ".read-resource")
        || callable.test(it.server().name() + ".get-prompt")
        || it.accepted().orElseGet(Json::object).properties().stream()
            .filter(item -> item.getKey().startsWith("tools/"))
            .map(item -> McpToolNames.of(it.server(), item.getValue().path("name").asText()))
            .anyMatch(callable);
  }

  /** An item of a federated server, with the name or URI that the server uses for it. */
  public record Found(McpServerStatus serverStatus, String serverSideName) {}

  /** Returns the accepted definition behind a gateway tool, if such a client can use it. */
  public Optional<ObjectNode> tool(JsonNode config, JsonNode capabilities) {
    String name = config.path("tool").asText();
    return serverStatuses.stream()
        .filter(it -> it.server().name().equals(config.path("server").asText()))
        .findFirst()
        .filter(
            it -> McpToolMetadata.suits(it.offered().orElseGet(Json::object), name, capabilities))
        .flatMap(it -> accepted(it, "tools/" + name).map(item -> withMetadata(it, "tools", item)));
  }

  /**
   * Returns a copy of an accepted item with its current metadata, whose links lead to the gateway.
   */
  private static ObjectNode withMetadata(McpServerStatus server, String kind, ObjectNode item) {
    ObjectNode copy = Json.object().setAll(item);
    JsonNode offered = server.offered().orElseGet(Json::object);
    JsonNode metadata = McpToolMetadata.find(offered, kind, item.path("name").asText()).deepCopy();
    rewriteUri(server, metadata.path("ui"), "resourceUri");
    rewriteUri(server, metadata, "ui/resourceUri");
    rewriteUri(server, metadata, "openai/outputTemplate");
    return metadata.isObject() ? copy.set("_meta", metadata) : copy;
  }

  private static void rewriteUri(McpServerStatus server, JsonNode parent, String field) {
    if (parent instanceof ObjectNode it && it.path(field).isTextual()) {
      it.put(field, gatewayUri(server, it.path(field).asText()));
    }
  }

  /** Returns all accepted and unchanged prompts that the caller may get. */
  public ArrayNode prompts() {
    ArrayNode items = Json.object().putArray("prompts");
    for (McpServerStatus it : serversAllowing("get-prompt")) {
      Set<String> changed = changedItems(it);
      for (var item : it.accepted().orElseGet(Json::object).properties()) {
        if (item.getKey().startsWith("prompts/")
            && !changed.contains(item.getKey())
            && item.getValue() instanceof ObjectNode prompt) {
          String name = it.server().prefix() + prompt.path("name").asText();
          items.add(withMetadata(it, "prompts", prompt).put("name", name));
        }
      }
    }
    return items;
  }

  public Optional<Found> prompt(String name) {
    return serversAllowing("get-prompt").stream()
        .filter(it -> name.startsWith(it.server().prefix()))
        .map(it -> new Found(it, name.substring(it.server().prefix().length())))
        .filter(it -> accepted(it.serverStatus(), "prompts/" + it.serverSideName()).isPresent())
        .findFirst();
  }

  /**
   * Lists {@code resources} with the field {@code uri}, or {@code resourceTemplates} with the field
   * {@code uriTemplate}.
   */
  public ArrayNode resources(String kind, String uriField) {
    return resources(kind, uriField, Map.of());
  }

  /**
   * Lists like the other overload, but takes the caller's own list for each server that has one.
   */
  ArrayNode resources(String kind, String uriField, Map<String, JsonNode> own) {
    ArrayNode items = Json.object().putArray(kind);
    for (McpServerStatus it : serversAllowing("read-resource")) {
      JsonNode common = it.offered().orElseGet(Json::object).path(kind);
      for (JsonNode item : own.getOrDefault(it.server().name(), common)) {
        if (item instanceof ObjectNode resource) {
          String uri = gatewayUri(it, resource.path(uriField).asText());
          items.add(resource.deepCopy().put(uriField, uri));
        }
      }
    }
    return items;
  }

  List<McpServerStatus> serversWithResources() {
    return serversAllowing("read-resource").stream()
        .filter(McpFederatedOffers::hasResources)
        .toList();
  }

  /** Finds the server that has this resource, and the resource's URI on that server. */
  public Optional<Found> resource(String uri) {
    List<McpServerStatus> readable = serversAllowing("read-resource");
    for (McpServerStatus it : readable) {
      Optional<String> own = new McpResourceUris(it.server()).toServer(uri);
      if (own.isPresent()) {
        return Optional.of(new Found(it, own.get()));
      }
    }
    // Texts and apps name a resource by the server's own URI, which works if it is unambiguous.
    List<McpServerStatus> listing = readable.stream().filter(it -> lists(it, uri)).toList();
    if (listing.size() == 1) {
      return Optional.of(new Found(listing.getFirst(), uri));
    }
    List<McpServerStatus> unprefixed =
        readable.stream().filter(it -> it.server().prefix().isEmpty()).toList();
    return unprefixed.stream()
        .filter(it -> lists(it, uri))
        .findFirst()
        .or(() -> unprefixed.stream().filter(McpFederatedOffers::hasResources).findFirst())
        .map(it -> new Found(it, uri));
  }

  /** Returns the URI under which the gateway exposes a server's resource. */
  public static String gatewayUri(McpServerStatus serverStatus, String uri) {
    return new McpResourceUris(serverStatus.server()).toGateway(uri);
  }

  /**
   * Returns the URI for a link in a server's result. A client fetches a web address itself, unless
   * the server lists it as a resource.
   */
  String linkUri(String server, String uri) {
    return serverStatuses.stream()
        .filter(it -> it.server().name().equals(server) && hasResources(it))
        .filter(it -> !uri.matches("(?is)(https?|data):.*") || lists(it, uri))
        .findFirst()
        .map(it -> gatewayUri(it, uri))
        .orElse(uri);
  }

  private static boolean hasResources(McpServerStatus it) {
    return it.offered().orElseGet(Json::object).has("resources");
  }

  private static boolean lists(McpServerStatus serverStatus, String uri) {
    JsonNode offered = serverStatus.offered().orElseGet(Json::object);
    Stream<JsonNode> resources = offered.path("resources").valueStream();
    Stream<JsonNode> templates = offered.path("resourceTemplates").valueStream();
    return resources.anyMatch(it -> it.path("uri").asText().equals(uri))
        || templates.anyMatch(it -> matchesTemplate(it.path("uriTemplate").asText(), uri));
  }

  /** Returns whether the URI could be an expansion of the template. */
  private static boolean matchesTemplate(String template, String uri) {
    Stream<String> literals = TEMPLATE_VARIABLE.splitAsStream(template + " ").map(String::strip);
    String regex = literals.map(Pattern::quote).collect(Collectors.joining(".*"));
    return uri.matches(regex);
  }

  private static Optional<ObjectNode> accepted(McpServerStatus serverStatus, String item) {
    return serverStatus
        .accepted()
        .map(it -> it.get(item))
        .filter(ObjectNode.class::isInstance)
        .map(ObjectNode.class::cast)
        .filter(_ -> !changedItems(serverStatus).contains(item));
  }

  private static Set<String> changedItems(McpServerStatus serverStatus) {
    return serverStatus.changes().stream().map(Change::item).collect(Collectors.toSet());
  }
}
