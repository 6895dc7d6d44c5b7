package io.signalbox.engine.run.action;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Every identity that a tenant's tools have declared, in any version and even if they are deleted.
 * A stored digest cannot be converted, so a call is instead compared under each declaration that an
 * earlier call of the same effect may have had.
 *
 * @param versions the oldest first
 */
public record ActionLineage(List<Version> versions) {
  public static final ActionLineage NONE = new ActionLineage(List.of());

  /** Each declaration costs a claim two locks. */
  private static final int MAX_DECLARATIONS = 32;

  public ActionLineage {
    versions = List.copyOf(versions);
  }

  /**
   * One version of a tool that declares an identity.
   *
   * @param target a digest of the operation that the tool calls, without the tool's name
   */
  public record Version(String tool, String target, ActionDeclaration action, boolean isDeleted) {
    public static Optional<Version> of(ToolDefinition tool, boolean isDeleted) {
      return tool.action()
          .filter(it -> !it.identity().isEmpty())
          .map(it -> new Version(tool.name(), targetOf(tool), it, isDeleted));
    }

    private static String targetOf(ToolDefinition tool) {
      ObjectNode target = Json.object();
      tool.config().forEachEntry(target::set);
      switch (tool.kind()) {
        case "mcp" -> target.retain("reach", "tool");
        case "openapi" -> target.remove(List.of("service", "operation"));
        case "http", "sql" -> {}
        default -> target.put("tool", tool.name());
      }
      return JsonDigest.of(target.put("connector", tool.connector().orElse("")));
    }

    private String name() {
      return action.name().orElse(tool);
    }
  }

  /** The values of a call's identity under one declaration, in the order of its pointers. */
  record Identity(String tool, List<String> pointers, JsonNode values) {
    /** Returns the values by their pointers, so that their order does not matter. */
    JsonNode named() {
      ObjectNode named = Json.object();
      pointers.stream().sorted().forEach(it -> named.set(it, values.get(pointers.indexOf(it))));
      return named;
    }
  }

  /** Returns a call's own identity and then its other ones, or nothing if it has none. */
  List<Identity> identitiesOf(ToolDefinition tool, JsonNode arguments) {
    Optional<JsonNode> values = tool.action().flatMap(it -> it.identityOf(arguments));
    if (values.isEmpty()) {
      return List.of();
    }
    Version own = Version.of(tool, false).orElseThrow();
    Set<String> others = otherNames(own);
    return Stream.of(
            Stream.of(own),
            versions.reversed().stream().filter(it -> it.tool().equals(own.tool())),
            versions.reversed().stream().filter(it -> others.contains(it.tool())))
        .flatMap(it -> it)
        .flatMap(
            it ->
                it
                    .action()
                    .identityOf(arguments)
                    .or(
                        () ->
                            renamed(own.action().identity(), values.get(), it.action().identity()))
                    .map(found -> new Identity(it.tool(), it.action().identity(), found))
                    .stream())
        .distinct()
        .limit(MAX_DECLARATIONS)
        .toList();
  }

  /** The pointers that two equally long lists do not share are taken as renamed, in their order. */
  private static Optional<JsonNode> renamed(List<String> own, JsonNode values, List<String> other) {
    Deque<String> spare = new ArrayDeque<>(own);
    spare.removeAll(other);
    if (spare.size() != other.stream().filter(it -> !own.contains(it)).count()) {
      return Optional.empty();
    }
    ArrayNode found = Json.object().arrayNode();
    other.forEach(it -> found.add(values.get(own.indexOf(own.contains(it) ? it : spare.remove()))));
    return Optional.of(found);
  }

  /** Only a tool's last version counts, because a copy may since have become another operation. */
  private Set<String> otherNames(Version own) {
    Map<String, Version> latest = new HashMap<>();
    versions.forEach(it -> latest.put(it.tool(), it));
    Set<String> formerTargets =
        versions.stream()
            .filter(it -> it.tool().equals(own.tool()))
            .map(Version::target)
            .collect(Collectors.toSet());
    Predicate<Version> hasSameTarget =
        it ->
            it.target().equals(own.target())
                || (it.isDeleted() && formerTargets.contains(it.target()));
    return latest.values().stream()
        .filter(
            it ->
                it.name().equals(own.name())
                    || ((it.action().name().isEmpty() || own.action().name().isEmpty())
                        && hasSameTarget.test(it)))
        .map(Version::tool)
        .collect(Collectors.toSet());
  }
}
