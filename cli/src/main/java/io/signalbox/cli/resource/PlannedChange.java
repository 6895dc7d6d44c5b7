package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.signalbox.cli.CliJson;
import java.util.List;
import java.util.Optional;

/** One item of the response of {@code POST /v1/resources/check}. */
public record PlannedChange(JsonNode json) {
  public KindAndName id() {
    return KindAndName.of(json);
  }

  /** Returns {@code create}, {@code update}, {@code unchanged} or {@code delete}. */
  public String action() {
    return json.path("action").asText();
  }

  public boolean is(String action) {
    return action().equals(action);
  }

  /** Returns the team for which a resource without a file is kept. */
  public Optional<String> keptFor() {
    return Optional.ofNullable(json.path("team").textValue());
  }

  /** Returns whether the resource is a team or belongs to one, so that others change it too. */
  public boolean concernsTeam() {
    return id().kind().equals("team") || json.at("/before/ownership").has("team");
  }

  /** Returns whether it creates a source of tools and declares the trust of none of them. */
  boolean importsUndeclaredTools() {
    return is("create")
        && List.of("mcp-server", "openapi-service").contains(id().kind())
        && json.at("/after/tools").valueStream().noneMatch(it -> it.has("taint"));
  }

  /** Returns the problem document of a refused change, or a missing node. */
  public JsonNode problem() {
    return json.path("problem");
  }

  /** Returns whether the file is valid, but the gateway's state or the key prevents the change. */
  public boolean isBlocked() {
    int status = problem().path("status").asInt();
    return status == 409 || (status == 403 && json.has("before"));
  }

  /** Returns the change as a unified diff of YAML, from the gateway to the file. */
  public List<String> diff() {
    List<String> before = lines(json.path("before"));
    List<String> after = lines(inOrderOf(json.path("before"), json.path("after")));
    return UnifiedDiffUtils.generateUnifiedDiff("", "", before, DiffUtils.diff(before, after), 3)
        .stream()
        .skip(2) // The first two lines name the files.
        .toList();
  }

  private static List<String> lines(JsonNode spec) {
    return spec.isMissingNode() ? List.of() : YamlPrinter.print(spec).lines().toList();
  }

  /** Copies a value with its keys in the order of the model, so that order is no difference. */
  private static JsonNode inOrderOf(JsonNode model, JsonNode value) {
    if (value.isArray()) {
      ArrayNode items = CliJson.object().arrayNode();
      value.forEach(it -> items.add(inOrderOf(model.path(items.size()), it)));
      return items;
    }
    if (!value.isObject()) {
      return value;
    }
    ObjectNode fields = CliJson.object();
    var shared = model.propertyStream().filter(it -> value.has(it.getKey()));
    shared.forEach(it -> fields.set(it.getKey(), inOrderOf(it.getValue(), value.get(it.getKey()))));
    value.forEachEntry(fields::putIfAbsent);
    return fields;
  }
}
