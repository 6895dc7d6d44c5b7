package io.signalbox.engine.run.interpreter.decision;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.delegation.AdoptionRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies the kill switch to a run. A frozen run records incoming results but starts no work. A
 * call to a frozen tool, agent or memory, or from a frozen agent, waits.
 */
public final class FreezeRules {
  private FreezeRules() {}

  /** Freezes or thaws the run according to the current freezes. */
  public static void applyFreezes(DecisionContext context) {
    if (context.state().phase() instanceof RunPhase.Running) {
      // Events would shift the numbers of later tasks, and so the keys that the original has sent.
      findCopyFreeze(context.rules()).ifPresent(context::pause);
    }
    RunState state = context.state();
    Optional<Freeze> freeze = state.begun().flatMap(_ -> findFreeze(context));
    if (state.phase() instanceof RunPhase.Running && freeze.isPresent()) {
      Freeze it = freeze.get();
      context.record(new RunEvent.RunFrozen(it.rule(), it.scope(), it.reason(), it.by()));
    } else if (state.phase() instanceof RunPhase.Frozen frozen && freeze.isEmpty()) {
      context.record(new RunEvent.RunThawed(frozen.rule(), frozen.since()));
      context.scheduleAll();
    }
  }

  /** Returns the state, frozen if the database is a copy. No event records that freeze. */
  public static RunState pauseIfCopy(TenantRules rules, RunState state) {
    return findCopyFreeze(rules).map(state::pausedBy).orElse(state);
  }

  private static Optional<Freeze> findCopyFreeze(TenantRules rules) {
    return rules.limits().freezes().stream().filter(Freeze::isOfCopy).findFirst();
  }

  /** Returns the freeze that holds the whole run, which may also wait for its adoption. */
  public static Optional<Freeze> findFreeze(DecisionContext context) {
    RunStartInfo run = context.state().startInfo();
    String workflow = run.workflow().namespace() + "/" + run.workflow().name();
    return findFreeze(context.rules(), run)
        .or(() -> findUpgradeHold(context, workflow))
        .or(
            () ->
                findAdoptionReason(context, run)
                    .map(
                        it ->
                            new Freeze(
                                "adoption",
                                Freeze.WORKFLOW,
                                workflow,
                                it,
                                "system:catalog",
                                context.now())));
  }

  private static Optional<Freeze> findUpgradeHold(DecisionContext context, String workflow) {
    if (!new RestoreRules(context).awaitsUpgrade()) {
      return Optional.empty();
    }
    String reason =
        "A run from before the restore needs format level 13. Run `signalbox server upgrade finalize`";
    return Optional.of(
        new Freeze("restore", Freeze.WORKFLOW, workflow, reason, "system:database", context.now()));
  }

  private static Optional<String> findAdoptionReason(DecisionContext context, RunStartInfo run) {
    TenantRoles roles = context.rules().accessRules().roles();
    if (!roles.hasSafeDefaults() || context.isReplay()) {
      return Optional.empty();
    }
    WorkflowDefinition definition = context.definition();
    List<String> ancestors = run.ancestorNamespaces().orElse(List.of());
    return AdoptionRules.findOffboardedAuthor(definition, roles)
        .or(
            () ->
                AdoptionRules.findOffboardedCause(
                    definition,
                    roles.safeDefaults().orElseThrow(),
                    run.starter(),
                    run.at(),
                    ancestors))
        .or(
            () ->
                run.predatesSafeDefaults()
                    ? Optional.empty()
                    : AdoptionRules.findLostPermission(
                        definition,
                        roles,
                        it -> context.rules().delegationCheck(it, definition.ref())));
  }

  /** Returns the freeze on the run's owner, its namespace or the namespace of an ancestor run. */
  public static Optional<Freeze> findFreeze(TenantRules rules, RunStartInfo startInfo) {
    if (rules.limits().freezes().isEmpty()) {
      return Optional.empty();
    }
    return namespaces(startInfo).stream()
        .flatMap(it -> rules.limits().findFreeze(Freeze.NAMESPACE, it).stream())
        .findFirst()
        .or(() -> rules.limits().findFreeze(startInfo.starter()));
  }

  /** Returns the namespaces of the run and its ancestors. */
  public static List<String> namespaces(RunStartInfo startInfo) {
    List<String> all = new ArrayList<>();
    all.add(startInfo.workflow().namespace());
    startInfo.ancestorNamespaces().ifPresent(all::addAll);
    return all;
  }

  /**
   * Returns the freeze that holds this call.
   *
   * @param agent the requesting agent, or empty
   */
  public static Optional<Freeze> findFreeze(
      TenantRules rules, CallKind kind, String target, String agent) {
    if (rules.limits().freezes().isEmpty()) {
      return Optional.empty();
    }
    Optional<Freeze> targetFreeze =
        switch (kind) {
          case TOOL -> rules.limits().findFreeze(Freeze.TOOL, target);
          case AGENT -> rules.limits().findFreeze(Freeze.AGENT, target);
          case HTTP, OPENAPI, PROCESS, APPROVAL, WORKFLOW, MODEL, A2A, JOB -> Optional.empty();
        };
    return targetFreeze.or(
        () -> agent.isEmpty() ? Optional.empty() : rules.limits().findFreeze(Freeze.AGENT, agent));
  }

  /** Returns the freeze on the namespace of a scope that a memory tool is about to use. */
  public static Optional<Freeze> findMemoryFreeze(
      DecisionContext context, Optional<ToolDefinition> tool, JsonNode arguments) {
    if (tool.filter(InternalTools::usesMemory).isEmpty()) {
      return Optional.empty();
    }
    return arguments
        .path("scopes")
        .valueStream()
        .map(JsonNode::asText)
        .filter(MemoryScope::isValidName)
        .flatMap(it -> new MemoryScope(context.run().tenant(), it).namespace().stream())
        .flatMap(it -> context.rules().limits().findFreeze(Freeze.NAMESPACE, it).stream())
        .findFirst();
  }

  /** Returns the agent that requested this tool call; empty for a workflow's own call. */
  public static String requestingAgent(TaskExecution execution) {
    return execution.asked().map(it -> it.session().agent()).orElse("");
  }

  /** Returns whether the call's result must currently be withheld from the requesting agent. */
  public static boolean withholdsResult(
      TenantRules rules, RunState state, TaskExecution execution) {
    return state.phase() instanceof RunPhase.Frozen
        || findFreeze(rules, CallKind.AGENT, requestingAgent(execution), "").isPresent();
  }

  /** Returns whether some part of the run waits for a freeze to end. */
  public static boolean waitsForThaw(TenantRules rules, RunState state) {
    return state.phase() instanceof RunPhase.Frozen
        || RestoreState.awaitsRelease(state)
        || (!rules.limits().freezes().isEmpty()
            && state.live().values().stream()
                .anyMatch(execution -> waitsForThaw(rules, state, execution)));
  }

  private static boolean waitsForThaw(TenantRules rules, RunState state, TaskExecution execution) {
    return (execution.work() instanceof TaskState.Held held
            && held.reason() == HoldReason.Delay.FREEZE)
        || (execution.work() instanceof TaskState.Returned
            && execution.asked().isPresent()
            && withholdsResult(rules, state, execution));
  }
}
