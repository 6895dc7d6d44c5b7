package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpNames;
import io.signalbox.protocol.mcp.McpStanding;
import io.signalbox.protocol.mcp.McpStanding.Change;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the tools, prompts and resources of federated servers to their names at the gateway. Tools
 * and prompts get the server's prefix. If a server has a prefix, its resource URIs get the server's
 * name in their scheme. All methods are pure.
 *
 * @param callable whether the caller may call the gateway tool of this name; a caller that may not
 *     read a server's resources or get its prompts does not see them
 */
public record McpOffers(List<McpStanding> standings, Predicate<String> callable) {
  private static final Pattern PLACE = Pattern.compile("\\{[^}]*}");

  public McpOffers {
    standings = List.copyOf(standings);
  }

  private List<McpStanding> open(String by) {
    return standings.stream().filter(it -> callable.test(it.server().name() + "." + by)).toList();
  }

  /** Returns the servers of which the caller can see at least one item. */
  public List<McpStanding> seen() {
    return standings.stream()
        .filter(
            it ->
                callable.test(it.server().name() + ".read-resource")
                    || callable.test(it.server().name() + ".get-prompt")
                    || it.accepted().orElseGet(Json::object).properties().stream()
                        .filter(item -> item.getKey().startsWith("tools/"))
                        .map(
                            item -> McpNames.of(it.server(), item.getValue().path("name").asText()))
                        .anyMatch(callable))
        .toList();
  }

  /** An item of a federated server, with the name or URI that the server uses for it. */
  public record Found(McpStanding standing, String own) {}

  /** Returns the accepted definition behind a gateway tool, under its name at the gateway. */
  public Optional<ObjectNode> tool(JsonNode config, String name) {
    String server = config.path("server").asText();
    return standings.stream()
        .filter(it -> it.server().name().equals(server))
        .flatMap(it -> accepted(it, "tools/" + config.path("tool").asText()).stream())
        .findFirst()
        .map(item -> item.deepCopy().put("name", name));
  }

  /** Returns all accepted and unchanged prompts that the caller may get. */
  public ArrayNode prompts() {
    ArrayNode all = Json.object().putArray("prompts");
    for (McpStanding it : open("get-prompt")) {
      Set<String> held = held(it);
      it.accepted()
          .orElseGet(Json::object)
          .properties()
          .forEach(
              item -> {
                if (item.getKey().startsWith("prompts/")
                    && !held.contains(item.getKey())
                    && item.getValue() instanceof ObjectNode prompt) {
                  String name = it.server().prefix() + prompt.path("name").asText();
                  all.add(prompt.deepCopy().put("name", name));
                }
              });
    }
    return all;
  }

  public Optional<Found> prompt(String name) {
    return open("get-prompt").stream()
        .filter(it -> name.startsWith(it.server().prefix()))
        .map(it -> new Found(it, name.substring(it.server().prefix().length())))
        .filter(it -> accepted(it.standing(), "prompts/" + it.own()).isPresent())
        .findFirst();
  }

  /**
   * Lists {@code resources} with the field {@code uri}, or {@code resourceTemplates} with the field
   * {@code uriTemplate}.
   */
  public ArrayNode resources(String kind, String address) {
    ArrayNode all = Json.object().putArray(kind);
    for (McpStanding it : open("read-resource")) {
      for (JsonNode item : it.offered().orElseGet(Json::object).path(kind)) {
        if (item instanceof ObjectNode resource) {
          String uri = outside(it, resource.path(address).asText());
          all.add(resource.deepCopy().put(address, uri));
        }
      }
    }
    return all;
  }

  /** Finds the server that has this resource, and the resource's URI on that server. */
  public Optional<Found> resource(String uri) {
    List<McpStanding> open = open("read-resource");
    for (McpStanding it : open) {
      String scheme = it.server().name() + "+";
      if (!it.server().prefix().isEmpty() && uri.startsWith(scheme)) {
        return Optional.of(new Found(it, uri.substring(scheme.length())));
      }
    }
    List<McpStanding> plain = open.stream().filter(it -> it.server().prefix().isEmpty()).toList();
    return plain.stream()
        .filter(it -> lists(it, uri))
        .findFirst()
        .or(() -> plain.stream().filter(McpOffers::hasResources).findFirst())
        .map(it -> new Found(it, uri));
  }

  /** Returns the URI under which the gateway exposes a server's resource. */
  public static String outside(McpStanding standing, String uri) {
    return standing.server().prefix().isEmpty() ? uri : standing.server().name() + "+" + uri;
  }

  private static boolean hasResources(McpStanding it) {
    return it.offered().orElseGet(Json::object).has("resources");
  }

  private static boolean lists(McpStanding standing, String uri) {
    JsonNode offered = standing.offered().orElseGet(Json::object);
    return offered
            .path("resources")
            .valueStream()
            .anyMatch(it -> it.path("uri").asText().equals(uri))
        || offered
            .path("resourceTemplates")
            .valueStream()
            .anyMatch(it -> fits(it.path("uriTemplate").asText(), uri));
  }

  /** Returns whether the URI could be an expansion of the template. */
  private static boolean fits(String template, String uri) {
    String form =
        PLACE
            .splitAsStream(template + " ")
            .map(String::strip)
            .map(Pattern::quote)
            .collect(Collectors.joining(".*"));
    return uri.matches(form);
  }

  private static Optional<ObjectNode> accepted(McpStanding standing, String item) {
    return standing
        .accepted()
        .map(it -> it.get(item))
        .filter(ObjectNode.class::isInstance)
        .map(ObjectNode.class::cast)
        .filter(_ -> !held(standing).contains(item));
  }

  private static Set<String> held(McpStanding standing) {
    return standing.changes().stream().map(Change::item).collect(Collectors.toSet());
  }
}
