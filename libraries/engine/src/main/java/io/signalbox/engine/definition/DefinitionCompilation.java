package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.WorkflowStep;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The state of compiling one definition: the errors found so far and the readers that share them.
 */
final class DefinitionCompilation {
  final DefinitionValidator validator = new DefinitionValidator();
  final Map<String, WorkflowStep> steps = new LinkedHashMap<>();
  final ReusableComponents components;
  final DefinitionLimits limits;
  final Optional<DslSchemaValidator> schema;
  final DefinitionPermissions permissions;
  final FunctionCallReader functions;
  final StepListReader stepLists = new StepListReader(this, validator);
  final StepReader stepReader = new StepReader(this, validator);
  final ControlFlowTaskReader flowTasks = new ControlFlowTaskReader(this, validator);
  final DataFlowReader data = new DataFlowReader(validator);
  final WorkflowExtensionReader extensions = new WorkflowExtensionReader(this, validator);
  final CatchClauseReader catches = new CatchClauseReader(this);
  final SimpleTaskReader simpleTasks = new SimpleTaskReader(this, validator);
  final ListenTaskReader listenTasks = new ListenTaskReader(this, validator);
  final HttpCallReader http = new HttpCallReader(this, validator);
  final OpenApiCallReader openapi = new OpenApiCallReader(this, validator);
  final EndpointReader endpoints = new EndpointReader(this, validator);
  final AuthenticationPolicyReader authentications =
      new AuthenticationPolicyReader(this, validator);
  final GatewayCallReader gatewayCalls = new GatewayCallReader(validator);
  final DslAdditionsReader additions = new DslAdditionsReader(this);
  final RunTaskReader runTasks = new RunTaskReader(this);

  /** Whether the definition is in the built-in namespace, to which users cannot deploy. */
  final boolean builtIn;

  int taskCount;

  DefinitionCompilation(
      DefinitionNode root,
      DefinitionLimits limits,
      Optional<DslSchemaValidator> schema,
      DefinitionPermissions permissions) {
    this.limits = limits;
    validator.remainingExpansion = (long) DefinitionSourceParser.MAX_EXPANSION * limits.bytes();
    this.builtIn =
        root.at("document").at("namespace").text().equals(MessageOrigin.SYSTEM_NAMESPACE);
    this.schema = schema;
    this.permissions = permissions;
    this.functions = new FunctionCallReader(this, permissions.catalogs());
    this.components = new ReusableComponents(root.at("use"), validator);
  }

  /** Reads a {@code timeout} that is inline or refers to {@code use.timeouts} by name. */
  Optional<JsonNode> readTimeout(DefinitionNode location, VariableScope names) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    DefinitionNode timeout = components.resolve(location, "timeouts");
    if (!timeout.isPresent() || !validator.requireObject(timeout, "a timeout", Set.of("after"))) {
      return Optional.empty();
    }
    if (!timeout.at("after").isPresent()) {
      validator.addError(timeout, "a timeout needs 'after'");
    }
    return validator.readDuration(timeout.at("after"), names);
  }
}
