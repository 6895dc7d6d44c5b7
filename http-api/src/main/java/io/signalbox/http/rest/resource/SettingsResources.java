package io.signalbox.http.rest.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Combines a kind's stored resources with those that the gateway's settings define. The latter
 * cannot be changed through the API, and they take precedence.
 *
 * @param items the resources in the settings, as responses show them
 */
record SettingsResources(List<ObjectNode> items) {
  SettingsResources {
    items = List.copyOf(items);
  }

  Optional<ObjectNode> find(String name) {
    return items.stream().filter(it -> it.path("name").asText().equals(name)).findFirst();
  }

  /** Marks a stored resource that has no effect, because the settings define its name too. */
  ObjectNode markIfShadowed(ObjectNode stored) {
    return find(stored.path("name").asText()).isPresent() ? stored.put("shadowed", true) : stored;
  }

  /** Adds the resources in the settings to the last page of a list. */
  ApiResponse appendTo(ApiResponse.JsonResponse page) {
    JsonNode body = page.body().orElseThrow();
    if (!body.has("nextCursor") && body.path("items") instanceof ArrayNode listed) {
      Set<String> stored =
          listed.valueStream().map(it -> it.path("name").asText()).collect(Collectors.toSet());
      items.stream()
          .filter(it -> !stored.contains(it.path("name").asText()))
          .sorted(Comparator.comparing(it -> it.path("name").asText()))
          .forEach(listed::add);
    }
    return page;
  }
}
