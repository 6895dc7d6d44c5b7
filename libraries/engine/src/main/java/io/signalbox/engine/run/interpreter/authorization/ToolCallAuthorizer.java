package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.engine.policy.ChangedEffectCheck;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.PolicyEngine;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.SteeredCallConfirmation;
import io.signalbox.engine.policy.TaintFacts;
import io.signalbox.engine.policy.condition.ActionHistory;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.run.interpreter.agent.AgentRetryHandler;
import io.signalbox.engine.run.interpreter.agent.AgentTaskPlans;
import io.signalbox.engine.run.interpreter.agent.RecipientDirectories;
import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.engine.run.interpreter.agent.TaintSources;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.job.JobCall;
import io.signalbox.engine.run.job.JobHistory;
import io.signalbox.engine.run.job.JobRestartCheck;
import io.signalbox.engine.run.job.JobTaintFacts;
import io.signalbox.engine.run.job.JobToolDetails;
import io.signalbox.engine.run.state.CallApprovals;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Submits a run's tool calls to the policy engine, together with the run's context. */
public record ToolCallAuthorizer(DecisionContext context) {
  private static final int MAX_EARLIER_CALLS = 5;

  /**
   * Returns the decision on a call.
   *
   * @param agent the requesting agent; empty for a workflow's own task
   */
  public PolicyDecision decide(
      TaskExecution execution, String agent, String tool, JsonNode arguments) {
    PolicyRequest request = policyRequest(agent, tool, arguments, Optional.empty(), Set.of());
    // An agent's message to several receivers does not pass the gate for each, so it has no facts.
    return decide(agent.isEmpty() ? withFacts(request, execution.id()) : request, execution);
  }

  private PolicyRequest withFacts(PolicyRequest request, long call) {
    return new FactSupplier(context, call, request).withFacts();
  }

  /**
   * Returns the facts of a journalled call that rules know by this name, if any policy has facts.
   */
  public Optional<FactSupplier> facts(TaskExecution execution, String name, JsonNode arguments) {
    boolean isChildRun =
        JobEventApplier.delivery(execution)
            .flatMap(it -> JobToolDetails.read(it.about()).child())
            .isPresent();
    if (!context.rules().accessRules().policies().hasFacts()
        || PlanningCalls.isFactLookup(execution)
        || isChildRun) {
      return Optional.empty();
    }
    PolicyRequest request =
        policyRequest(agent(execution), name, arguments, Optional.empty(), Set.of())
            .withCaller(RunCallers.of(context, execution));
    return Optional.of(
        new FactSupplier(
            context,
            execution.id(),
            JobActions.toolOf(execution).map(request::asAction).orElseGet(request::asTaskCall)));
  }

  /** Returns the decision on the lookup of a fact. */
  public PolicyDecision decideFactLookup(String tool, JsonNode arguments) {
    return PolicyEngine.decideFactLookup(
        policyRequest("", tool, arguments, Optional.empty(), Set.of()));
  }

  private PolicyDecision decide(PolicyRequest request, TaskExecution execution) {
    var declared = new DeclaredApproval(context, execution);
    return declared.addTo(
        actions().decide(request, execution.id(), context.state().get(execution.parent())),
        request.granted(),
        declared::evaluate);
  }

  /** Returns whether the current rules let a one-way message go without a further approval. */
  public boolean allowsMessage(TaskExecution message) {
    var asked = message.asked().orElseThrow();
    Set<String> granted = CallApprovals.of(message).rules().keySet();
    return decide(
            policyRequest(
                asked.session().agent(),
                asked.tool(),
                asked.arguments(),
                Optional.empty(),
                granted),
            message)
        instanceof PolicyDecision.Allowed;
  }

  /** Returns the decision on a lookup that the gateway makes with an agent's rights. */
  public PolicyDecision decideLookup(String agent, ProposedCall lookup) {
    String tool = lookup.tool().name();
    return PolicyEngine.decide(
        restore(agent, policyRequest(agent, tool, lookup.arguments(), Optional.empty(), Set.of())));
  }

