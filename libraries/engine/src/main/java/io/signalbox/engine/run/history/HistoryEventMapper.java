package io.signalbox.engine.run.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.InheritedCalls;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.view.Views.HistoryEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts a run's journal events to history events. The conversion is pure and uses the run's own
 * history numbers.
 */
public final class HistoryEventMapper {
  private HistoryEventMapper() {}

  /** Returns the history events of one batch, in order and without the states of their calls. */
  public static List<HistoryEvent> of(RunEventBatch batch) {
    return of(batch, CallStateTracker.from(Long.MAX_VALUE));
  }

  /** Adds a run's next batch to the tracker, and returns its history events in order. */
  public static List<HistoryEvent> of(RunEventBatch batch, CallStateTracker calls) {
    List<HistoryEvent> events = new ArrayList<>();
    long seq = batch.firstSeq();
    for (RunEvent event : batch.facts()) {
      calls.add(event);
      Optional<String> state = calls.find(event).map(CallState::text);
      ObjectNode data = data(event);
      if (event instanceof RunEvent.CallDispatched || event instanceof RunEvent.CallHeld) {
        calls
            .findWritten(data.path("id").asLong())
            .ifPresent(it -> data.set("arguments", conceal(data.path("arguments"), it)));
      } else if (event instanceof RunEvent.CallSettled it) {
        calls.findFactTool(it.id()).ifPresent(tool -> data.put(HistoryEvent.FACT_TOOL_FIELD, tool));
      }
      String task = data.path("task").asText("");
      data.remove(List.of("fact", "task", "secretTag"));
      if (event instanceof RunEvent.TaskStarted) {
        ObjectNode created = data.deepCopy().without(List.of("input", "items"));
        events.add(new HistoryEvent(seq, batch.at(), "task.created", task, created, state));
        data.remove(List.of("parent", "shape", "deadline"));
        events.add(new HistoryEvent(seq + 1, batch.at(), type(event), task, data, state));
      } else {
        events.add(new HistoryEvent(seq, batch.at(), type(event), task, data, state));
      }
      seq += event.sequenceCount();
    }
    return events;
  }

  /** Puts the pseudonyms back, because a guardrail reveals their values to the tool alone. */
  private static JsonNode conceal(JsonNode sent, JsonNode written) {
    if (sent instanceof ObjectNode object) {
      ObjectNode copy = object.objectNode();
      object.forEachEntry((name, it) -> copy.set(name, conceal(it, written.path(name))));
      return copy;
    }
    if (sent instanceof ArrayNode array) {
      ArrayNode copy = array.arrayNode();
      array.forEach(it -> copy.add(conceal(it, written.path(copy.size()))));
      return copy;
    }
    return sent.isTextual() && ActionDeclaration.PSEUDONYM.matcher(written.asText()).find()
        ? written
        : sent;
  }

  /** Returns the number of the batch's history events after this history number. */
  public static long countAfter(RunEventBatch batch, long after) {
    return CallTimeline.eventsOf(batch).stream()
        .flatMap(
            it ->
                it.event() instanceof RunEvent.TaskStarted
                    ? Stream.of(it.seq(), it.seq() + 1)
                    : Stream.of(it.seq()))
        .filter(seq -> seq > after)
        .count();
  }

