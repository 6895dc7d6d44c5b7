package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.engine.policy.condition.ActionHistory;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.TaskCall;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A requested tool call, with all the data that the policy checks may use.
 *
 * @param rules the tenant's current rules
 * @param tool the tool's name as requested
 * @param taintSource supplies the content that an agent has read; empty for a workflow's own task
 * @param granted the rules whose approval was already given for exactly these arguments
 * @param at the time of the deciding event batch
 * @param earlierCalls in a job, the arguments of earlier calls of the same tool that the requester
 *     has not seen, newest first
 * @param local present if the client executes the call itself
 * @param evidence present if an agent outside the gateway requested the call, or if plans apply
 * @param history the earlier actions that the call's tool and rules need
 * @param facts the results of the reads that the call's rules name
 */
public record PolicyRequest(
    TenantRules rules,
    Requester requester,
    Run run,
    String tool,
    JsonNode arguments,
    Optional<Supplier<TaintContext>> taintSource,
    Set<String> granted,
    Instant at,
    List<JsonNode> earlierCalls,
    Optional<LocalTarget> local,
    Optional<TaintEvidence> evidence,
    ActionHistory history,
    CallFacts facts) {
  public PolicyRequest {
    granted = Set.copyOf(granted);
    earlierCalls = List.copyOf(earlierCalls);
  }

  /** Returns a copy whose tool is one that the client executes itself. */
  public PolicyRequest asLocal(LocalTarget target) {
    return copy(
        it -> {
          it.local = Optional.of(target);
          it.evidence = target.call().taint();
        });
  }

  /** Returns a copy for an action, which rules name as they name any local tool. */
  public PolicyRequest asAction(ToolDefinition function) {
    return copy(
        it -> {
          it.requester = new Requester.Executor(function);
          it.local = Optional.of(new LocalTarget(LocalToolCall.of("", tool, arguments), false));
        });
  }

  /** Returns a copy for a {@link TaskCall} if a workflow requests one by its name. */
  public PolicyRequest asTaskCall() {
    return requester instanceof Requester.Workflow && TaskCall.isName(tool)
        ? copy(it -> it.requester = new Requester.Task())
        : this;
  }

  /** Returns a copy for a call that an agent outside the gateway requested. */
  public PolicyRequest withEvidence(TaintEvidence found) {
    return copy(it -> it.evidence = Optional.of(found));
  }

  /** Returns a copy for a call that one of the gateway's own agents requested. */
  public PolicyRequest withTaintContext(TaintContext read) {
    return withTaintSource(() -> read);
  }

  /** Returns a copy whose taint context is built only if a check needs it. */
  public PolicyRequest withTaintSource(Supplier<TaintContext> source) {
    return copy(it -> it.taintSource = Optional.of(source));
  }

  /** Returns the content that an agent has read, and builds it if necessary. */
  public Optional<TaintContext> taintContext() {
    return taintSource.map(Supplier::get);
  }

  /** Returns a copy with the given earlier actions. */
  public PolicyRequest withHistory(ActionHistory actions) {
    return copy(it -> it.history = actions);
  }

  PolicyRequest withArguments(JsonNode others) {
    return copy(it -> it.arguments = others);
  }

  /** Returns a copy with the given facts. */
  public PolicyRequest withFacts(CallFacts known) {
    return copy(it -> it.facts = known);
  }

  /** Returns a copy with the given earlier calls. */
  public PolicyRequest withEarlierCalls(List<JsonNode> calls) {
    return copy(it -> it.earlierCalls = calls);
  }

  /** Returns a copy in which the call is made for another caller than the run's starter. */
  public PolicyRequest withCaller(Caller caller) {
    Run other =
        new Run(
            run.id(),
            run.workflow(),
            caller,
            run.labels(),
            run.usage(),
            run.ancestors(),
            run.predatesSafeDefaults());
    return copy(it -> it.run = other);
  }

  /** Creates a request without taint context or earlier calls. */
  public PolicyRequest(
      TenantRules rules,
      Requester requester,
      Run run,
      String tool,
      JsonNode arguments,
      Set<String> granted,
      Instant at) {
    this(
        rules,
        requester,
        run,
        tool,
        arguments,
        Optional.empty(),
        granted,
        at,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        ActionHistory.UNKNOWN,
        CallFacts.UNREAD);
  }

  /** The source of the request. */
  public sealed interface Requester {
    /** A task of the workflow, whose definition an authorised principal deployed. */
    record Workflow() implements Requester {}

    /** A task of the workflow that makes a {@link TaskCall}. */
    record Task() implements Requester {}

    /** A job's caller, which executes this function itself. */
    record Executor(ToolDefinition function) implements Requester {}

    /** An agent that the run has called. */
    record Agent(String name) implements Requester {}

    /** Returns the agent if there is one, and otherwise the workflow. */
    static Requester of(Optional<String> agent) {
      return agent.<Requester>map(Agent::new).orElseGet(Workflow::new);
    }
  }

  /**
   * The data about the run that the checks may use.
   *
   * @param usage the run's consumption so far
   * @param ancestors the other namespaces of the runs above it, whose restrictions apply too
   * @param predatesSafeDefaults whether it started without the safe defaults
   */
  public record Run(
      String id,
      WorkflowRef workflow,
      Caller startedBy,
      Map<String, String> labels,
      Usage usage,
      List<String> ancestors,
      boolean predatesSafeDefaults) {
    public Run {
      labels = Map.copyOf(labels);
      ancestors = List.copyOf(ancestors);
    }

    /** Describes a run without a parent. */
    public Run(
        String id,
        WorkflowRef workflow,
        Caller startedBy,
        Map<String, String> labels,
        Usage usage) {
      this(id, workflow, startedBy, labels, usage, List.of(), false);
    }

    /** Returns a copy for a run that did or did not start without the safe defaults. */
    public Run predating(boolean predates) {
      return new Run(id, workflow, startedBy, labels, usage, ancestors, predates);
    }

    /**
     * Returns a copy for a child of this parent. A job only passes on its caller's request, so its
     * namespace does not count.
     */
    public Run below(Optional<List<String>> ancestorNamespaces) {
      if (ancestorNamespaces.isEmpty()) {
        return this;
      }
      List<String> others =
          ancestorNamespaces.get().stream()
              .filter(it -> !it.equals(MessageOrigin.SYSTEM_NAMESPACE))
              .filter(it -> !it.equals(workflow.namespace()))
              .distinct()
              .toList();
      return new Run(id, workflow, startedBy, labels, usage, others, predatesSafeDefaults);
    }
  }

  /** Returns the tool's definition, if a tool of that name exists. */
  public Optional<ToolDefinition> definition() {
    if (requester instanceof Requester.Executor(ToolDefinition function)) {
      return Optional.of(function);
    }
    if (requester instanceof Requester.Task) {
      return Optional.of(TaskCallView.definition(tool, arguments));
    }
    return local.isPresent() ? Optional.of(local.get().definition()) : rules.tool(tool);
  }

  /**
   * Returns the windows of the history that the call's rules read. A tool that does not exist has
   * none, so that a misspelled limit restricts every call instead of none. Neither has an action
   * whose name is that of a gateway tool.
   */
  public List<ActionHistory.Window> historyWindows() {
    return policies().windows(this::isNamedBy, tool, rules::mayRead).stream()
        .filter(
            it ->
                (requester instanceof Requester.Executor && it.tool().equals(tool))
                    ? rules.tool(tool).isEmpty()
                    : rules.tool(it.tool()).isPresent())
        .toList();
  }

  /** Returns the policies that govern this call. */
  public PolicySet policies() {
    return rules.accessRules().policies().forTeams(this::concerns);
  }

  /**
   * Returns whether this is a call of the team. The team pays for it, or owns its tool. Of a shared
   * tool's calls, only those of its members count.
   */
  boolean concerns(String team) {
    if (run.startedBy().owner().team().equals(Optional.of(team))) {
      return true;
    }
    var access = rules.accessRules();
    Ownership ownership = access.owners().ownershipOf(new ResourceId(ResourceId.TOOL, tool));
    return local.isEmpty()
        && ownership.owner().team().equals(Optional.of(team))
        && (!ownership.shared() || run.startedBy().teams(access.roles().teams()).contains(team));
  }

  /** Returns whether the rule names the tool, in {@code localTools} for a local call. */
  public boolean isNamedBy(Policy.Rule rule) {
    return local.isPresent()
        ? local.get().isNamedBy(rule)
        : rule.tools().stream()
            .filter(pattern -> !(requester instanceof Requester.Task) || TaskCall.isName(pattern))
            .anyMatch(pattern -> GlobPattern.matches(pattern, tool));
  }

  private PolicyRequest copy(Consumer<Copy> change) {
    Copy it = new Copy();
    change.accept(it);
    return new PolicyRequest(
        rules,
        it.requester,
        it.run,
        tool,
        it.arguments,
        it.taintSource,
        granted,
        at,
        it.earlierCalls,
        it.local,
        it.evidence,
        it.history,
        it.facts);
  }

  /** The components that a copy may replace. */
  private final class Copy {
    Requester requester = requester();
    Run run = run();
    JsonNode arguments = arguments();
    Optional<Supplier<TaintContext>> taintSource = taintSource();
    List<JsonNode> earlierCalls = earlierCalls();
    Optional<LocalTarget> local = local();
    Optional<TaintEvidence> evidence = evidence();
    ActionHistory history = history();
    CallFacts facts = facts();
  }
}
