package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.delegation.FederatedCallResolver;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.agent.PeerDescriptions;
import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.engine.run.interpreter.agent.TaintSources;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRequester;
import io.signalbox.engine.run.interpreter.authorization.PseudonymRestorer;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.call.CallRefuser;
import io.signalbox.engine.run.interpreter.call.CallSender;
import io.signalbox.engine.run.interpreter.call.ChildRunHandler;
import io.signalbox.engine.run.interpreter.call.HttpCallHandler;
import io.signalbox.engine.run.interpreter.call.ModelCallHandler;
import io.signalbox.engine.run.interpreter.call.RepairHandler;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RestoreRules;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.WorkflowErrors;
import io.signalbox.engine.run.interpreter.task.CloudEventBuilder;
import io.signalbox.engine.run.interpreter.task.ControlFlowEvaluator;
import io.signalbox.engine.run.interpreter.task.ListenHandler;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.interpreter.tool.JobHandler;
import io.signalbox.engine.run.interpreter.tool.ReplayHandler;
import io.signalbox.engine.run.interpreter.tool.ToolCallHandler;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Starts tasks that have no subtasks. */
record LeafTaskHandler(
    DecisionContext context,
    TaskCompleter completer,
    ListenHandler listeners,
    ReplayHandler replays,
    ToolCallAuthorizer policies,
    CallRefuser refuser,
    CallSender calls,
    HttpCallHandler httpCalls,
    ModelCallHandler modelCalls,
    ChildRunHandler children,
    ToolCallHandler toolCalls,
    JobHandler jobs) {
  void begin(TaskExecution execution) {
    Map<String, JsonNode> variables = context.variables(execution);
    try {
      switch (context.step(execution.task()).task()) {
        case WorkflowTask.Set task ->
            completer.complete(
                execution,
                Expressions.evaluateTemplate(task.value(), execution.input(), variables));
        case WorkflowTask.Switch task -> choose(execution, task, variables);
        case WorkflowTask.Raise task -> raise(execution, task, variables);
        case WorkflowTask.Wait task ->
            startWait(execution, context.duration(task.duration(), execution.input(), variables));
        case WorkflowTask.Emit task -> emit(execution, task, variables);
        case WorkflowTask.Listen _ when repairs().reusesAnswer(execution, CallSummary.LISTEN) -> {}
        case WorkflowTask.Listen _ when context.isReplay() -> replays.refuseToListen(execution);
        case WorkflowTask.Listen task -> listeners.begin(execution, task, variables);
        case WorkflowTask.Call task -> beginCall(execution, task, variables);
        case WorkflowTask.Do _,
            WorkflowTask.For _,
            WorkflowTask.Fork _,
            WorkflowTask.Try _,
            WorkflowTask.Mapping _,
            WorkflowTask.Compensate _ ->
            // The task was recorded as a leaf because it could not start. Its fault is already
            // recorded.
            completer.fail(
                execution,
                WorkflowErrors.runtime("The task could not be started.", execution.task()));
      }
    } catch (ExpressionException | IllegalArgumentException e) {
      completer.fail(execution, e);
    }
  }

  private RepairHandler repairs() {
    return new RepairHandler(context);
  }

  private void emit(
      TaskExecution execution, WorkflowTask.Emit task, Map<String, JsonNode> variables) {
    CloudEvent event =
        RunCallers.publish(
            context,
            CloudEventBuilder.build(context.run(), execution, task, variables, context.now()));
    if (!repairs().interceptsEmit(execution, event)) {
      CloudEvent emitted = new RestoreRules(context).asOriginal(execution, event);
      context.record(new RunEvent.EventEmitted(execution.id(), execution.task(), emitted));
    }
  }

  private void choose(
      TaskExecution execution, WorkflowTask.Switch task, Map<String, JsonNode> variables) {
    Optional<FlowDirective> then =
        ControlFlowEvaluator.selectCase(task, execution.input(), variables);
    completer.complete(execution, execution.input(), false, then);
  }

  private void raise(
      TaskExecution execution, WorkflowTask.Raise task, Map<String, JsonNode> variables) {
    JsonNode error = Expressions.evaluateTemplate(task.error(), execution.input(), variables);
    Optional<String> detail =
        error.hasNonNull("detail") ? Optional.of(error.get("detail").asText()) : Optional.empty();
    String type = error.path("type").asText("about:blank");
    int status = error.path("status").asInt(500);
    String title = error.path("title").asText("Error");
    String instance = error.path("instance").asText(execution.task());
    var raised = new WorkflowError(type, status, title, detail, instance);
    completer.fail(execution, raised.withCode(ErrorCode.ERROR_RAISED));
  }

  private void startWait(TaskExecution execution, Duration duration) {
    context.record(
        new RunEvent.WaitStarted(execution.id(), execution.task(), context.now().plus(duration)));
  }

  // A workflow's own call. Its arguments are evaluated, and its kind selects the handler.

  void beginCall(TaskExecution execution, WorkflowTask.Call task, Map<String, JsonNode> variables) {
    switch (task.kind()) {
      case MODEL ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> modelCalls.begin(execution, with));
      case JOB ->
          jobs.open(
              execution, Expressions.evaluateTemplate(task.with(), execution.input(), variables));
      case HTTP, OPENAPI, A2A -> httpCalls.begin(execution, task, variables);
      case TOOL ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> beginToolTask(execution, with));
      case AGENT ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> beginAgentCall(execution, with));
      case APPROVAL ->
          beginApproval(
              execution, Expressions.evaluateTemplate(task.with(), execution.input(), variables));
      case WORKFLOW ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> children.begin(execution, with));
      case PROCESS -> beginProcess(execution, task.with(), variables);
    }
  }

  /** Returns the call's arguments, or refuses the call if it exceeds the rights of the author. */
  private Optional<JsonNode> evaluateIfDelegated(
      TaskExecution execution, WorkflowTask.Call task, Map<String, JsonNode> variables) {
    JsonNode with = Expressions.evaluateTemplate(task.with(), execution.input(), variables);
    return refuser.refuseUndelegated(execution, task.kind(), with)
        ? Optional.empty()
        : Optional.of(with);
  }

  private void beginApproval(TaskExecution execution, JsonNode with) {
    if (context.isReplay()) {
      replays.dispatchApprovalTask(execution, with);
    } else if (!repairs().reusesAnswer(execution, CallSummary.APPROVAL)) {
      ObjectNode votes = repairs().describeVotes(execution);
      JsonNode request = with.deepCopy();
      if (!votes.isEmpty() && (!with.has("details") || with.get("details").isObject())) {
        request.withObjectProperty("details").setAll(votes);
      }
      new ApprovalRequester(context).requestForTask(execution, request);
    }
  }

  private void beginToolTask(TaskExecution execution, JsonNode with) {
    if (FederatedCallResolver.isFederated(with)) {
      beginFederatedCall(execution, with);
      return;
    }
    JsonNode arguments = with.path("arguments");
    beginToolCall(
        execution,
        with.path("tool").asText(),
        arguments.isMissingNode() ? Json.object() : arguments);
  }

  private void beginFederatedCall(TaskExecution execution, JsonNode with) {
    var resolved = FederatedCallResolver.resolve(context.rules().tools().values(), with);
    if (resolved.isPresent()) {
      beginToolCall(execution, resolved.get().tool(), resolved.get().arguments());
    } else {
      String reason =
          "No federated server uses this transport and offers this operation."
              + " See /v1/mcp-servers.";
      refuser.fail(execution, "validation", 404, new PolicyDecision.Refused("mcp-server", reason));
    }
  }

  /** Starts a process. It cannot be probed afterwards, so a person resolves an unknown outcome. */
  private void beginProcess(
      TaskExecution execution, JsonNode spec, Map<String, JsonNode> variables) {
    ObjectNode with = Expressions.evaluateTemplate(spec, execution.input(), variables).deepCopy();
    if (with.path("arguments") instanceof ObjectNode given) {
      // The names of arguments may be expressions too.
      ObjectNode arguments = Json.object();
      for (var property : given.properties()) {
        JsonNode template = TextNode.valueOf(property.getKey());
        String key = Expressions.evaluateTemplate(template, execution.input(), variables).asText();
        arguments.set(key, property.getValue());
      }
      with.set("arguments", arguments);
    }
    String kind = with.path("process").asText();
    calls.dispatch(execution, CallKind.PROCESS, kind, with, OnUnknownOutcome.ASK);
  }

  private void beginAgentCall(TaskExecution execution, JsonNode given) {
    String name = given.path("agent").asText();
    if (context.state().startInfo().isBackgroundMessage()
        && context.rules().agents().containsKey(name)) {
      // The sender's run has checked the message and has chosen its arguments.
      calls.dispatch(
          execution, CallKind.AGENT, name, execution.input(), OnUnknownOutcome.IDEMPOTENT);
      return;
    }
    JsonNode with = AgentMessageBuilder.withInputAttachments(context.state().startInfo(), given);
    if (with.hasNonNull(Attachment.FIELD)) {
      Optional<String> error = Attachment.findError(with.get(Attachment.FIELD));
      if (error.isPresent()) {
        throw new IllegalArgumentException("The argument attachments " + error.get() + ".");
      }
    }
    Optional<String> toolError =
        SenderTools.findError(context.rules(), context.state().startInfo());
    if (toolError.isPresent()) {
      throw new IllegalArgumentException(toolError.get());
    }
    if (with.has("conversation")
        && !with.get("conversation").asText().matches(ConversationId.NAME_PATTERN)) {
      throw new IllegalArgumentException(
          "The name of a conversation must match " + ConversationId.NAME_PATTERN + ".");
    }
    if (!reachesAgent(execution, name)) {
      var refusal = new PolicyDecision.Refused("agent-known", "there is no agent named " + name);
      refuser.fail(execution, "validation", 404, refusal);
      return;
    }

    Predicate<String> isUnreachable =
        it ->
            context.rules().agents().containsKey(it)
                && !RunCallers.reaches(context, execution, new ResourceId(ResourceId.AGENT, it));
    var vouched = TaintSources.withTrustedPart(context, execution, with);
    var withMembers = PeerDescriptions.addCrewMembers(context.definition().source(), vouched);
    var reachable = PeerDescriptions.hideUnreachable(withMembers, isUnreachable);
    var message = AgentMessageBuilder.withResolvedSession(context, reachable);
    calls.dispatch(execution, CallKind.AGENT, name, message, OnUnknownOutcome.IDEMPOTENT);
  }

  /**
   * Only a direct message reaches the agent of a crew. Workflows and agents call the crew itself.
   */
  private boolean reachesAgent(TaskExecution execution, String name) {
    Optional<String> crew = CrewAgent.findCrew(name);
    if (crew.isEmpty()) {
      return context.rules().agents().containsKey(name)
          && RunCallers.reaches(context, execution, new ResourceId(ResourceId.AGENT, name));
    }
    RunStartInfo startInfo = context.state().startInfo();
    return startInfo.isBuiltIn()
        && startInfo.parent().isEmpty()
        && RunCallers.reaches(context, execution, new ResourceId(ResourceId.CREW, crew.get()));
  }

  private void beginToolCall(TaskExecution execution, String name, JsonNode computed) {
    JsonNode restored = PseudonymRestorer.of(context, execution, name).restore(computed);
    JsonNode arguments = repairs().prepare(execution, CallKind.TOOL, name, restored).orElse(null);
    if (arguments == null) {
      return;
    }
    PolicyDecision decision =
        RunCallers.reaches(context, execution, context.rules().reach().idOfTool(name))
            ? policies.decide(execution, "", name, arguments)
            : new PolicyDecision.Refused("tool-known", "there is no tool named " + name);
    if (arguments.equals(restored) && !restored.equals(computed)) {
      policies.recordWritten(execution, name, computed, decision);
    } else {
      policies.recordDecision(execution, "", name, arguments, decision);
    }
    toolCalls.begin(execution, decision, arguments);
  }
}
