package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads and updates the state of the calls that a job's caller executes itself. It is pure. */
public final class JobActions {
  /** The field of a call's details that holds its {@link CallerAction}. */
  public static final String FIELD = "action";

  /** The job's idle timeout limits this wait. A hold without an end would count as a freeze. */
  public static final Duration CALLER_WAIT = Duration.ofDays(3650);

  private static final String MUST_BE_ENDED = "mustBeEnded";

  private JobActions() {}

  /** Returns the names of the functions that the job's caller has declared. */
  public static List<String> declared(RunState state) {
    return JobEventApplier.openJob(state).stream()
        .map(it -> ((TaskState.Calling) it.work()).arguments().path(CallerAction.NAMES_FIELD))
        .flatMap(JsonNode::valueStream)
        .map(JsonNode::asText)
        .toList();
  }

  /** Returns the arguments of the job's own call with this declaration. */
  public static JsonNode withDeclaration(JsonNode arguments, JobRequest.Declare declaration) {
    ObjectNode declared = arguments.deepCopy();
    declaration.mustBeEnded().ifPresent(it -> declared.put(MUST_BE_ENDED, it));
    return declared.set(CallerAction.NAMES_FIELD, Json.tree(declaration.actions()));
  }

  /** Returns whether the declaration changes nothing. */
  public static boolean isInForce(RunState state, JobRequest.Declare declaration) {
    return declaration.actions().equals(declared(state))
        && (declaration.mustBeEnded().isEmpty()
            || declaration.mustBeEnded().equals(mustBeEnded(state)));
  }

  /** Returns whether the job is unfinished until its caller ends it, if the caller has said so. */
  public static Optional<Boolean> mustBeEnded(RunState state) {
    return JobEventApplier.openJob(state)
        .map(it -> ((TaskState.Calling) it.work()).arguments().get(MUST_BE_ENDED))
        .map(JsonNode::asBoolean);
  }

  public static boolean isAction(TaskExecution execution) {
    return JobEventApplier.delivery(execution).filter(it -> it.about().has(FIELD)).isPresent();
  }

  public static Optional<CallerAction> find(TaskExecution execution) {
    return JobEventApplier.delivery(execution)
        .map(it -> it.about().get(FIELD))
        .map(CallerAction::parse);
  }

  /** Returns the tool of an action. */
  public static Optional<ToolDefinition> toolOf(TaskExecution execution) {
    return execution
        .asked()
        .flatMap(asked -> find(execution).map(it -> it.define(asked.tool(), asked.arguments())));
  }

  public static boolean awaitsCaller(TaskExecution execution) {
    return execution.work() instanceof TaskState.Held it && it.reason() == HoldReason.Delay.CALLER;
  }

  /** Returns the time since which an action has waited for its caller, if it does. */
  public static Optional<Instant> awaitedSince(TaskExecution execution) {
    return execution.work() instanceof TaskState.Held it && awaitsCaller(execution)
        ? it.until().map(until -> until.minus(CALLER_WAIT))
        : Optional.empty();
  }

  /** Returns the lease of the call's latest attempt, even if it has ended. */
  public static Optional<ActionLease> lease(TaskExecution execution) {
    return execution.work() instanceof TaskState.Abandoned it
        ? it.lease()
        : JobEventApplier.delivery(execution).flatMap(JobCallRequests::lease);
  }

  /** Returns the lease if its holder may execute the call now. */
  public static Optional<ActionLease> activeLease(TaskExecution execution) {
    return execution.work() instanceof TaskState.Calling call
            && call.stage() == TaskState.Stage.SENT
        ? lease(execution).filter(it -> it.arguments().isPresent())
        : Optional.empty();
  }

  static RunState leased(RunState state, RunEvent.CallLeased event, Instant at) {
    if (!state.live().containsKey(event.id())) {
      return AbandonedCalls.update(
          state, event.key(), it -> it.withStage(it.attempt(), it.stage(), event.until()));
    }
    TaskExecution execution = state.get(event.id());
    var call = (TaskState.Calling) execution.work();
    long seconds = call.tool().orElseThrow().timeout().toSeconds();
    JobCallRequests old = JobEventApplier.delivery(execution).orElseThrow();
    Optional<ActionLease> lease =
        old.lease()
            .filter(it -> it.attempt() == call.attempt() && event.arguments().isEmpty())
            .or(
                () ->
                    Optional.of(
                        new ActionLease(
                            event.holder(),
                            RestoreState.sentKey(state, call.key()),
                            call.attempt(),
                            at,
                            seconds,
                            event.arguments())));
    return state.put(
        execution
            .with(call.withStage(call.attempt(), call.stage(), event.until()))
            .withDelivery(new JobCallRequests(old.about(), old.requests(), old.tracking(), lease)));
  }
}
