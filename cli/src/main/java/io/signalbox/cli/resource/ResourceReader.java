package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.QueryString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads a gateway's resources in the form that files have. */
public record ResourceReader(GatewayClient client) {
  /** Returns the resources of all pages, sorted by name. */
  public List<JsonNode> list(GatewayKinds.Kind kind) throws CliException {
    Map<String, JsonNode> byName = new TreeMap<>();
    Optional<String> cursor = Optional.empty();
    do {
      JsonNode page = get(kind, QueryString.empty().with("cursor", cursor));
      page.path("items").forEach(it -> byName.put(it.path("name").asText(), it));
      cursor = Optional.ofNullable(page.path("nextCursor").textValue());
    } while (cursor.isPresent());
    return List.copyOf(byName.values());
  }

  public JsonNode require(GatewayKinds.Kind kind, String name) throws CliException {
    for (JsonNode it :
        get(kind, QueryString.empty().with("name", Optional.of(name))).path("items")) {
      if (it.path("name").asText().equals(name)) {
        return it;
      }
    }
    String hint = "`signalbox resources list " + kind.plural() + "` shows the names.";
    throw CliException.local("There is no " + kind.name() + " '" + name + "'.", hint);
  }

  private JsonNode get(GatewayKinds.Kind kind, QueryString query) throws CliException {
    return client.get("/v1/resources/kinds/" + kind.name() + query.text());
  }
}
