package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.delegation.FederatedCallResolver;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.interpreter.RunInterpreter.Decision;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import io.signalbox.runtime.run.state.TaskState.Stage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Dispatches external calls under a key, and settles them from an answer, a probe or a person's
 * resolution. A retry uses a new key after a known failure, and the same key after an unknown
 * outcome.
 *
 * <p>Longer than 300 lines because it keeps every way in which a call can begin and end in one
 * place.
 */
final class CallHandler {
  private final DecisionContext context;

  CallHandler(DecisionContext context) {
    this.context = context;
  }

  // Starting calls

  void begin(TaskExecution execution, WorkflowTask.Call task, Map<String, JsonNode> variables) {
    switch (task.kind()) {
      case MODEL ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> ModelCallHandler.begin(context, execution, with));
      case JOB ->
          context.jobs.open(
              execution, Expressions.evaluateTemplate(task.with(), execution.input(), variables));
      case HTTP, OPENAPI, A2A -> context.httpCalls.begin(execution, task, variables);
      case TOOL ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> beginToolTask(execution, with));
      case AGENT ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> beginAgentCall(execution, with));
      case APPROVAL ->
          context.approvals.request(
              execution, Expressions.evaluateTemplate(task.with(), execution.input(), variables));
      case WORKFLOW ->
          evaluateIfDelegated(execution, task, variables)
              .ifPresent(with -> context.children.begin(execution, with));
      case PROCESS -> beginProcess(execution, task.with(), variables);
    }
  }

  /** Returns the call's arguments, or refuses the call if it exceeds the rights of the author. */
  private Optional<JsonNode> evaluateIfDelegated(
      TaskExecution execution, WorkflowTask.Call task, Map<String, JsonNode> variables) {
    JsonNode with = Expressions.evaluateTemplate(task.with(), execution.input(), variables);
    return RunCallers.refuseUndelegated(context, execution, task.kind(), with)
        ? Optional.empty()
        : Optional.of(with);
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
        arguments.isMissingNode() ? Json.object() : arguments,
        "");
  }

  private void beginFederatedCall(TaskExecution execution, JsonNode with) {
    FederatedCallResolver.resolve(context.rules.tools().values(), with)
        .ifPresentOrElse(
            resolved -> beginToolCall(execution, resolved.tool(), resolved.arguments(), ""),
            () ->
                fail(
                    execution,
                    "validation",
                    404,
                    new PolicyDecision.Refused(
                        "mcp-server",
                        "No federated server uses this transport and offers this operation."
                            + " See /v1/mcp-servers.",
                        List.of())));
  }

  /** Starts a process. It cannot be probed afterwards, so a person resolves an unknown outcome. */
  private void beginProcess(
      TaskExecution execution, JsonNode spec, Map<String, JsonNode> variables) {
    ObjectNode with = Expressions.evaluateTemplate(spec, execution.input(), variables).deepCopy();
    if (with.path("arguments") instanceof ObjectNode given) {
      // The names of arguments may be expressions too.
      ObjectNode arguments = Json.object();
      given
          .properties()
          .forEach(
              it ->
                  arguments.set(
                      Expressions.evaluateTemplate(
                              TextNode.valueOf(it.getKey()), execution.input(), variables)
                          .asText(),
                      it.getValue()));
      with.set("arguments", arguments);
    }
    String kind = with.path("process").asText();
    dispatch(execution, CallKind.PROCESS, kind, with, Optional.empty(), OnUnknownOutcome.ASK);
    if (!with.path("await").asBoolean(true)) {
      context.complete(
          context.state().get(execution.id()), execution.input(), false, Optional.empty());
    }
  }

  private void beginAgentCall(TaskExecution execution, JsonNode given) {
    JsonNode with = AgentMessageBuilder.withInputAttachments(context.state().startInfo(), given);
    Optional.ofNullable(with.get(Attachment.FIELD))
        .filter(it -> !it.isNull())
        .flatMap(Attachment::findError)
        .ifPresent(
            it -> {
              throw new IllegalArgumentException("The argument attachments " + it + ".");
            });
    String name = with.path("agent").asText();
    if (with.has("conversation")
        && !with.get("conversation").asText().matches(ConversationId.NAME_PATTERN)) {
      throw new IllegalArgumentException(
          "The name of a conversation must match " + ConversationId.NAME_PATTERN + ".");
    }
    if (!context.rules.agents().containsKey(name)
        || !RunCallers.reaches(context, execution, new ResourceId(ResourceId.AGENT, name))) {
      fail(
          execution,
          "validation",
          404,
          new PolicyDecision.Refused("agent-known", "there is no agent named " + name, List.of()));
      return;
    }
    if (RunCallers.refuseDirectMessage(context, execution, name)) {
      return;
    }
    dispatch(
        execution,
        CallKind.AGENT,
        name,
        AgentMessageBuilder.withResolvedSession(
            context,
            PeerDescriptions.hideUnreachable(
                PeerDescriptions.addCrewMembers(
                    context.definition.source(),
                    TaintSources.withTrustedPart(context, execution, with)),
                it ->
                    context.rules.agents().containsKey(it)
                        && !RunCallers.reaches(
                            context, execution, new ResourceId(ResourceId.AGENT, it)))),
        Optional.empty(),
        OnUnknownOutcome.IDEMPOTENT);
  }

  /** Starts a tool call of the workflow itself ({@code agent} is empty) or of an agent. */
  private void beginToolCall(
      TaskExecution execution, String name, JsonNode arguments, String agent) {
    PolicyDecision decision =
        RunCallers.reaches(context, execution, context.rules.reach().idOfTool(name))
            ? context.policy.decide(agent, name, arguments)
            : new PolicyDecision.Refused("tool-known", "there is no tool named " + name, List.of());
    context.policy.recordDecision(execution, agent, name, arguments, decision);
    applyPolicy(execution, decision, arguments);
  }

  void applyPolicy(TaskExecution execution, PolicyDecision decision, JsonNode arguments) {
    switch (decision) {
      case PolicyDecision.Allowed allowed ->
          dispatch(execution, allowed.tool(), arguments, Set.of());
      case PolicyDecision.Held held ->
          context.toolApprovals.hold(execution, held, arguments, Set.of());
      case PolicyDecision.Refused refusal -> {
        boolean missing = refusal.rule().equals("tool-known");
        fail(execution, missing ? "validation" : "authorization", missing ? 404 : 403, refusal);
      }
    }
  }

  void dispatch(
      TaskExecution execution, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    if (context.jobs.toolCalls().startsChild(execution, arguments)) {
      return;
    }
    (InternalTools.isInternal(tool)
            ? BuiltInToolCalls.prepare(context, execution, tool, arguments)
            : Optional.of(arguments))
        .ifPresent(it -> dispatchToExecutor(execution, tool, it, granted));
  }

  private void dispatchToExecutor(
      TaskExecution execution, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    if (context.resumedCalls.tryResume(execution, CallKind.TOOL, tool.name(), arguments)
        || context.heldCalls.holdIfFrozen(execution, tool, arguments, granted)) {
      return;
    }
    dispatch(
        execution,
        CallKind.TOOL,
        tool.name(),
        arguments,
        Optional.of(tool),
        tool.onUnknownOutcome());
  }

  /** Sends the call, unless a freeze holds it. */
  void dispatch(
      TaskExecution execution,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy) {
    dispatch(execution, kind, target, arguments, tool, policy, Optional.empty());
  }

  /**
   * Sends the call, unless a freeze holds it.
   *
   * @param cleared the approval that let it pass the guardrails, if one was needed
   */
  void dispatch(
      TaskExecution execution,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy,
      Optional<String> cleared) {
    if (context.resumedCalls.tryResume(execution, kind, target, arguments)
        || context.heldCalls.holdIfFrozen(
            execution, kind, target, arguments, tool, policy, Optional.empty(), cleared)) {
      return;
    }
    context.record(
        new RunEvent.CallDispatched(
            execution.id(),
            execution.task(),
            context.run.id() + "-" + execution.id(),
            1,
            kind,
            target,
            arguments,
            // A definition that is already in the journal is not written again.
            tool.filter(current -> !current.equals(context.state().tools().get(current.name()))),
            context.replays.isActive() ? OnUnknownOutcome.IDEMPOTENT : policy,
            CallLeases.expiry(context, kind, tool),
            Optional.empty(),
            tool.map(ToolDefinition::risk),
            cleared));
    if (kind == CallKind.AGENT) {
      MemoryScopeResolver.recordingRefusal(context, context.state().get(execution.id()))
          .ifPresent(context::record);
    }
  }

  /** Sends the same call again under its key. */
  void resend(TaskExecution execution, TaskState.Calling call, String reason) {
    resend(execution, call, reason, Optional.empty());
  }

  /** Sends the call again, and records the code of the reason. */
  void resend(
      TaskExecution execution, TaskState.Calling call, String reason, Optional<String> code) {
    context.record(
        new RunEvent.CallDispatched(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt() + 1,
            call.kind(),
            call.target(),
            call.arguments(),
            call.tool()
                .filter(current -> !current.equals(context.state().tools().get(current.name()))),
            call.onUnknownOutcome(),
            CallLeases.expiry(context, call.kind(), call.tool()),
            Optional.of(reason),
            call.tool().map(ToolDefinition::risk),
            call.cleared(),
            code));
  }

  private void fail(
      TaskExecution execution, String kind, int status, PolicyDecision.Refused refusal) {
    WorkflowError error =
        WorkflowError.standard(
            kind,
            status,
            kind.equals("authorization") ? "Not allowed" : "Not found",
            refusal.reason(),
            execution.task());
    context.faults.raise(execution, error.withRule(refusal.rule()), Optional.empty());
  }

  // Tool requests from agents

  Decision onToolRequest(RunInput.ToolRequested request) {
    Optional<TaskExecution> requester = find(request.agentKey());
    if (requester.isEmpty()
        || !(requester.get().work() instanceof TaskState.Calling call)
        || call.kind() != CallKind.AGENT) {
      return Decision.refused(
          new Refusal.NotFound("No agent call " + request.agentKey() + " is in progress."));
    }
    TaskExecution agent = requester.get();
    boolean duplicate =
        agent.children().stream()
            .map(context.state()::get)
            .flatMap(child -> child.asked().stream())
            .anyMatch(asked -> asked.callId().equals(request.callId()));
    if (duplicate || PlanningCallHandler.awaitsPlan(context, agent, call, request)) {
      return context.runScheduled();
    }
    PolicyDecision decision =
        checkLoopGuardrail(agent, call, request)
            .or(() -> AgentLoopDetector.refusal(context, agent, call, request))
            .or(
                () ->
                    context
                        .rules
                        .tool(request.tool())
                        .filter(InternalTools::sendsMessage)
                        .flatMap(
                            it ->
                                context.messages.checkMessage(
                                    agent, call, it, request.arguments())))
            .orElseGet(() -> applyPolicy(agent, call, request));
    long id = context.nextSeq();
    if (decision instanceof PolicyDecision.Refused refusal) {
      if (!refusal.notes().isEmpty()) {
        context.policy.recordDecision(
            agent, call.target(), request.tool(), request.arguments(), refusal);
        id = context.nextSeq();
      }
      context.record(
          new RunEvent.ToolRefused(
              id,
              agent.id(),
              agent.task(),
              request.session(),
              request.callId(),
              request.tool(),
              request.arguments(),
              refusal.rule(),
              refusal.reason()));
    } else {
      context.record(
          new RunEvent.ToolRequested(
              id,
              agent.id(),
              agent.task(),
              request.session(),
              request.callId(),
              request.tool(),
              request.arguments(),
              decision.rule()));
      if (!decision.notes().isEmpty()) {
        context.policy.recordDecision(
            context.state().get(id), call.target(), request.tool(), request.arguments(), decision);
      }
      if (!context.agentRetries.tryAnswer(context.state().get(id))) {
        applyPolicy(context.state().get(id), decision, request.arguments());
      }
    }
    return context.runScheduled();
  }

  /** A guardrail may limit how often an agent repeats the same call for one message. */
  private Optional<PolicyDecision> checkLoopGuardrail(
      TaskExecution agent, TaskState.Calling call, RunInput.ToolRequested request) {
    var toolCall =
        new GuardrailSelector.ToolCall(call.target(), request.tool(), request.arguments());
    return GuardrailSelector.findLoopViolation(context.rules, context.state(), agent, toolCall)
        .map(
            guardrail ->
                new PolicyDecision.Refused(
                    "guardrail:" + guardrail,
                    "the same call was made too often for one message",
                    List.of()));
  }

  private PolicyDecision applyPolicy(
      TaskExecution agent, TaskState.Calling call, RunInput.ToolRequested request) {
    return agent.children().stream()
                .map(context.state()::get)
                .filter(it -> !AgentMessageTree.isOneWay(it))
                .count()
            >= context.bounds.toolCallsPerMessage()
        ? new PolicyDecision.Refused(
            "tool-calls-per-message",
            "more than " + context.bounds.toolCallsPerMessage() + " tool calls for one message",
            List.of())
        : context.policy.decideAgentCall(agent, call, request);
  }

  // Settling calls

  Decision onOutcome(RunInput.Performed answer) {
    Optional<TaskExecution> found = find(answer.key());
    if (found.isEmpty()) {
      context.resumedCalls.onLateOutcome(answer);
      return context.runScheduled();
    }
    TaskExecution execution = found.get();
    if (execution.work() instanceof TaskState.Emitting emitting) {
      context.record(
          new RunEvent.CallSettled(
              execution.id(),
              execution.task(),
              answer.key(),
              new Outcome.Succeeded(emitting.event().toJson(), Usage.NONE),
              "answer"));
      context.schedule(execution.id());
    } else if (execution.work() instanceof TaskState.Held held) {
      if (held.doubts() > 0
          && answer.outcome() instanceof Outcome.Succeeded
          && answer.guardrailReport().isEmpty()) {
        settle(execution, held.key(), answer.outcome(), "answer");
      }
    } else if (execution.work() instanceof TaskState.Calling call
        && answer.replayed().isPresent()) {
      context.replays.onAnswer(execution, call, answer.outcome(), answer.replayed().get());
    } else if (execution.work() instanceof TaskState.Calling call
        && call.kind() == CallKind.WORKFLOW) {
      context.children.onOutcome(execution, call, answer.outcome());
    } else if (execution.work() instanceof TaskState.Calling call) {
      boolean held =
          answer.guardrailReport().isPresent()
              && (answer.outcome() instanceof Outcome.Succeeded
                  || (answer.attempt() == call.attempt() && call.stage() == Stage.SENT))
              && context.guards.hold(
                  execution, call, answer.guardrailReport().get(), answer.outcome());
      if (!held) {
        applyOutcome(execution, call, answer);
      }
    }
    return context.runScheduled();
  }

  private void applyOutcome(
      TaskExecution execution, TaskState.Calling call, RunInput.Performed answer) {
    boolean current = answer.attempt() == call.attempt();
    switch (answer.outcome()) {
      case Outcome.Succeeded _ -> {
        boolean probed = current && call.stage() == Stage.PROBING;
        settle(execution, call, answer.outcome(), probed ? "probe" : "answer");
      }
      case Outcome.Absent _ when current && call.stage() == Stage.PROBING ->
          context.unknownOutcomes.onProbeAbsent(execution, call);
      case Outcome.Absent _ when current && call.stage() == Stage.SENT && !call.kind().durable() ->
          context.unknownOutcomes.onLeaseExpired(execution, call);
      case Outcome.Unknown unknown
          when current && call.stage() == Stage.PROBING && call.kind() == CallKind.OPENAPI ->
          context.unknownOutcomes.referToPerson(execution, call.key(), unknown.detail());
      case Outcome.Failed failure
          when current
              && call.stage() == Stage.SENT
              && context.heldCalls.holdIfLimited(execution, call, failure) -> {}
      case Outcome.Failed failure when current && call.stage() == Stage.SENT ->
          context.unknownOutcomes.onFailure(execution, call, failure, "answer");
      case Outcome.Unknown unknown when current && call.stage() == Stage.SENT ->
          context.errorResponses.onResponse(execution, call, unknown);
      // A failed probe is repeated when its lease expires. Late answers change nothing.
      case Outcome.Failed _, Outcome.Unknown _, Outcome.Absent _ -> {}
    }
  }

  void settle(TaskExecution execution, TaskState.Calling call, Outcome outcome, String settledBy) {
    settle(execution, call.key(), outcome, settledBy);
  }

  private void settle(TaskExecution execution, String key, Outcome outcome, String settledBy) {
    if (!execution.children().isEmpty()) {
      context.unanswered.onAgentAnswered(execution);
    }
    Outcome decided =
        CallEventApplier.currentCall(context.state(), execution.id())
            .filter(call -> call.kind() == CallKind.MODEL)
            .map(call -> context.localCalls.onReply(execution, call.arguments(), outcome))
            .orElse(outcome);
    context.record(
        new RunEvent.CallSettled(
            execution.id(),
            execution.task(),
            key,
            decided,
            execution.work() instanceof TaskState.Calling work
                    && work.kind() == CallKind.MODEL
                    && settledBy.equals("answer")
                ? work.kind().text()
                : settledBy));
    context.schedule(execution.id());
  }

  /**
   * Finds the task execution of a key. Keys have the form {@code RUN-NUMBER}, except that another
   * execution may have adopted the call.
   */
  Optional<TaskExecution> find(String key) {
    int dash = key.lastIndexOf('-');
    try {
      TaskExecution execution =
          context.state().live().get(Long.parseLong(key, dash + 1, key.length(), 10));
      if (execution != null
          && execution.work() instanceof TaskState.Returned(Outcome.Failed failed)
          && failed.continuable()) {
        // An agent may have called the failed crew again, which continues under this key.
        return findAdopted(key).or(() -> Optional.of(execution));
      }
      return execution == null || key(execution).filter(it -> !it.equals(key)).isPresent()
          ? findAdopted(key)
          : Optional.of(execution);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private Optional<TaskExecution> findAdopted(String key) {
    return context.state().live().values().stream()
        .filter(execution -> key(execution).equals(Optional.of(key)))
        .findFirst();
  }

  private static Optional<String> key(TaskExecution execution) {
    if (execution.work() instanceof TaskState.Calling call) {
      return Optional.of(call.key());
    }
    if (execution.work() instanceof TaskState.Held held) {
      return Optional.of(held.key());
    }
    return execution.work() instanceof TaskState.Leaving leaving
        ? Optional.of(leaving.key())
        : Optional.empty();
  }
}
