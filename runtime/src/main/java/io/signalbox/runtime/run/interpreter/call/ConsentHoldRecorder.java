package io.signalbox.runtime.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.interpreter.decision.AccountSelector;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Holds a tool call until the holder of its account consents. The tool must name that account. */
public record ConsentHoldRecorder(DecisionContext context) {
  /** Whoever makes a single call does not expect it to take effect days later. */
  private static final Duration DIRECT_CALL_WAIT = Duration.ofMinutes(15);

  private static final Duration RUN_WAIT = Duration.ofDays(30);

  /** Holds a call that was never sent if its account needs consent, and returns whether it did. */
  public boolean holdIfUnconnected(
      TaskExecution execution, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    Optional<ConsentWait> wait =
        new AccountSelector(context, execution)
            .select(tool)
            .filter(ActingAccount::needsConsent)
            .map(it -> new ConsentWait(it.server(), it.principal()));
    wait.ifPresent(
        it ->
            context.record(
                new RunEvent.CallHeld(
                    execution.id(),
                    execution.task(),
                    context.keyOf(execution),
                    0,
                    CallKind.TOOL,
                    tool.name(),
                    arguments,
                    Optional.of(tool),
                    tool.onUnknownOutcome(),
                    it.rule(),
                    it.remedy(context.run().tenant(), ""),
                    Optional.of(deadline()),
                    Optional.of(granted.stream().sorted().toList()),
                    Optional.empty())));
    return wait.isPresent();
  }

  /** Holds a call that its executor returned for want of consent, and returns whether it did. */
  public boolean holdIfRejected(
      TaskExecution execution, TaskState.Calling call, Outcome.Failed failed) {
    boolean isRejected =
        failed.errorCode() == ErrorCode.CONNECTION_REQUIRED
            && call.tool().flatMap(ActingAccount::of).isPresent();
    if (isRejected) {
      hold(execution, call);
    }
    return isRejected;
  }

  /** Holds a call that cannot be sent again under its account, and returns whether it did. */
  boolean holdIfOutdated(TaskExecution execution, TaskState.Calling call) {
    var accounts = new AccountSelector(context, execution);
    boolean isOutdated =
        call.tool()
            .filter(
                it ->
                    accounts.hasChanged(it)
                        || accounts.select(it).filter(ActingAccount::needsConsent).isPresent())
            .flatMap(ActingAccount::of)
            .isPresent();
    if (isOutdated) {
      hold(execution, call);
    }
    return isOutdated;
  }

  /** Holds a call until there is a newer consent than the one that its tool names. */
  public void hold(TaskExecution execution, TaskState.Calling call) {
    ActingAccount account = call.tool().flatMap(ActingAccount::of).orElseThrow();
    var wait = new ConsentWait(account.server(), account.principal());
    context.record(
        new RunEvent.CallHeld(
            execution.id(),
            execution.task(),
            call.key(),
            call.attempt(),
            call.kind(),
            call.target(),
            call.arguments(),
            call.tool(),
            call.onUnknownOutcome(),
            wait.rule(),
            wait.remedy(context.run().tenant(), ""),
            Optional.of(deadline()),
            execution.work() instanceof TaskState.Held held ? held.granted() : Optional.empty(),
            call.cleared()));
    // The person may have consented again while the call was on its way.
    context.schedule(execution.id());
  }

  private Instant deadline() {
    boolean isDirect = ConsentWait.isDirectCall(context.state().startInfo().workflow());
    return context.now().plus(isDirect ? DIRECT_CALL_WAIT : RUN_WAIT);
  }
}
