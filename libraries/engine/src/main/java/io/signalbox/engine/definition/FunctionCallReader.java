package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.TaskMetadata;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads calls of a workflow's functions. A function is declared under {@code use.functions}, or
 * loaded from a catalog ({@code name:version@catalog}) and then stored in the definition. A call is
 * expanded to the function's task, with {@code with} as its input, below the pointer of the call.
 */
final class FunctionCallReader {
  private static final String PART = "([A-Za-z0-9][A-Za-z0-9._+-]{0,127})";
  private static final Pattern CATALOG_REFERENCE = Pattern.compile(PART + ":" + PART + "@" + PART);

  private final DefinitionCompilation compilation;
  private final DefinitionValidator validator;
  private final FunctionCatalogs catalogs;
  private final Map<String, JsonNode> pinned = new LinkedHashMap<>();
  private final Map<String, Boolean> validity = new HashMap<>();
  private final Deque<String> callStack = new ArrayDeque<>();

  FunctionCallReader(DefinitionCompilation compilation, FunctionCatalogs catalogs) {
    this.compilation = compilation;
    this.validator = compilation.validator;
    this.catalogs = catalogs;
  }

  /** Returns the functions loaded from catalogs, by the name used to call them. */
  Map<String, JsonNode> pinnedFunctions() {
    return Map.copyOf(pinned);
  }

  /**
   * Validates every declared function, so that its errors are reported even if it is never called.
   */
  void validateDeclared() {
    for (String name : compilation.components.namesIn("functions")) {
      isValid(name, declaration(name));
    }
    for (String name : compilation.components.namesIn("catalogs")) {
      readCatalogEndpoint(compilation.components.declaration("catalogs", name));
    }
  }

  Optional<WorkflowTask> readCall(DefinitionNode task, TaskContext context) {
    String name = task.at("call").text();
    DefinitionNode with = task.at("with");
    if (with.isPresent() && !validator.requireObject(with, "'with'")) {
      return Optional.empty();
    }
    Optional<JsonNode> arguments = validator.readTemplate(with, context.names());
    Optional<DefinitionNode> function = resolve(task.at("call"), name);
    if (function.isEmpty() || !isValid(name, function.get())) {
      return Optional.empty();
    }
    if (callStack.contains(name)) {
      return validator.reject(task.at("call"), "function '" + name + "' calls itself");
    }
    callStack.push(name);
    var bodyNode = new DefinitionNode(task.pointer() + "/call", function.get().node());
    Optional<WorkflowStep> body = readBody(bodyNode, name, context);
    callStack.pop();
    return body.map(it -> arguments.map(values -> withArguments(task, it, values)).orElse(it))
        .map(it -> new WorkflowTask.Do(new StepList(task.pointer() + "/call", List.of(it))));
  }

  /**
   * Returns the function's task with the arguments as its input. The task's own input filter is
   * applied afterwards.
   */
  private WorkflowStep withArguments(DefinitionNode task, WorkflowStep body, JsonNode with) {
    boolean plain = body.inputFrom().isEmpty() && body.when().isEmpty();
    WorkflowStep step =
        new WorkflowStep(
            plain ? body.pointer() : task.pointer() + "/with",
            body.name(),
            plain ? body.task() : new WorkflowTask.Do(new StepList(body.pointer(), List.of(body))),
            Optional.empty(),
            Optional.of(with),
            plain ? body.outputAs() : Optional.empty(),
            plain ? body.exportAs() : Optional.empty(),
            plain ? body.timeout() : Optional.empty(),
            plain ? body.then() : new FlowDirective.Continue(),
            plain ? body.source() : withoutSchemas(body.source()),
            plain ? body.beyond() : TaskMetadata.EMPTY);
    compilation.steps.put(step.pointer(), step);
    return step;
  }

  /** Removes the schemas, which apply to the function's task nested inside this step. */
  private static JsonNode withoutSchemas(JsonNode source) {
    ObjectNode copy = source.deepCopy();
    copy.remove(DataSchemaValidator.SECTIONS);
    return copy;
  }