  /**
   * Returns the event's fields, with a tool reduced to its name and risk, and without a result that
   * a guardrail holds.
   */
  private static ObjectNode data(RunEvent event) {
    ObjectNode data = LocalCallFacts.flatten((ObjectNode) Json.tree(event));
    if (event instanceof RunEvent.ApprovalRequested it && it.concernsLocalCall()) {
      data.put(ApprovalView.LOCAL_FIELD, true);
    }
    if (event instanceof RunEvent.CallDispatched call && call.kind() == CallKind.TOOL) {
      ObjectNode tool =
          data.putObject("tool")
              .put("name", call.tool().map(ToolDefinition::name).orElse(call.target()));
      call.risk()
          .or(() -> call.tool().map(ToolDefinition::risk))
          .ifPresent(risk -> tool.put("risk", risk.text()));
      data.remove("risk");
      call.tool()
          .map(it -> it.config().get(ActingAccount.FIELD))
          .ifPresent(it -> data.set(ActingAccount.FIELD, it));
    }
    if (event instanceof RunEvent.CallHeld held && HoldReason.of(held).isForSender()) {
      data.putObject("tool").put("name", held.target());
    }
    if (event instanceof RunEvent.RunStarted started && started.inherited().isPresent()) {
      InheritedCalls inherited = started.inherited().get();
      data.putObject("inherited")
          .put("run", inherited.run())
          .put("calls", inherited.calls().size());
    }
    if (event instanceof RunEvent.RunRetried it && it.plan().isPresent()) {
      data.put("keptCalls", it.plan().get().calls().size()).remove("plan");
    }
    if (event instanceof RunEvent.CompensationDeferred it) {
      data.put("key", it.work().key()).remove("work");
    }
    if (event instanceof RunEvent.RunRestored) {
      data.remove(List.of("run", "branches", "dataMayDiffer"));
    }
    if (event instanceof RunEvent.CallLeased) {
      data.remove("arguments"); // A guardrail may have revealed values to the function alone.
    }
    if (event instanceof RunEvent.ReplayStarted) {
      data.withObjectProperty("replay").remove(List.of("tools", "agents"));
    }
    if (event instanceof RunEvent.ApprovalRequested it
        && HoldReason.of(it) == HoldReason.Review.GUARDRAIL) {
      data.set("details", HeldResults.conceal(it.details()));
    }
    return data;
  }

