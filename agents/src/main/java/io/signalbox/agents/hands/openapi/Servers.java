package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the server of an operation, looking at the operation, then its path item, then the
 * document.
 */
record Servers(Document document) {
  Server of(JsonNode item, JsonNode operation) throws Setback {
    if (document.isTwo()) {
      return new Server(document.address(), two(operation), Map.of());
    }
    for (var owner : List.of(operation, item, document.root())) {
      var server = owner.path("servers").path(0);
      if (server.isObject()) {
        var variables = new LinkedHashMap<String, JsonNode>();
        server
            .path("variables")
            .properties()
            .forEach(it -> variables.put(it.getKey(), it.getValue()));
        return new Server(document.address(), server.path("url").asText("/"), variables);
      }
    }
    return new Server(document.address(), "/", Map.of());
  }

  private String two(JsonNode operation) throws Setback {
    var root = document.root();
    var own = document.address();
    boolean remote = own.getHost() != null;
    var host = root.path("host").asText(remote ? own.getRawAuthority() : "");
    if (host.isEmpty()) {
      throw Document.broken("it names no host, and was not loaded from one");
    }
    var schemes =
        (operation.has("schemes") ? operation : root)
            .path("schemes")
            .valueStream()
            .map(JsonNode::asText)
            .filter(it -> it.equals("https") || it.equals("http"))
            .toList();
    var scheme =
        remote && (schemes.isEmpty() || schemes.contains(own.getScheme()))
            ? own.getScheme()
            : schemes.contains("https") || schemes.isEmpty() ? "https" : schemes.getFirst();
    var base = root.path("basePath").asText("");
    return scheme + "://" + host + (base.startsWith("/") || base.isEmpty() ? base : "/" + base);
  }
}