  /** Returns the request with the values that will be sent in place of their pseudonyms. */
  private PolicyRequest restore(String agent, PolicyRequest written) {
    var restorer = new PseudonymRestorer(context, agent, written.tool());
    return TaintFacts.withRestored(written, restorer.restore(written.arguments()))
        .withEarlierCalls(written.earlierCalls().stream().map(restorer::restore).toList());
  }

  /** Returns whether the decision on this call depends on earlier actions. */
  public boolean dependsOnHistory(TaskExecution execution, String tool, JsonNode arguments) {
    PolicyRequest request =
        policyRequest(agent(execution), tool, arguments, Optional.empty(), Set.of());
    return request.definition().flatMap(ToolDefinition::action).isPresent()
        || !request.historyWindows().isEmpty();
  }

  /** Returns the run's connection to the record of actions. */
  public ActionClaimer actions() {
    return new ActionClaimer(context);
  }

  /** Returns the decision on an agent's call, taking into account the content that it has read. */
  public PolicyDecision decideAgentCall(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested request) {
    List<JsonNode> earlier = new AgentRetryHandler(context).findReworded(caller, request);
    PolicyRequest written =
        new AgentTaskPlans(context.rules(), context.state(), caller)
            .applyTo(agentRequest(caller, call, request))
            .withEarlierCalls(earlier.stream().limit(MAX_EARLIER_CALLS).toList());
    PolicyRequest planned = withFacts(restore(call.target(), written), context.nextSeq());
    PolicyDecision decision = actions().decide(planned, context.nextSeq(), caller);
    if (!(decision instanceof PolicyDecision.Held held) || !isAttended(caller)) {
      return decision;
    }
    RunStartInfo run = context.state().startInfo();
    List<String> answers =
        request.shownContents().stream()
            .filter(it -> it.kind() == ShownContent.Kind.ANSWER)
            .map(it -> it.value().asText())
            .toList();
    boolean showsResults =
        caller.asked().isEmpty() && run.parent().isEmpty() && !run.repliesToBrowser();
    return new SteeredCallConfirmation(planned, OwnedNames.key(run.owner()), answers, showsResults)
        .applyTo(held);
  }

  /** No session shows the waits below a one-way message, and an outsider confirms nothing. */
  private boolean isAttended(TaskExecution caller) {
    RunStartInfo run = context.state().startInfo();
    return SenderTools.canAskSender(run)
        && !run.labels().containsKey(MessageOrigin.UNTRUSTED_INPUT_LABEL)
        && context.state().lineage(caller).noneMatch(RunWaits::isOneWay);
  }

  /** Returns whether the sender's confirmation of a call still answers this taint rule. */
  public boolean mayConfirm(TaskExecution execution, String tool, String rule) {
    return SteeredCallConfirmation.mayConfirm(
        policyRequest(agent(execution), tool, Json.object(), Optional.empty(), Set.of()), rule);
  }

  /** Builds the policy engine's request for an agent's call, with the content that it has read. */
  public PolicyRequest agentRequest(
      TaskExecution caller, TaskState.Calling call, RunInput.ToolRequested request) {
    return TaintFacts.withRecipients(
        policyRequest(
            call.target(),
            request.tool(),
            request.arguments(),
            Optional.of(TaintSources.taintContext(context, caller, call, request.shownContents())),
            Set.of()),
        new RecipientDirectories(context, caller).findListed(request));
  }

  /**
   * Records what the policies decided, and what shadow policies would have decided. A decision that
   * still needs facts is left to the gate.
   */
  public void recordDecision(
      TaskExecution execution,
      String agent,
      String tool,
      JsonNode arguments,
      PolicyDecision decision) {
    if (!awaitsFacts(execution, tool, arguments, decision)) {
      recordDecision(execution, agent, tool, arguments, decision, Optional.empty());
    }
  }

  private boolean awaitsFacts(
      TaskExecution execution, String tool, JsonNode written, PolicyDecision decision) {
    JsonNode arguments = PseudonymRestorer.of(context, execution, tool).restore(written);
    return !(decision instanceof PolicyDecision.Refused)
        && facts(execution, tool, arguments).filter(it -> !it.findDue().isEmpty()).isPresent();
  }

