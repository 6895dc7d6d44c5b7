package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Sends the definitions of one file to the routes of their kinds. */
record DefinitionDeployer(GatewayClient client, String file) {
  private static final Pattern WORKFLOW = Pattern.compile("(?m)^(document|do):");
  private static final Pattern SEPARATOR = Pattern.compile("(?m)^---");

  /** Deploys each definition, and passes on the gateway's response to it. */
  void deploy(String text, Consumer<JsonNode> onDeployed) throws CliException {
    Matcher workflow = WORKFLOW.matcher(text);
    if (workflow.find()
        && !SEPARATOR.matcher(text).find(workflow.end())
        && isFirst(text, workflow)) {
      // The gateway keeps the text of a workflow with its comments, and reports its errors.
      onDeployed.accept(client.post("/v1/workflows", "application/yaml", text));
      return;
    }
    List<SourceDocument> documents = DocumentParser.parse(text, file);
    if (documents.isEmpty()) {
      throw CliException.local(file + " is empty.", "Check the path.");
    }
    if (documents.stream().anyMatch(it -> it.value().has("kind") && it.value().has("spec"))) {
      apply(documents, onDeployed);
      return;
    }
    for (SourceDocument document : documents) {
      JsonNode items = document.value().path("items");
      for (JsonNode definition : items.isArray() ? items : List.of(document.value())) {
        onDeployed.accept(deployDefinition(definition));
      }
    }
  }

  /** Returns whether no other document comes before the workflow. */
  private static boolean isFirst(String text, Matcher workflow) {
    return !Pattern.compile("(?ms)^[^#%\\s-].*^---")
        .matcher(text.substring(0, workflow.start()))
        .find();
  }

  private void apply(List<SourceDocument> documents, Consumer<JsonNode> onDeployed)
      throws CliException {
    ResourceFiles files = ResourceFiles.of(documents, GatewayKinds.load(client));
    ChangePlan plan = ChangePlan.check(client, files, List.of());
    PlanExecutor.Outcome outcome = new PlanExecutor(client, plan, System.getenv()).execute(_ -> {});
    for (PlannedChange change : plan.changes()) {
      if (!outcome.notDone().contains(change)) {
        onDeployed.accept(
            change.json().<ObjectNode>deepCopy().retain("kind", "name", "action", "warnings"));
      }
    }
    if (outcome.failure().isPresent()) {
      throw outcome.failure().get();
    }
  }

  private JsonNode deployDefinition(JsonNode body) throws CliException {
    if (body.has("document") && !body.has("name")) {
      return client.post("/v1/workflows", body);
    }
    if (body.at("/definition/document").isObject()) {
      return client.post("/v1/workflows", body.path("definition"));
    }
    if (body.path("sources").isObject()) {
      return client.put("/v1/knowledge/" + name(body), body.path("sources"));
    }
    Optional<String> known = knownPath(body);
    if (known.isPresent()) {
      return client.put(known.get() + "/" + name(body), body);
    }
    GatewayKinds.Kind kind = guess(body);
    return client.put(kind.isSingle() ? kind.path() : kind.path() + "/" + name(body), body);
  }

  /** Recognizes the kinds that need no request, so that older gateways can still take them. */
  private static Optional<String> knownPath(JsonNode body) {
    if (body.has("model")) {
      return Optional.of("/v1/agents");
    }
    if (body.has("members") && !isRole(body)) {
      return Optional.of("/v1/crews");
    }
    if (body.has("folders") || body.has("urls")) {
      return Optional.of("/v1/knowledge");
    }
    return Optional.of("/v1/tools").filter(_ -> body.path("kind").asText().matches("http|sql|a2a"));
  }

  /** The members of a role are principals such as {@code user:ada}; those of a crew are agents. */
  private static boolean isRole(JsonNode body) {
    return Stream.of("permissions", "grants", "bindings").anyMatch(body::has)
        || body.path("members").path(0).asText().contains(":");
  }

  private GatewayKinds.Kind guess(JsonNode body) throws CliException {
    CliException unknown =
        CliException.local(
            file + " is neither a workflow nor a definition whose fields show its kind.",
            "Give it the fields kind, name and spec, as the files of `signalbox resources export` have.");
    JsonNode schema;
    try {
      schema = client.get("/v1/resources/schema");
    } catch (CliException failure) {
      throw failure.status() == 404 ? unknown : failure;
    }
    Path parent = Path.of(file).toAbsolutePath().getParent();
    String folder = parent == null ? "" : Objects.toString(parent.getFileName(), "");
    GatewayKinds kinds = GatewayKinds.load(client);
    Optional<GatewayKinds.Kind> kind = new KindGuesser(kinds, schema).guess(body, folder);
    return (body.has("members") ? kinds.find("role") : kind).orElseThrow(() -> unknown);
  }

  private String name(JsonNode body) throws CliException {
    if (body.path("name").asText().isEmpty()) {
      throw CliException.local(file + " has a definition without a name.", "Add the field name.");
    }
    return CliPathEncoder.encode(body.path("name").asText());
  }

  /**
   * Determines the kind of a definition that does not state it, such as a response of the API, by
   * comparing its fields with the gateway's JSON Schema.
   */
  private record KindGuesser(GatewayKinds kinds, JsonNode schema) {
    private static final Set<String> COMMON =
        Set.of("name", "description", "version", "digest", "createdAt");

    /**
     * Returns the kind that knows most of the fields, or nothing if several kinds fit equally well.
     * A folder that is named after a kind, such as {@code roles}, decides among the kinds that fit.
     */
    Optional<GatewayKinds.Kind> guess(JsonNode definition, String folder) {
      List<GatewayKinds.Kind> fitting =
          kinds.configuration().stream().filter(it -> fits(it, definition)).toList();
      long best = fitting.stream().mapToLong(it -> score(it, definition)).max().orElse(0);
      List<GatewayKinds.Kind> winners =
          fitting.stream().filter(it -> best > 0 && score(it, definition) == best).toList();
      Optional<GatewayKinds.Kind> byFolder = kinds.find(folder).filter(fitting::contains);
      return byFolder.or(() -> winners.stream().filter(_ -> winners.size() == 1).findFirst());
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
}
