package io.signalbox.engine.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.plan.PlanReview;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.TaskPlan;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.PreparedContext;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintAnalyzer;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.TaintFacts;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.CallRecord;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies plans to a call of one of the gateway's own agents. Agents that message each other share
 * the plan of the task that the first of them was given. All methods are pure.
 *
 * @param caller the agent call that requests the tool
 */
public record AgentTaskPlans(TenantRules rules, RunState state, TaskExecution caller) {
  /** The argument of a planning call that holds the user's words as the model saw them. */
  public static final String MESSAGES = "messages";

  private static final int MAX_AGENTS = 20;

  /** Returns the request with the judgement of the plans that apply to it. */
  public PolicyRequest applyTo(PolicyRequest request) {
    List<TaintRule> planning = planRules(request);
    if (planning.isEmpty()) {
      return request;
    }
    TaintContext own = request.taintContext().orElseThrow();
    ProposedCall call = new ProposedCall(request.definition().orElseThrow(), request.arguments());
    PreparedContext context = prepare(own);
    if (!PlanReview.applies(context, call.tool())) {
      return request;
    }
    PlannerInput input = plannerInput(own);
    List<TaskPlan> plans =
        planning.stream().map(it -> TaskPlan.of(it, input, _ -> planningOutcome())).toList();
    TaintFinding analysed = TaintAnalyzer.analyze(own, call);
    PlanReview review = PlanReview.of(plans, context, call, earlier(call.tool()), analysed);
    // The rules of the runs above can only make a decision stricter.
    boolean isInherited =
        planRules(request, request.run().workflow().namespace()).findAny().isEmpty();
    return TaintFacts.withReview(request, isInherited ? review.including(analysed) : review);
  }

  /** Returns a past request with what the agent had read, if one of these rules applies to it. */
  public Optional<PolicyRequest> replay(PolicyRequest request, List<TaintRule> tried) {
    return caller.work() instanceof TaskState.Calling call
            && planRules(request).stream().anyMatch(tried::contains)
        ? Optional.of(
            applyTo(request.withTaintContext(TaintSources.pastContext(rules, state, caller, call))))
        : Optional.empty();
  }

  /** Returns the model that must have stated a plan before the request can be decided. */
  public Optional<String> requiredPlanner(PolicyRequest request) {
    var planner = planRules(request).stream().flatMap(it -> it.planModel().stream()).findFirst();
    if (planner.isEmpty()
        || TaintFacts.isIgnored(request)
        || planningCall().filter(it -> !AgentMessageTree.isOpen(it)).isPresent()) {
      return Optional.empty();
    }
    var prepared = prepare(request.taintContext().orElseThrow());
    return planner.filter(_ -> PlanReview.applies(prepared, request.definition().orElseThrow()));
  }

  public TaskExecution rootTask() {
    return AgentMessageTree.rootTask(state, caller);
  }

  public Optional<TaskExecution> planningCall() {
    return PlanningCalls.find(state, rootTask());
  }

  /** Returns what the planning model is shown, or has been shown. */
  public PlannerInput plannerInput(TaintContext own) {
    List<AgentDefinition> team = team();
    List<String> texts =
        team.stream().flatMap(it -> Stream.of(it.role(), it.goal(), it.instructions())).toList();
    var teamTools = team.stream().flatMap(it -> rules.toolsOf(it).stream()).distinct().toList();
    PlannerInput current =
        PlannerInput.of(new TaintContext(own.tasks(), texts, List.of(), teamTools));
    return planningCall()
        .flatMap(TaskExecution::asked)
        .map(it -> it.arguments().path(MESSAGES).valueStream().map(JsonNode::asText).toList())
        .map(it -> new PlannerInput(it, current.instructions(), current.tools()))
        .orElse(current);
  }

  private List<TaintRule> planRules(PolicyRequest request) {
    if (!rules.taint().hasPlans()) {
      return List.of();
    }
    return Stream.concat(
            Stream.of(request.run().workflow().namespace()), request.run().ancestors().stream())
        .flatMap(namespace -> planRules(request, namespace))
        .distinct()
        .toList();
  }

  /** A rule for an agent also covers its delegates, so that delegating does not evade the plan. */
  private Stream<TaintRule> planRules(PolicyRequest request, String namespace) {
    return request.definition().stream()
        .filter(tool -> tool.risk() != ToolRisk.READ && !InternalTools.isInternal(tool))
        .flatMap(
            tool ->
                chain().flatMap(agent -> rules.taint().planRules(tool, namespace, agent).stream()));
  }

  /** Returns the requesting agent and those through which the task has reached it. */
  private Stream<String> chain() {
    return Stream.iterate(
            Optional.of(caller),
            Optional::isPresent,
            it -> it.filter(at -> at.asked().isPresent()).map(at -> state.get(at.parent())))
        .flatMap(it -> agentOf(it.orElseThrow()).stream());
  }

  /** An agent that has sent a one-way message may have answered already. */
  private Optional<String> agentOf(TaskExecution execution) {
    return execution.work() instanceof TaskState.Calling call
        ? Optional.of(call.target())
        : execution.children().stream()
            .map(it -> FreezeRules.requestingAgent(state.get(it)))
            .filter(it -> !it.isEmpty())
            .findFirst();
  }

  /** Returns the first agent of the task and the agents to which it can delegate. */
  private List<AgentDefinition> team() {
    List<String> names = new ArrayList<>(agentOf(rootTask()).stream().toList());
    if (rootTask().work() instanceof TaskState.Calling call) {
      names.addAll(AgentMessageBuilder.receivers(rules, call.target(), call));
    }
    Map<String, AgentDefinition> team = new LinkedHashMap<>();
    for (int i = 0; i < names.size() && team.size() < MAX_AGENTS; i++) {
      AgentDefinition agent = rules.agents().get(names.get(i));
      if (agent != null && team.putIfAbsent(agent.name(), agent) == null) {
        agent.abilities().handoffs().stream()
            .flatMap(it -> rules.agentsOf(agent.name(), it))
            .forEach(names::add);
        agent.abilities().messages().stream()
            .flatMap(it -> rules.agentsOf(agent.name(), it))
            .distinct()
            .sorted()
            .forEach(names::add);
      }
    }
    return List.copyOf(team.values());
  }

  /** A delegate may be told a value that another agent of the task has read from its source. */
  private PreparedContext prepare(TaintContext own) {
    List<ObservedContent> all =
        Stream.concat(own.contents().stream(), TaintSources.resultsInTask(rules, state, caller))
            .distinct()
            .toList();
    return new PreparedContext(own.withContents(all));
  }

  private Outcome planningOutcome() {
    return planningCall().map(TaskExecution::work).orElse(null)
            instanceof TaskState.Returned(Outcome outcome)
        ? outcome
        : new Outcome.Absent();
  }

  /** Returns the calls of the tool that have or may have an effect, also in earlier attempts. */
  private List<JsonNode> earlier(ToolDefinition tool) {
    Stream<TaskExecution.ToolCallOrigin> retried =
        AttemptHistory.ofAgents(state, caller).stream()
            .filter(CallRecord::mayHaveTakenEffect)
            .map(CallRecord::asked);
    Stream<TaskExecution.ToolCallOrigin> current =
        AgentMessageTree.callsInTask(state, caller).stream()
            .filter(it -> !(it.work() instanceof TaskState.Returned(Outcome.Failed _)))
            .flatMap(it -> it.asked().stream());
    return Stream.concat(retried, current)
        .filter(it -> it.tool().equals(tool.name()))
        .map(it -> it.edited().orElse(it.arguments()))
        .toList();
  }
}