  private Optional<WorkflowStep> readBody(DefinitionNode body, String name, TaskContext context) {
    // A declaration is validated at depth 1, so only the call stack limits a chain of functions.
    if (context.depth() >= compilation.limits.nesting()
        || callStack.size() > compilation.limits.nesting()) {
      return validator.reject(body, "tasks are nested deeper than " + compilation.limits.nesting());
    }
    if (!validator.admitExpansion(body)) {
      return Optional.empty();
    }
    compilation.taskCount++;
    return compilation.stepReader.read(
        body, name, new TaskContext(VariableScope.EVERYWHERE, context.depth() + 1, Set.of()));
  }

  /**
   * Returns whether the function's declaration is valid. Its errors are reported once, at the
   * declaration.
   */
  private boolean isValid(String name, DefinitionNode function) {
    Boolean known = validity.get(name);
    if (known != null) {
      return known;
    }
    if (callStack.contains(name)) {
      // Recursion is reported at the call site.
      return true;
    }
    int errorsBefore = validator.errors().size();
    int tasks = compilation.taskCount;
    callStack.push(name);
    readBody(function, name, new TaskContext(VariableScope.EVERYWHERE, 1, Set.of()));
    callStack.pop();
    compilation.taskCount = tasks;
    compilation.steps.keySet().removeIf(it -> DefinitionValidator.isWithin(it, function.pointer()));
    boolean valid = validator.errors().size() == errorsBefore;
    validity.put(name, valid);
    return valid;
  }

  private DefinitionNode declaration(String name) {
    return compilation.components.declaration("functions", name);
  }

  private Optional<DefinitionNode> resolve(DefinitionNode call, String name) {
    DefinitionNode declared = declaration(name);
    if (declared.isPresent()) {
      return Optional.of(declared);
    }
    Matcher reference = CATALOG_REFERENCE.matcher(name);
    if (reference.matches()) {
      return loadFromCatalog(call, name, reference);
    }
    Set<String> known = new TreeSet<>(Set.of("http", "agent", "tool", "approval"));
    known.addAll(compilation.components.namesIn("functions"));
    return validator.reject(
        call,
        "there is no function '%s'; use one of %s, or a catalog function as name:version@catalog"
            .formatted(name, String.join(", ", known)));
  }

  private Optional<DefinitionNode> loadFromCatalog(
      DefinitionNode call, String name, Matcher parts) {
    JsonNode known = pinned.get(name);
    if (known != null) {
      return Optional.of(new DefinitionNode(call.pointer(), known));
    }
    DefinitionNode catalog = compilation.components.declaration("catalogs", parts.group(3));
    if (!catalog.isPresent() && !parts.group(3).equals("default")) {
      return validator.reject(call, "there is no catalog '" + parts.group(3) + "' in use.catalogs");
    }
    Optional<String> endpoint =
        catalog.isPresent() ? readCatalogEndpoint(catalog) : catalogs.defaultEndpoint();
    if (endpoint.isEmpty()) {
      if (!catalog.isPresent()) {
        validator.addError(
            call, "no default catalog is configured (signalbox.runtime.catalogs.default)");
      }
      return Optional.empty();
    }
    try {
      JsonNode function = catalogs.loadFunction(endpoint.get(), parts.group(1), parts.group(2));
      pinned.put(name, function);
      return Optional.of(new DefinitionNode(call.pointer(), function));
    } catch (FunctionCatalogs.FunctionUnavailableException e) {
      return validator.reject(
          call, "function '" + name + "' could not be loaded: " + e.getMessage());
    }
  }

  /** Reads a catalog's endpoint: a URI, either plain or in an endpoint object. */
  private Optional<String> readCatalogEndpoint(DefinitionNode catalog) {
    if (!validator.requireObject(catalog, "a catalog", Set.of("endpoint"))) {
      return Optional.empty();
    }
    DefinitionNode endpoint = catalog.at("endpoint");
    if (endpoint.node().isObject()) {
      validator.allowOnly(endpoint, "a catalog's endpoint", Set.of("uri"));
      endpoint = endpoint.at("uri");
    }
    if (!endpoint.isPresent()) {
      return validator.reject(catalog, "a catalog needs 'endpoint', a URI");
    }
    return validator.optionalText(endpoint);
  }
}
