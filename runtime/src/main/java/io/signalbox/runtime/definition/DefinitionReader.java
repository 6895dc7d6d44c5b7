package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowExtension;
import io.signalbox.runtime.definition.DefinitionSourceParser.UnreadableSourceException;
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
  private static final Set<String> TOP_LEVEL_PROPERTIES =
      Set.of("document", "input", "use", "do", "timeout", "output", "schedule", "evaluate");

  private static final String SAMPLE =
      """
      document: {dsl: '1.0.3', namespace: sample, name: sample, version: '1.0.0'}
      do: [{greet: {set: {greeting: '${ "hello" }'}}}]
      """;

  private final DefinitionLimits limits;
  private final SchemaResources resources;
  private final DefinitionPermissions permissions;

  /**
   * Loads the DSL schema when the first definition is read, because loading takes a second or more.
   */
  private static final class DslSchemaHolder {
    static final DslSchemaValidator CHECK = DslSchemaValidator.load();
  }

  public DefinitionReader() {
    this(DefinitionLimits.DEFAULTS, SchemaResources.NONE, DefinitionPermissions.MINIMAL);
  }

  /** Creates a reader with the operator's limits, schemas and permissions. */
  public DefinitionReader(
      DefinitionLimits limits, SchemaResources resources, DefinitionPermissions permissions) {
    this.limits = limits;
    this.resources = resources;
    this.permissions = permissions;
  }

  /** Parses and validates the text of a definition. */
  public DefinitionReadResult read(String text) {
    try {
      JsonNode source = DefinitionSourceParser.parse(text, limits.bytes(), limits.nodes());
      return read(
          DefinitionSourceParser.requireExpandedSize(resources.inlineInto(source), limits.bytes()),
          limits,
          Optional.of(DslSchemaHolder.CHECK),
          permissions);
    } catch (UnreadableSourceException e) {
      return new DefinitionReadResult.Invalid(
          List.of(new ValidationError(e.pointer(), e.reason())));
    }
  }

  /**
   * Reads the JSON of a definition that was valid at deployment, without checking it against the
   * DSL schema again.
   */
  public DefinitionReadResult readStored(JsonNode source) {
    return read(
        source,
        DefinitionLimits.DEPLOYED,
        Optional.empty(),
        DefinitionPermissions.ALREADY_VALIDATED);
  }

  /** Loads everything that would otherwise delay the first read. */
  public static void warmUp() {
    new DefinitionReader().read(SAMPLE);
  }

  private static DefinitionReadResult read(
      JsonNode source,
      DefinitionLimits limits,
      Optional<DslSchemaValidator> check,
      DefinitionPermissions permissions) {
    DefinitionNode root = new DefinitionNode("", source);
    DefinitionCompilation compilation = new DefinitionCompilation(root, limits, check, permissions);
    compilation.validator.alreadyValidated = check.isEmpty();
    compilation.validator.allowOnly(root, "a definition", TOP_LEVEL_PROPERTIES);
    DefinitionHeaderReader head = new DefinitionHeaderReader(compilation, compilation.validator, root);
    WorkflowRef ref = head.readDocument();
    head.readEvaluate();
    head.readSchedule();
    var inputFrom = compilation.data.read(root, "input", "from", VariableScope.WORKFLOW_INPUT);
    var outputAs = compilation.data.read(root, "output", "as", VariableScope.WORKFLOW_OUTPUT);
    var timeout = compilation.readTimeout(root.at("timeout"), VariableScope.EVERYWHERE);
    StepList steps = new StepList("/do", List.of());
    if (root.at("do").isPresent()) {
      steps = compilation.stepLists.readSequence(root.at("do"), VariableScope.EVERYWHERE, 1);
    } else {
      compilation.validator.addError(root, "a definition needs 'do', its list of tasks");
    }
    List<WorkflowExtension> extensions =
        compilation.extensions.read(root.at("use").at("extensions"));
    head.validateComponents();
    compilation.schema.ifPresent(schema -> schema.validateHeader(root, compilation.validator));
    if (!compilation.validator.isValid()) {
      return new DefinitionReadResult.Invalid(compilation.validator.errors());
    }
    JsonNode pinnedSource = withPinnedFunctions(source, compilation.functions.pinnedFunctions());
    return new DefinitionReadResult.Valid(
        new WorkflowDefinition(
            ref,
            DefinitionDigests.of(pinnedSource),
            pinnedSource,
            inputFrom,
            outputAs,
            timeout,
            compilation.validator.secrets.secretFields(),
            steps,
            compilation.steps,
            extensions,
            Optional.empty(),
            Optional.empty()));
  }

  /** Inlines the functions loaded from catalogs, so that no run depends on a catalog. */
  private static JsonNode withPinnedFunctions(JsonNode source, Map<String, JsonNode> functions) {
    if (functions.isEmpty()) {
      return source;
    }
    ObjectNode pinnedSource = source.deepCopy();
    ObjectNode declared = pinnedSource.withObjectProperty("use").withObjectProperty("functions");
    functions.forEach(declared::set);
    return pinnedSource;
  }

  /** Returns the events that start a run of this workflow, if it has an event schedule. */
  public static Optional<EventConsumption> scheduledOn(WorkflowDefinition definition) {
    DefinitionNode root = new DefinitionNode("", definition.source());
    DefinitionCompilation compilation =
        new DefinitionCompilation(
            root,
            DefinitionLimits.DEPLOYED,
            Optional.empty(),
            DefinitionPermissions.ALREADY_VALIDATED);
    return new DefinitionHeaderReader(compilation, compilation.validator, root).readSchedule();
  }
}
