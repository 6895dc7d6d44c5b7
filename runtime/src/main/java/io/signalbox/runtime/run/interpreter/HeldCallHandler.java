package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Holds unsent calls until a freeze ends or a limit has capacity. */
final class HeldCallHandler {
  /** The interval at which a call checks whether a budget that never resets has been raised. */
  private static final Duration DEFAULT_DELAY = Duration.ofSeconds(60);

  private final DecisionContext context;

  HeldCallHandler(DecisionContext context) {
    this.context = context;
  }

  /** Holds a tool call if a freeze covers it, and keeps the approvals that it already has. */
  boolean holdIfFrozen(
      TaskExecution execution, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    return holdIfFrozen(
        execution,
        CallKind.TOOL,
        tool.name(),
        arguments,
        Optional.of(tool),
        tool.onUnknownOutcome(),
        Optional.of(granted.stream().sorted().toList()),
        Optional.empty());
  }

  /** Holds the call if a freeze covers it. */
  boolean holdIfFrozen(
      TaskExecution execution,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy,
      Optional<List<String>> granted,
      Optional<String> cleared) {
    Optional<Freeze> freeze =
        FreezeRules.findFreeze(context.rules, kind, target, FreezeRules.requestingAgent(execution));
    freeze.ifPresent(
        it ->
            context.record(
                new RunEvent.CallHeld(
                    execution.id(),
                    execution.task(),
                    context.run.id() + "-" + execution.id(),
                    0,
                    kind,
                    target,
                    arguments,
                    unlessRecorded(tool),
                    policy,
                    it.rule(),
                    reason(it),
                    Optional.empty(),
                    granted,
                    cleared)));
    return freeze.isPresent();
  }

  /**
   * Holds a call that reached a limit and should wait instead of failing. Returns whether it did.
   */
  boolean holdIfLimited(TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    if (failed.limited().filter(LimitExceeded::waits).isEmpty()
        || context
            .state()
            .startInfo()
            .workflow()
            .namespace()
            .equals(MessageOrigin.SYSTEM_NAMESPACE)) {
      return false;
    }
    Duration delay = failed.retryAfter().orElse(DEFAULT_DELAY);
    hold(execution, call, failed.limited().get().rule(), failed.detail(), delay);
    return true;
  }

  /** Holds a call with an unknown outcome until the service can be called again. */
  void holdUnknown(TaskExecution execution, TaskState.Calling call, String reason, Duration delay) {
    hold(execution, call, RunEvent.CallHeld.UNKNOWN_OUTCOME_RULE, reason, delay);
  }

  private void hold(
      TaskExecution execution, TaskState.Calling call, String rule, String reason, Duration delay) {
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            rule,
            reason,
            Optional.of(context.now.plus(delay)),
            Optional.empty(),
            call.cleared()));
  }

  /** Moves a call from waiting for a time to waiting for the end of a freeze. */
  private void hold(TaskExecution execution, TaskState.Held call, Freeze freeze) {
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            freeze.rule(),
            reason(freeze),
            Optional.empty(),
            call.granted(),
            call.cleared()));
  }

  private static String reason(Freeze freeze) {
    return freeze.scope() + " is frozen: " + freeze.reason();
  }

  /** Omits a definition that the run has already recorded. */
  private Optional<ToolDefinition> unlessRecorded(Optional<ToolDefinition> tool) {
    return tool.filter(current -> !current.equals(context.state().tools().get(current.name())));
  }

  /** Holds the same call in a fork of the run, under the given key. */
  void holdInFork(TaskExecution execution, TaskState.Held call, String key) {
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            key,
            0,
            call.kind(),
            call.target(),
            call.kind() == CallKind.AGENT
                ? AgentMessageBuilder.withResolvedSession(context, call.arguments())
                : call.arguments(),
            unlessRecorded(call.tool()),
            call.onUnknownOutcome(),
            call.rule(),
            call.why(),
            call.until(),
            call.granted(),
            call.cleared()));
  }

  /**
   * Checks the call again, because the rules may have changed while it was held. It may be refused
   * or need approval.
   */
  private boolean stillAllowed(TaskExecution execution, TaskState.Held call) {
    Set<String> granted = Set.copyOf(call.granted().orElse(List.of()));
    PolicyDecision decision =
        context.policy.decideAgain(execution, call.target(), call.arguments(), granted);
    if (hasToolChanged(call) && mayBeApproved(execution, call, decision)) {
      decision = ApprovedTools.refusal(call.target());
    }
    return switch (decision) {
      case PolicyDecision.Allowed _ -> true;
      case PolicyDecision.Refused refusal when call.doubts() > 0 -> {
        context.unknownOutcomes.referToPerson(
            execution, call.key(), UnknownOutcomeHandler.EARLIER_ATTEMPT_PREFIX + refusal.reason());
        yield false;
      }
      case PolicyDecision.Refused refusal -> {
        context.approvals.refuse(execution, refusal);
        yield false;
      }
      case PolicyDecision.Held heldAgain when call.granted().isPresent() -> {
        context.toolApprovals.hold(execution, heldAgain, call.arguments(), granted);
        yield false;
      }
      case PolicyDecision.Held _ -> true; // It was already dispatched once and reached a limit.
    };
  }

  /** A call that may have taken effect is sent with its old definition, so no change affects it. */
  private boolean hasToolChanged(TaskState.Held call) {
    return call.doubts() == 0
        && call.tool()
            .flatMap(
                old ->
                    context.rules.tool(old.name()).filter(it -> ApprovedTools.hasChanged(old, it)))
            .isPresent();
  }

  /**
   * A call that reached a limit has no record of its approvals. An agent's call may have needed one
   * because of what the agent had read, which the decision does not show.
   */
  private static boolean mayBeApproved(
      TaskExecution execution, TaskState.Held call, PolicyDecision decision) {
    return call.cleared().isPresent()
        || call.granted()
            .map(rules -> !rules.isEmpty())
            .orElseGet(
                () ->
                    decision instanceof PolicyDecision.Held
                        || execution.asked().isPresent()
                        || call.tool().filter(it -> !it.approvers().isEmpty()).isPresent());
  }

  /** Sends the call if nothing holds it any more and the current rules allow it. */
  void releaseIfPossible(TaskExecution execution, TaskState.Held call) {
    if (JobToolCallHandler.awaitsEvidence(execution)) {
      context.jobs.toolCalls().review(execution);
      return;
    }
    boolean early = call.until().map(at -> at.isAfter(context.now)).orElse(false);
    String agent = FreezeRules.requestingAgent(execution);
    if (early) {
      return;
    }
    Optional<Freeze> freeze =
        FreezeRules.findFreeze(context.rules, call.kind(), call.target(), agent);
    if (freeze.isPresent()) {
      if (call.until().isPresent()) {
        hold(execution, call, freeze.get());
      }
      return;
    }
    if (call.kind() == CallKind.TOOL && !stillAllowed(execution, call)) {
      return;
    }
    if (context.unknownOutcomes.applyPolicyToHeld(execution, call)) {
      return;
    }
    // A changed tool is called with its new definition, unless the old one may have taken effect.
    Optional<ToolDefinition> tool =
        call.doubts() > 0
            ? call.tool()
            : call.tool().map(it -> context.rules.tools().getOrDefault(it.name(), it));
    context.calls.resend(
        execution,
        CallEventApplier.asCalling(call).withTool(tool),
        "it is no longer held by " + call.rule());
  }
}
