package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads one task: its kind and the properties that all kinds share. */
record StepReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Set<String> COMMON_PROPERTIES =
      Set.of("if", "input", "output", "export", "timeout", "then", "metadata");

  /** The properties of each kind of task, by the property that identifies the kind. */
  private static final Map<String, Set<String>> KINDS = kinds();

  private static Map<String, Set<String>> kinds() {
    Map<String, Set<String>> kinds = new LinkedHashMap<>();
    // 'for' must precede 'do', because a for task has a 'do' as its body.
    kinds.put("for", Set.of("for", "while", "do"));
    kinds.put("do", Set.of("do"));
    kinds.put("fork", Set.of("fork"));
    kinds.put("try", Set.of("try", "catch"));
    kinds.put("set", Set.of("set"));
    kinds.put("switch", Set.of("switch"));
    kinds.put("raise", Set.of("raise"));
    kinds.put("wait", Set.of("wait"));
    kinds.put("emit", Set.of("emit"));
    kinds.put("listen", Set.of("listen", "foreach"));
    kinds.put("call", Set.of("call", "with"));
    kinds.put("run", Set.of("run"));
    return kinds;
  }

  Optional<WorkflowStep> read(DefinitionNode task, String name, TaskContext context) {
    if (!validator.requireObject(task, "a task")) {
      return Optional.empty();
    }
    List<String> kinds = KINDS.keySet().stream().filter(task.node()::has).toList();
    if (kinds.isEmpty()) {
      String knownKinds = String.join(", ", new TreeSet<>(KINDS.keySet()));
      return validator.reject(task, "is not a task: it needs one of " + knownKinds);
    }
    String kind = kinds.getFirst();
    Set<String> properties = new TreeSet<>(COMMON_PROPERTIES);
    properties.addAll(KINDS.getOrDefault(kind, Set.of()));
    for (String other : kinds) {
      if (!properties.contains(other)) {
        String message = "a task can have only one kind, and this one already has '" + kind + "'";
        validator.addError(task.at(other), message);
      }
    }
    Set<String> accepted = new TreeSet<>(properties);
    accepted.addAll(kinds);
    validator.allowOnly(task, "a '" + kind + "' task", accepted);
    Optional<WorkflowStep> step =
        readTask(kind, task, context).map(parsed -> buildStep(task, name, parsed, context));
    compilation.schema.ifPresent(schema -> schema.validateTask(task, kind, validator));
    step.ifPresent(parsed -> compilation.steps.put(parsed.pointer(), parsed));
    return step;
  }

  private WorkflowStep buildStep(
      DefinitionNode task, String name, WorkflowTask parsed, TaskContext context) {
    VariableScope variables = context.names();
    var visible = HttpCallReader.authenticates(parsed) ? variables.withAuthorization() : variables;
    VariableScope outputVariables = visible.plus("output");
    return new WorkflowStep(
        task.pointer(),
        name,
        parsed,
        validator.readExpression(task.at("if"), variables),
        compilation.data.read(task, "input", "from", variables),
        compilation.data.read(task, "output", "as", outputVariables),
        compilation.data.read(task, "export", "as", outputVariables),
        compilation.readTimeout(task.at("timeout"), variables),
        readFlowDirective(task.at("then"), context.siblings()),
        task.node(),
        compilation.additions.readMetadata(task, context));
  }

  private Optional<WorkflowTask> readTask(String kind, DefinitionNode task, TaskContext context) {
    VariableScope names = context.names();
    return switch (kind) {
      case "do" -> Optional.of(compilation.flowTasks.readDo(task, context));
      case "for" -> compilation.flowTasks.readFor(task, context);
      case "fork" -> compilation.flowTasks.readFork(task, context);
      case "try" -> compilation.flowTasks.readTry(task, context);
      case "switch" -> compilation.flowTasks.readSwitch(task, context);
      case "set" -> compilation.simpleTasks.readSet(task, names);
      case "raise" -> compilation.simpleTasks.readRaise(task, names);
      case "wait" -> compilation.simpleTasks.readWait(task, names);
      case "emit" -> compilation.simpleTasks.readEmit(task, names);
      case "listen" -> compilation.listenTasks.readListen(task, context);
      case "call" ->
          (compilation.additions.supports(task)
                  ? compilation.additions.readCall(task, context)
                  : readCall(task, context))
              .map(it -> toStrictCall(it, names));
      case "run" -> compilation.runTasks.read(task, names).map(it -> toStrictCall(it, names));
      default -> {
        validator.addUnsupported(task.at(kind), "'" + kind + "' tasks are");
        yield Optional.empty();
      }
    };
  }

  private WorkflowTask toStrictCall(WorkflowTask task, VariableScope variables) {
    if (!(task instanceof WorkflowTask.Call call)) {
      return task;
    }
    JsonNode with = validator.toStrictTemplate(call.with(), variables);
    if (call.kind() == CallKind.PROCESS && !validator.loose) {
      ProcessTaskReader.restorePrograms(call.with(), (ObjectNode) with);
    }
    return new WorkflowTask.Call(call.kind(), with);
  }

  private Optional<WorkflowTask> readCall(DefinitionNode task, TaskContext context) {
    VariableScope variables = context.names();
    JsonNode function = task.at("call").node();
    if (!function.isTextual()) {
      return validator.reject(task.at("call"), "must be the name of the function to call");
    }
    return switch (function.textValue()) {
      case "http" -> compilation.http.read(task, variables.withAuthorization());
      case "openapi" -> compilation.openapi.read(task, variables.withAuthorization());
      case "agent" -> compilation.gatewayCalls.readAgent(task, variables);
      case "tool" -> compilation.gatewayCalls.readTool(task, variables);
      case "approval" -> compilation.gatewayCalls.readApproval(task, variables);
      case "grpc", "asyncapi" -> {
        validator.addError(task.at("call"), UnsupportedCalls.explain(function.textValue()));
        yield Optional.empty();
      }
      case "mcp" -> McpCallReader.read(validator, task, variables);
      // A function of the same name in the definition takes precedence.
      case "say", "memory", "crew" ->
          compilation.components.declaration("functions", function.textValue()).isPresent()
              ? compilation.functions.readCall(task, context)
              : compilation.gatewayCalls.readShorthand(task, variables);
      case "model" ->
          compilation.components.declaration("functions", "model").isPresent()
              ? compilation.functions.readCall(task, context)
              : compilation.gatewayCalls.readModel(task, variables);
      case "job" ->
          compilation.builtIn
              ? compilation.gatewayCalls.readJob(task, variables)
              : compilation.functions.readCall(task, context);
      case "a2a" -> A2aCallReader.read(compilation, task, variables.withAuthorization());
      default -> compilation.functions.readCall(task, context);
    };
  }

  /** Reads a flow directive. A jump must name a task in the same list. */
  FlowDirective readFlowDirective(DefinitionNode location, Set<String> siblings) {
    Optional<FlowDirective> written = validator.optionalText(location).map(FlowDirective::parse);
    FlowDirective flow = written.orElseGet(FlowDirective.Continue::new);
    if (flow instanceof FlowDirective.Goto(String name) && !siblings.contains(name)) {
      String names = String.join(", ", new TreeSet<>(siblings));
      String alternatives = siblings.isEmpty() ? "" : " or one of " + names;
      validator.addError(
          location,
          "there is no task '%s' in this list; 'then' may be continue, exit, end%s"
              .formatted(name, alternatives));
    }
    return flow;
  }
}