  /**
   * Records the decision on a task's call with the pseudonyms that the task wrote. Every later
   * event has their values, which a replay of the run cannot compute.
   */
  public void recordWritten(
      TaskExecution execution, String tool, JsonNode written, PolicyDecision decision) {
    boolean isOpen = awaitsFacts(execution, tool, written, decision);
    context.record(
        new RunEvent.CallJudged(
            execution.id(),
            execution.task(),
            tool,
            isOpen ? "held" : verdictOf(decision),
            isOpen ? HoldReason.FACTS_RULE : decision.rule(),
            isOpen ? List.of() : notesOf(decision),
            Optional.of(written),
            Optional.empty(),
            Optional.empty()));
  }

  private static String verdictOf(PolicyDecision decision) {
    return switch (decision) {
      case PolicyDecision.Allowed _ -> "allowed";
      case PolicyDecision.Held _ -> "held";
      case PolicyDecision.Refused _ -> "refused";
    };
  }

  private static List<String> notesOf(PolicyDecision decision) {
    return decision.notes().stream().map(it -> it.rule() + " " + it.text()).toList();
  }

  /** Records a decision with the values of the facts that it has read. */
  public void recordDecision(
      TaskExecution execution,
      String agent,
      String tool,
      JsonNode arguments,
      PolicyDecision decision,
      Optional<JsonNode> facts) {
    boolean workflowRefused = decision instanceof PolicyDecision.Refused && agent.isEmpty();
    if (workflowRefused
        || facts.isPresent()
        || decision.rule().startsWith("policy:")
        || !decision.notes().isEmpty()) {
      context.record(
          new RunEvent.CallJudged(
              execution.id(),
              execution.task(),
              tool,
              verdictOf(decision),
              decision.rule(),
              notesOf(decision),
              workflowRefused ? Optional.of(arguments) : Optional.empty(),
              Optional.empty(),
              facts));
    }
  }

  /**
   * Returns the decision on a held call after it was approved.
   *
   * @param granted the rules whose approval was given for exactly these arguments
   */
  public PolicyDecision decideAgain(
      TaskExecution execution, String tool, JsonNode arguments, Set<String> granted) {
    if (JobEventApplier.delivery(execution).isPresent()) {
      return decideJobCallAgain(execution, tool, arguments, granted);
    }
    var request =
        withFacts(
            policyRequest(agent(execution), tool, arguments, Optional.empty(), granted),
            execution.id());
    return decide(
        request.withEarlierCalls(new AgentRetryHandler(context).findChangedByEdit(execution)),
        execution);
  }

  /** Returns the decision on a workflow's HTTP call or process, which rules know by this name. */
  public PolicyDecision decideTaskCall(
      TaskExecution execution, String name, JsonNode arguments, Set<String> granted) {
    return PolicyEngine.decide(
        withFacts(
            policyRequest("", name, arguments, Optional.empty(), granted).asTaskCall(),
            execution.id()));
  }

  /** Returns the requesting agent; empty for a workflow's own call. */
  public String agent(TaskExecution execution) {
    TaskExecution parent =
        execution.asked().isPresent() ? context.state().live().get(execution.parent()) : null;
    return parent != null
            && parent.work() instanceof TaskState.Calling call
            && call.kind() != CallKind.JOB
        ? call.target()
        : "";
  }

  /** Returns the tool that a name means for a call, which may be a client tool or an action. */
  public Optional<ToolDefinition> findTool(TaskExecution execution, String name) {
    String agent = agent(execution);
    return agent.isEmpty()
        ? JobActions.toolOf(execution).or(() -> context.rules().tool(name))
        : SenderTools.find(context.rules(), context.state().startInfo(), agent, name);
  }

