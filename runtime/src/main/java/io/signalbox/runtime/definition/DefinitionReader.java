package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.definition.Consumption;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.definition.Extension;
import io.signalbox.protocol.definition.Steps;
import io.signalbox.runtime.definition.SourceText.Unreadable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a workflow definition (Serverless Workflow DSL 1.0) from YAML or JSON. The result is either
 * the model that the interpreter runs or all validation errors with their locations. Unsupported
 * features are errors.
 */
public final class DefinitionReader {
  private static final Set<String> PARTS =
      Set.of("document", "input", "use", "do", "timeout", "output", "schedule", "evaluate");

  private static final String SAMPLE =
      """
      document: {dsl: '1.0.3', namespace: sample, name: sample, version: '1.0.0'}
      do: [{greet: {set: {greeting: '${ "hello" }'}}}]
      """;

  private final DefinitionLimits limits;
  private final Resources resources;
  private final Allowed allowed;

  /**
   * Loads the DSL schema when the first definition is read, because loading takes a second or more.
   */
  private static final class Schema {
    static final SchemaCheck CHECK = SchemaCheck.load();
  }

  public DefinitionReader() {
    this(DefinitionLimits.STANDARD, Resources.NONE, Allowed.LITTLE);
  }

  /** Creates a reader with the operator's limits, schemas and permissions. */
  public DefinitionReader(DefinitionLimits limits, Resources resources, Allowed allowed) {
    this.limits = limits;
    this.resources = resources;
    this.allowed = allowed;
  }

  /** Parses and validates the text of a definition. */
  public Reading read(String text) {
    try {
      JsonNode source = SourceText.parse(text, limits.bytes(), limits.nodes());
      return read(resources.into(source), limits, Optional.of(Schema.CHECK), allowed);
    } catch (Unreadable e) {
      return new Reading.Faulty(List.of(new Fault(e.pointer(), e.reason())));
    }
  }

  /**
   * Reads the JSON of a definition that was valid at deployment, without checking it against the
   * DSL schema again.
   */
  public Reading readAgain(JsonNode source) {
    return read(source, DefinitionLimits.DEPLOYED, Optional.empty(), Allowed.ALREADY);
  }

  /** Loads everything that would otherwise delay the first read. */
  public static void warm() {
    new DefinitionReader().read(SAMPLE);
  }

  private static Reading read(
      JsonNode source, DefinitionLimits limits, Optional<SchemaCheck> check, Allowed allowed) {
    Place root = new Place("", source);
    Compilation in = new Compilation(root, limits, check, allowed);
    in.findings.again = check.isEmpty();
    in.findings.only(root, "a definition", PARTS);
    HeadReader head = new HeadReader(in, root);
    WorkflowRef ref = head.document();
    head.evaluate();
    head.schedule();
    var inputFrom = in.data.read(root, "input", "from", Names.WORKFLOW_INPUT);
    var outputAs = in.data.read(root, "output", "as", Names.WORKFLOW_OUTPUT);
    var timeout = in.timeout(root.at("timeout"), Names.EVERYWHERE);
    Steps steps = new Steps("/do", List.of());
    if (root.at("do").present()) {
      steps = in.lists.sequence(root.at("do"), Names.EVERYWHERE, 1);
    } else {
      in.findings.fault(root, "a definition needs 'do', its list of tasks");
    }
    List<Extension> extensions = in.extensions.read(root.at("use").at("extensions"));
    head.reusables();
    in.schema.ifPresent(schema -> schema.head(root, in.findings));
    if (!in.findings.isEmpty()) {
      return new Reading.Faulty(in.findings.all());
    }
    JsonNode kept = pinned(source, in.functions.pinned());
    return new Reading.Valid(
        new Definition(
            ref,
            Digests.of(kept),
            kept,
            inputFrom,
            outputAs,
            timeout,
            in.findings.secrets.all(),
            steps,
            in.steps,
            extensions));
  }

  /** Inlines the functions loaded from catalogs, so that no run depends on a catalog. */
  private static JsonNode pinned(JsonNode source, Map<String, JsonNode> functions) {
    if (functions.isEmpty()) {
      return source;
    }
    ObjectNode kept = source.deepCopy();
    ObjectNode declared = kept.withObjectProperty("use").withObjectProperty("functions");
    functions.forEach(declared::set);
    return kept;
  }

  /** Returns the events that start a run of this workflow, if it has an event schedule. */
  public static Optional<Consumption> scheduledOn(Definition definition) {
    Place root = new Place("", definition.source());
    Compilation in =
        new Compilation(root, DefinitionLimits.DEPLOYED, Optional.empty(), Allowed.ALREADY);
    return new HeadReader(in, root).schedule();
  }
}
