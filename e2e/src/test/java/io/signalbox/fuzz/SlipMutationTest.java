package io.signalbox.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.http.rest.agent.AgentKind;
import io.signalbox.http.rest.agent.McpServerKind;
import io.signalbox.http.rest.agent.ToolKind;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.governance.PolicyKind;
import io.signalbox.http.rest.governance.TaintRuleKind;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.runtime.catalog.DefinitionLinter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Misspells and moves each protective field of the definitions in the examples and the manual.
 * Every mutation must be refused or get a warning.
 */
class SlipMutationTest {
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)(?:^```yaml|<<'?YAML'?)$(.*?)^(?:```|YAML)$");
  private static final Set<String> PROTECTIVE =
      Set.of(
          "approvers",
          "approval",
          "action",
          "identity",
          "confirm",
          "taint",
          "risk",
          "onUnknownOutcome",
          "onReject",
          "quorum",
          "neverBy",
          "reasonRequired",
          "editable",
          "escalate",
          "expires",
          "failsWhen",
          "guardrails",
          "compensate",
          "signalbox",
          "effect",
          "when",
          "facts",
          "tell",
          "checks",
          "onSteered",
          "limits");

  /** These hold a definition's own data, where such names protect nothing. */
  private static final Set<String> OPAQUE = Set.of("properties", "script", "set", "as");

  /** No example of these kinds has a safeguard. */
  private static final String FURTHER_EXAMPLES =
      """
      kind: mcp-server
      spec:
        transport: http
        url: https://shop.example/mcp
        tools: {refund: {approvers: ['role:finance'], confirm: true, action: {identity: [/order]}}}
      ---
      kind: agent
      spec: {model: a/b, limits: {modelCalls: 5}, browser: {origins: ['https://shop.example']}}
      """;

  private final DefinitionReader reader = new DefinitionReader();
  private final TenantRules rules = new TenantRules(1, Map.of(), Map.of());
  private final Map<String, ResourceKind<?>> kinds =
      Stream.<ResourceKind<?>>of(
              new AgentKind(),
              new PolicyKind(),
              new TaintRuleKind(),
              new ToolKind(
                  _ -> Map.of(),
                  (_, _) -> Optional.empty(),
                  new SecretUseCheck(ConnectionDirectory.EMPTY)),
              new McpServerKind(new SecretUseCheck(ConnectionDirectory.EMPTY)))
          .collect(Collectors.toMap(ResourceKind::name, it -> it));

  private record Example(Path file, String kind, JsonNode definition) {}

  @Test
  void noMutationIsSavedWithoutAWord() throws IOException {
    List<String> silent = new ArrayList<>();
    Set<String> mutatedKinds = new HashSet<>();
    int mutations = 0;
    for (Example example : readExamples()) {
      Optional<Set<String>> original = findWarnings(example.kind, example.definition);
      if (original.isEmpty() && !example.file.toString().endsWith(".md")) {
        silent.add("%s: a %s is refused before any mutation".formatted(example.file, example.kind));
      }
      for (JsonPointer field :
          original.isEmpty()
              ? List.<JsonPointer>of()
              : findProtective(example.definition, JsonPointer.empty())) {
        for (var mutant : mutate(example.definition, field).entrySet()) {
          mutations++;
          mutatedKinds.add(example.kind);
          if (findWarnings(example.kind, mutant.getValue())
              .filter(original.get()::containsAll)
              .isPresent()) {
            silent.add("%s: %s %s".formatted(example.file, field, mutant.getKey()));
          }
        }
      }
    }
    assertThat(silent).isEmpty();
    assertThat(mutatedKinds)
        .contains("tool", "policy", "workflow", "mcp-server", "agent", "taint-rule");
    assertThat(mutations).isGreaterThan(200);
  }

  @Test
  void dataThatOnlySharesASafeguardsNameIsNotRefused() throws IOException {
    JsonFieldReader fields =
        JsonFieldReader.of(
            YAML.readTree(
                "{kind: http, description: d, risk: write, parameters: {properties: {approvers: {type: array}, action: {enum: [a]}}}, config: {url: u, body: {action: refund, confirm: true}}}"));
    ToolKind.read("t", fields);
    assertThat(fields.findSlips())
        .extracting(Slip::pointer)
        .containsExactly("/config/body/confirm");
    assertThat(Slip.certainOf(fields.findSlips())).isEmpty();
  }

  /** Returns the warnings of a definition, or nothing if it is refused. */
  private Optional<Set<String>> findWarnings(String kind, JsonNode definition) {
    if (kind.equals("workflow")) {
      return reader.read(definition.toString())
              instanceof DefinitionReadResult.Valid(WorkflowDefinition valid)
          ? Optional.of(describe(DefinitionLinter.findSlips(valid, rules)))
          : Optional.empty();
    }
    JsonFieldReader fields = JsonFieldReader.of(definition);
    fields.ignore("name", "ownership");
    try {
      Objects.requireNonNull(kinds.get(kind)).parse("example", fields);
      fields.validate();
      return Optional.of(describe(fields.findSlips()));
    } catch (RefusalException _) {
      return Optional.empty();
    }
  }

  private static Set<String> describe(List<Slip> slips) {
    return slips.stream().map(Slip::toString).collect(Collectors.toSet());
  }

  private static List<JsonPointer> findProtective(JsonNode node, JsonPointer at) {
    List<JsonPointer> found = new ArrayList<>();
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      found.addAll(findProtective(node.get(i), at.appendIndex(i)));
    }
    for (var field : node.properties()) {
      // The only key of an entry in a list of tasks is the task's name.
      boolean isTaskName = node.size() == 1 && at.last() != null && at.last().mayMatchElement();
      // A catch has a condition of its own, so that of its retry is valid there too.
      boolean isRetryCondition = at.toString().endsWith("/retry") && field.getKey().equals("when");
      if (PROTECTIVE.contains(field.getKey()) && !isTaskName && !isRetryCondition) {
        found.add(at.appendProperty(field.getKey()));
      }
      if (!OPAQUE.contains(field.getKey())) {
        found.addAll(findProtective(field.getValue(), at.appendProperty(field.getKey())));
      }
    }
    return found;
  }

  /**
   * Misspells the field, and moves it one level out and into each object beside it, at any depth.
   */
  private static Map<String, JsonNode> mutate(JsonNode definition, JsonPointer field) {
    String name = field.last().getMatchingProperty();
    Map<String, JsonNode> mutants = new LinkedHashMap<>();
    mutants.put(
        "misspelt",
        move(definition, field, field.head(), name.substring(0, 2) + name.substring(3)));
    List<JsonPointer> places = new ArrayList<>();
    JsonPointer outer = field.head().head();
    if (outer != null) {
      places.add(definition.at(outer).isArray() ? outer.head() : outer);
    }
    Deque<JsonPointer> pending = new ArrayDeque<>(List.of(field.head()));
    while (!pending.isEmpty()) {
      JsonPointer owner = pending.remove();
      definition
          .at(owner)
          .propertyStream()
          .filter(it -> it.getValue().isObject())
          .map(it -> owner.appendProperty(it.getKey()))
          .filter(it -> !it.equals(field))
          .forEach(
              it -> {
                places.add(it);
                pending.add(it);
              });
    }
    places.stream()
        .filter(it -> !definition.at(it).has(name))
        .forEach(it -> mutants.put("moved to " + it, move(definition, field, it, name)));
    return mutants;
  }

  private static JsonNode move(
      JsonNode definition, JsonPointer field, JsonPointer place, String name) {
    JsonNode copy = definition.deepCopy();
    JsonNode value =
        ((ObjectNode) copy.at(field.head())).remove(field.last().getMatchingProperty());
    ((ObjectNode) copy.at(place)).set(name, value);
    return copy;
  }

  private List<Example> readExamples() throws IOException {
    List<Path> files = new ArrayList<>(List.of(Path.of("../README.md")));
    for (String folder : List.of("../examples", "../docs")) {
      try (Stream<Path> found =
          Files.find(
              Path.of(folder),
              4,
              (it, _) ->
                  it.toString().matches("(?!.*/(node_modules|target)/).*\\.(md|yaml|json)"))) {
        found.sorted().forEach(files::add);
      }
    }
    List<Example> examples = new ArrayList<>();
    parse(FURTHER_EXAMPLES)
        .forEach(it -> toExample(Path.of("further"), it).ifPresent(examples::add));
    for (Path file : files) {
      String text =
          Files.readString(file)
              .replace("${MODEL}", "a/b")
              .replaceAll("\\$\\{[A-Z_]+}|\\$STUB_URL", "http://127.0.0.1:1");
      List<String> blocks =
          file.toString().endsWith(".md")
              ? BLOCK.matcher(text).results().map(it -> it.group(1)).toList()
              : List.of(text);
      blocks.stream()
          .flatMap(it -> parse(it).stream())
          .forEach(it -> toExample(file, it).ifPresent(examples::add));
    }
    return examples;
  }

  private static List<JsonNode> parse(String text) {
    try (MappingIterator<JsonNode> documents = YAML.readerFor(JsonNode.class).readValues(text)) {
      return documents.readAll();
    } catch (IOException _) {
      return List.of(); // An excerpt need not be YAML on its own.
    }
  }

  private Optional<Example> toExample(Path file, JsonNode document) {
    if (document.has("do")) {
      ObjectNode workflow = document.deepCopy();
      workflow.putIfAbsent(
          "document",
          Json.object()
              .put("dsl", "1.0.3")
              .put("namespace", "a")
              .put("name", "b")
              .put("version", "1.0.0"));
      return Optional.of(new Example(file, "workflow", workflow));
    }
    String kind =
        document.has("spec")
            ? document.path("kind").asText()
            : document.has("config") ? "tool" : document.has("model") ? "agent" : "";
    JsonNode definition = document.has("spec") ? document.path("spec") : document;
    return Optional.of(new Example(file, kind, definition))
        .filter(_ -> kinds.containsKey(kind) && definition.isObject());
  }
}