  /** Builds the policy engine's request for a call. */
  PolicyRequest policyRequest(
      String agent,
      String tool,
      JsonNode arguments,
      Optional<Supplier<TaintContext>> taintSource,
      Set<String> granted) {
    RunStartInfo startInfo = context.state().begun().orElseThrow();
    var rules = SenderTools.rulesFor(context.rules(), startInfo, agent, tool);
    var requester = PolicyRequest.Requester.of(Optional.of(agent).filter(it -> !it.isEmpty()));
    var run =
        new PolicyRequest.Run(
                context.run().id(),
                startInfo.governingWorkflow(),
                RunCallers.starter(context),
                startInfo.labels(),
                context.state().usage())
            .below(startInfo.ancestorNamespaces())
            .predating(startInfo.predatesSafeDefaults());
    var request = new PolicyRequest(rules, requester, run, tool, arguments, granted, context.now());
    return taintSource.map(request::withTaintSource).orElse(request);
  }

  /**
   * Returns whether the gate may ask a person when a job's client requests this call of a reply. It
   * reads no facts and no earlier actions, and claims nothing.
   */
  boolean mayAskInJob(TaskExecution modelCall, LocalToolCall call) {
    String name = call.qualifiedName();
    Optional<String> tool =
        context.rules().tools().keySet().stream()
            .filter(it -> LocalTarget.isNameOf(it, name))
            .findFirst();
    PolicyRequest written =
        policyRequest("", tool.orElse(name), call.arguments(), Optional.empty(), Set.of())
            .withCaller(RunCallers.of(context, modelCall))
            .withEvidence(
                call.taint()
                    .filter(it -> it.gatewayTool().equals(tool))
                    .orElse(TaintEvidence.UNKNOWN))
            .withHistory(ActionHistory.RECORDED)
            .withFacts(CallFacts.UNREAD);
    PolicyRequest request =
        tool.isPresent() ? written : written.asAction(LocalTarget.definition(name));
    return !PolicyEngine.findApprovals(restore("", request)).isEmpty();
  }

  /** Decides again on a call that was approved or released. */
  private PolicyDecision decideJobCallAgain(
      TaskExecution execution, String tool, JsonNode arguments, Set<String> granted) {
    JsonNode details = JobEventApplier.delivery(execution).orElseThrow().about();
    TaintEvidence evidence = JobTaintFacts.evidenceOf(context.state(), execution);
    if (!JobToolDetails.read(details).mayRepeat()) {
      return decideJobCall(execution.id(), tool, arguments, details, List.of(), granted, evidence);
    }
    JobHistory history = JobHistory.of(context.state());
    JobCall call = history.get(execution.id());
    var earlier = JobRestartCheck.of(history, call).remainingFor(call);
    return decideJobCall(execution.id(), tool, arguments, details, earlier, granted, evidence);
  }

  /**
   * Decides a job's call. If the tool is an agent or a workflow, its own run checks the calls that
   * it makes. Starting it then needs approval only if it may repeat an earlier call.
   */
  public PolicyDecision decideJobCall(
      long number,
      String tool,
      JsonNode arguments,
      JsonNode details,
      List<JobCall> earlier,
      Set<String> granted,
      TaintEvidence evidence) {
    PolicyRequest request =
        policyRequest("", tool, arguments, Optional.empty(), granted)
            .withCaller(RunCallers.ofJobCall(context, details))
            .withEvidence(evidence)
            .withEarlierCalls(
                earlier.stream().limit(MAX_EARLIER_CALLS).map(JobCall::arguments).toList());
    TaskExecution job = JobEventApplier.openJob(context.state()).orElseThrow();
    if (details.has(JobActions.FIELD)) {
      CallerAction action = CallerAction.parse(details.get(JobActions.FIELD));
      // The schema follows from the requested arguments, and not from an edit.
      ToolDefinition function =
          Optional.ofNullable(context.state().live().get(number))
              .flatMap(JobActions::toolOf)
              .orElseGet(() -> action.define(tool, arguments));
      return new DeclaredApproval(context, job)
          .addTo(
              actions()
                  .decide(withFacts(restore("", request).asAction(function), number), number, job),
              granted,
              action::approval);
    }
    return JobToolDetails.read(details).child().isPresent()
        ? ChangedEffectCheck.decideChildRun(request)
        : actions().decide(withFacts(restore("", request), number), number, job);
  }
}