  private static String type(RunEvent event) {
    return switch (event) {
      case RunEvent.RunStarted _ -> "workflow.started";
      case RunEvent.RunSuspended _ -> "workflow.suspended";
      case RunEvent.RunResumed _ -> "workflow.resumed";
      case RunEvent.RunCancelled _ -> "workflow.cancelled";
      case RunEvent.RunFaulted _ -> "workflow.faulted";
      case RunEvent.RunRetried _ -> "workflow.retried";
      case RunEvent.RunDeleted _ -> "workflow.deleted";
      case RunEvent.RunErased _ -> "workflow.erased";
      case RunEvent.RunCompleted _ -> "workflow.completed";
      case RunEvent.TaskStarted _ -> "task.started";
      case RunEvent.TaskExtended _ -> "task.extended";
      case RunEvent.ExtensionStarted _ -> "extension.started";
      case RunEvent.TaskEntered _ -> "task.entered";
      case RunEvent.TaskReturned _ -> "task.returned";
      case RunEvent.TaskSkipped _ -> "task.skipped";
      case RunEvent.TaskCompleted _ -> "task.completed";
      case RunEvent.TaskFaulted _ -> "task.faulted";
      case RunEvent.TaskCancelled _ -> "task.cancelled";
      case RunEvent.IterationStarted _ -> "task.iterated";
      case RunEvent.ErrorCaught _ -> "error.caught";
      case RunEvent.RetryScheduled _ -> "retry.scheduled";
      case RunEvent.TaskRetried _ -> "task.retried";
      case RunEvent.WaitStarted _ -> "wait.started";
      case RunEvent.ListenStarted _ -> "event.awaited";
      case RunEvent.EventReceived _ -> "event.received";
      case RunEvent.EventProcessed _ -> "event.processed";
      case RunEvent.EventEmitted _ -> "event.emitted";
      case RunEvent.ToolRequested _ -> "tool.requested";
      case RunEvent.ToolRefused _ -> "tool.refused";
      case RunEvent.CallJudged it ->
          it.verdict().equals(LocalCallFacts.REPORTED) ? "tool.reported" : "tool.judged";
      case RunEvent.CallDispatched it -> callType(it.kind());
      case RunEvent.CallUnknown _ -> "tool.unknown";
      case RunEvent.CallProbed _ -> "tool.probed";
      case RunEvent.CallSettled it when it.settledBy().equals(JobRequest.JOB) -> "job.ended";
      case RunEvent.CallSettled it when it.settledBy().equals(LocalCallFacts.SETTLED_BY) ->
          "model.decided";
      case RunEvent.CallSettled it ->
          (it.settledBy().equals("child")
                  ? "run."
                  : it.settledBy().equals("model") ? "model." : "tool.")
              + switch (it.outcome()) {
                case Outcome.Failed _ -> "failed";
                case Outcome.Unknown _ -> "unknown";
                case Outcome.Succeeded _, Outcome.Absent _ -> "returned";
              };
      case RunEvent.ChildPinned _ -> "run.started";
      case RunEvent.ChildReleased _ -> "run.released";
      case RunEvent.CallResolved _ -> "tool.resolved";
      case RunEvent.CallGuarded _ -> "guardrail.found";
      case RunEvent.ApprovalRequested _ -> "approval.requested";
      case RunEvent.ApprovalEscalated _ -> "approval.escalated";
      case RunEvent.ApprovalDecided _ -> "approval.decided";
      case RunEvent.ApprovalExpired _ -> "approval.expired";
      case RunEvent.ApprovalClaimed _ -> "approval.claimed";
      case RunEvent.ApprovalReleased _ -> "approval.released";
      case RunEvent.ApprovalDelegated _ -> "approval.delegated";
      case RunEvent.GrantUsed _ -> "approval.granted";
      case RunEvent.ItemStarted _ -> "item.started";
      case RunEvent.ItemCompleted _ -> "item.completed";
      case RunEvent.ItemFaulted _ -> "item.faulted";
      case RunEvent.RunLabelled _ -> "workflow.labelled";
      case RunEvent.RunCompensating _ -> "workflow.compensating";
      case RunEvent.CompensationDeferred _ -> "compensation.deferred";
      case RunEvent.CompensationRegistered _ -> "compensation.registered";
      case RunEvent.CompensationsReopened _ -> "compensation.reopened";
      case RunEvent.CompensationStarted _ -> "compensation.started";
      case RunEvent.CompensationCompleted _ -> "compensation.completed";
      case RunEvent.CompensationFaulted _ -> "compensation.faulted";
      case RunEvent.RunFrozen _ -> "workflow.frozen";
      case RunEvent.RunThawed _ -> "workflow.thawed";
      case RunEvent.RunQueued _ -> "workflow.queued";
      case RunEvent.RunPlaced _ -> "workflow.placed";
      case RunEvent.RunAdmitted _ -> "workflow.admitted";
      case RunEvent.RunRestored _ -> "workflow.restored";
      case RunEvent.DoubtEnded _ -> "doubt.ended";
      case RunEvent.RunReleased _ -> "workflow.released";
      case RunEvent.JobAsked _ -> "job.asked";
      case RunEvent.JobRecalled it when it.recordedNotice().isPresent() -> "job.noticed";
      case RunEvent.JobRecalled it -> it.recordsDelivery() ? "job.delivered" : "job.recalled";
      case RunEvent.JobReady _ -> "job.ready";
      case RunEvent.JobLeased _ -> "job.leased";
      case RunEvent.JobReleased _ -> "job.released";
      case RunEvent.JobAttemptFailed _ -> "job.failed";
      case RunEvent.CallHeld _ -> "tool.held";
      case RunEvent.CallLeased _ -> "tool.leased";
      case RunEvent.CallAnswered _ -> "tool.answered";
      case RunEvent.ReplayStarted _ -> "replay.started";
      case RunEvent.CallReplayed _ -> "tool.replayed";
      case RunEvent.RunMigrated _ -> "workflow.migrated";
      case RunEvent.RunForked _ -> "workflow.forked";
    };
  }

  private static String callType(CallKind kind) {
    return switch (kind) {
      case AGENT -> "message.sent";
      case WORKFLOW -> "run.requested";
      case PROCESS -> "process.started";
      case MODEL -> "model.called";
      case JOB -> "job.opened";
      case HTTP, OPENAPI, TOOL, APPROVAL, A2A -> "tool.called";
    };
  }
}
