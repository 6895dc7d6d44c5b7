package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines the kind of a definition that does not state it, such as a response of the API, by
 * comparing its fields with the gateway's JSON Schema.
 */
public record KindGuesser(GatewayKinds kinds, JsonNode schema) {
  private static final Set<String> COMMON =
      Set.of("name", "description", "version", "digest", "createdAt");

  /**
   * Returns the kind that knows most of the fields, or nothing if several kinds fit equally well. A
   * folder that is named after a kind, such as {@code roles}, decides among the kinds that fit.
   */
  public Optional<GatewayKinds.Kind> guess(JsonNode definition, String folder) {
    List<GatewayKinds.Kind> fitting =
        kinds.configuration().stream().filter(it -> fits(it, definition)).toList();
    long best = fitting.stream().mapToLong(it -> score(it, definition)).max().orElse(0);
    List<GatewayKinds.Kind> winners =
        fitting.stream().filter(it -> best > 0 && score(it, definition) == best).toList();
    return kinds
        .find(folder)
        .filter(fitting::contains)
        .or(() -> winners.stream().filter(_ -> winners.size() == 1).findFirst());
  }

  private boolean fits(GatewayKinds.Kind kind, JsonNode definition) {
    return rules(kind).allMatch(it -> satisfies(definition, it));
  }

  private static boolean satisfies(JsonNode definition, JsonNode rules) {
    JsonNode allowed = rules.at("/properties/kind/enum");
    return rules.path("required").valueStream().allMatch(it -> definition.has(it.asText()))
        && (allowed.isMissingNode()
            || allowed.valueStream().anyMatch(definition.path("kind")::equals));
  }

  private long score(GatewayKinds.Kind kind, JsonNode definition) {
    return definition
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(it -> !COMMON.contains(it))
        .filter(field -> rules(kind).anyMatch(it -> it.path("properties").has(field)))
        .count();
  }

  /** Returns the kind's schema and the schemas that it combines with {@code allOf}. */
  private Stream<JsonNode> rules(GatewayKinds.Kind kind) {
    JsonNode own = schema.path("$defs").path(kind.name());
    return Stream.concat(Stream.of(own), own.path("allOf").valueStream())
        .map(it -> it.has("$ref") ? schema.at(it.path("$ref").asText().substring(1)) : it);
  }
}
