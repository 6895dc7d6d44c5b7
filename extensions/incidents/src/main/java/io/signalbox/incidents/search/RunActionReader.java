package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.CallTimeline.Call;
import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.modelcall.store.ReportedResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Describes what a run did: each call with its decision and its outcome, in the form that the REST
 * API documents. It has no side effects.
 */
final class RunActionReader {
  private final CallTimeline timeline = new CallTimeline();
  private final Map<Long, String> responses = new HashMap<>();
  private final Set<String> decidedResponses = new HashSet<>();
  private final Map<String, Call> unanswered = new HashMap<>();
  private final Map<Long, ReportedResult> reports = new HashMap<>();
  private final Map<Long, List<Call>> localCalls = new HashMap<>();
  private final Map<Long, List<ReportedResult>> localResults = new HashMap<>();

  /** Reads the next event. It returns true, because any later event may change an outcome. */
  boolean read(Recorded<RunEvent> recorded) {
    timeline.add(recorded);
    if (recorded.event() instanceof RunEvent.CallSettled it
        && it.settledBy().equals(CallKind.MODEL.text())
        && it.outcome() instanceof Outcome.Succeeded reply) {
      readResponse(it.id(), reply.result());
    } else if (recorded.event() instanceof RunEvent.CallJudged it
        && it.verdict().equals(LocalCallFacts.REPORTED)) {
      it.local().ifPresent(facts -> readResult(it.tool(), facts));
    } else {
      CallTimeline.callId(recorded.event())
          .flatMap(timeline::find)
          .filter(it -> it.request().seq() == recorded.seq())
          .ifPresent(call -> call.local().ifPresent(facts -> beginLocal(call, facts)));
    }
    return true;
  }

  /** A job decides a recalled reply again, and the new decision replaces the earlier one. */
  private void beginLocal(Call call, LocalCallFacts facts) {
    String callId = facts.callId();
    List<Call> ofReply = localCalls.computeIfAbsent(facts.modelCall(), _ -> new ArrayList<>());
    if (facts.reviewed() && !callId.isEmpty()) {
      ofReply.removeIf(it -> it.local().orElseThrow().callId().equals(callId));
    }
    ofReply.add(call);
    unanswered.put(callId.isEmpty() ? call.request().event().target() : callId, call);
  }

  private void readResponse(long id, JsonNode result) {
    for (var response : ModelCallReference.StoredResponse.find(result).stream().toList()) {
      responses.put(id, response.id());
      if (result.has(LocalCallDecisions.FIELD)) {
        decidedResponses.add(response.id());
      }
    }
  }

  private void readResult(String tool, LocalCallFacts facts) {
    ReportedResult result =
        new ReportedResult(
            facts.callId(), tool, facts.isError().orElse(false), MissingNode.getInstance());
    localResults.computeIfAbsent(facts.modelCall(), _ -> new ArrayList<>()).add(result);
    Optional.ofNullable(unanswered.remove(result.id().isEmpty() ? tool : result.id()))
        .ifPresent(it -> reports.put(it.id(), result));
  }

  /** Returns the calls whose request passes the test. Model calls are no actions. */
  List<ObjectNode> actions(Predicate<Recorded<?>> isWanted) {
    var notActions = Set.of(CallKind.MODEL, CallKind.JOB, CallKind.APPROVAL);
    return timeline.calls().stream()
        .filter(it -> isWanted.test(it.request()))
        .filter(it -> !notActions.contains(it.request().event().kind()))
        .map(this::describe)
        .toList();
  }

  /** Returns the local calls of the replies that the run decided, by their ids in the call log. */
  Map<String, List<ObjectNode>> localCallsByResponse() {
    Map<String, List<ObjectNode>> calls = new HashMap<>();
    decidedResponses.forEach(it -> calls.put(it, List.of()));
    byResponse(localCalls)
        .forEach((id, list) -> calls.put(id, list.stream().map(this::describe).toList()));
    return calls;
  }

  /** Returns the results that each model call's request brought, without their content. */
  Map<String, List<ReportedResult>> localResultsByResponse() {
    return byResponse(localResults);
  }

  private <T> Map<String, List<T>> byResponse(Map<Long, List<T>> byModelCall) {
    Map<String, List<T>> found = new HashMap<>();
    byModelCall.forEach(
        (id, list) -> Optional.ofNullable(responses.get(id)).ifPresent(it -> found.put(it, list)));
    return found;
  }

  /** Records what the client says about a local call, which the gateway cannot verify. */
  static void report(ObjectNode action, ReportedResult result) {
    action.put("outcome", result.isError() ? "reportedError" : "reported");
  }

  private ObjectNode describe(Call call) {
    CallTimeline.Request request = call.request().event();
    ObjectNode action =
        Json.object()
            .put("at", call.request().at().toString())
            .put("kind", kind(call))
            .put("name", request.target())
            .put("decision", decision(call))
            .put("outcome", outcome(call));
    if (!request.arguments().isMissingNode()
        && !call.local()
            .flatMap(LocalCallFacts::omitted)
            .equals(Optional.of(LocalCallFacts.NOT_KEPT))) {
      action.set("arguments", request.arguments());
    }
    call.session().ifPresent(it -> action.put("agent", it.agent()));
    call.local().ifPresent(it -> action.put("id", it.callId()));
    call.last(RunEvent.ChildPinned.class).ifPresent(it -> action.put("child", it.event().run()));
    call.first(RunEvent.ToolRequested.class).ifPresent(it -> action.put("rule", it.rule()));
    for (var judged : call.all(RunEvent.CallJudged.class).map(Recorded::event).toList()) {
      if (judged.tool().equals(request.target())) {
        action.put("rule", judged.rule());
        judged.facts().ifPresent(it -> action.set("facts", it));
        judged.notes().forEach(note -> action.withArrayProperty("notes").add(note));
      }
    }
    describeApprovals(call, action);
    call.first(RunEvent.ToolRefused.class)
        .ifPresent(it -> action.put("rule", it.rule()).put("reason", it.why()));
    if (call.state() == CallState.DENIED) {
      call.refusingRule().ifPresent(it -> action.put("rule", it));
    }
    Optional<RunEvent.CallAnswered> declined =
        call.first(RunEvent.CallAnswered.class).filter(it -> it.answer().equals("declined"));
    declined.ifPresent(it -> action.putArray("decidedBy").add(it.by()));
    if (call.outcome().orElse(null) instanceof Outcome.Failed it
        && (declined.isPresent()
            || Set.of(CallState.FAILED, CallState.DENIED).contains(call.state()))) {
      action.put("reason", it.detail());
    }
    Optional.ofNullable(reports.get(call.id())).ifPresent(it -> report(action, it));
    return action;
  }

  private static void describeApprovals(Call call, ObjectNode action) {
    for (var asked : call.all(RunEvent.ApprovalRequested.class).map(Recorded::event).toList()) {
      action.put("approval", asked.approvalId());
      Optional<String> firstRule = asked.terms().flatMap(it -> it.rules().stream().findFirst());
      firstRule.ifPresent(it -> action.put("rule", it));
      CallWait.steeredFindings(asked.details())
          .forEach(it -> action.withArrayProperty("steered").add(it));
    }
    for (var decided : call.all(RunEvent.ApprovalDecided.class).map(Recorded::event).toList()) {
      decided.arguments().ifPresent(it -> action.set("editedArguments", it));
      // An edit voids the earlier votes, and a rejection overrides them.
      if (decided.arguments().isPresent() || !decided.vote().decision().equals("approve")) {
        action.remove("decidedBy");
      }
      action.withArrayProperty("decidedBy").add(decided.vote().by());
    }
  }

  private static String kind(Call call) {
    String name = call.request().event().target();
    if (call.local().isPresent()) {
      return "localTool";
    }
    if (call.first(RunEvent.EventEmitted.class).isPresent()) {
      return "event";
    }
    if (call.request().event().kind() == CallKind.WORKFLOW
        || call.first(RunEvent.ChildPinned.class).isPresent()) {
      return "childRun";
    }
    if (call.request().event().kind() == CallKind.AGENT
        || name.startsWith("message.")
        || name.equals(InternalTools.SAY)) {
      return "message";
    }
    return name.equals(InternalTools.ADD) ? "memoryWrite" : "tool";
  }

  private static String decision(Call call) {
    boolean isUndecided =
        call.hasApproval("open")
            || (call.first(RunEvent.CallAnswered.class).isEmpty()
                && call.all(RunEvent.CallHeld.class)
                    .anyMatch(it -> HoldReason.of(it.event()) == HoldReason.Delay.CONFIRMATION));
    return switch (call.state()) {
      case AWAITING_DECISION, RESULT_HELD -> "waitingForApproval";
      case DENIED -> "denied";
      case REJECTED -> "rejected";
      case EXPIRED -> "expired";
      case WITHDRAWN, REQUESTED, HELD, SENT, RESENT, WITH_CLIENT, UNKNOWN, SUCCEEDED, FAILED ->
          isUndecided && call.state() == CallState.WITHDRAWN
              ? "withdrawn"
              : call.approval()
                  .map(RecordedApproval::decision)
                  .filter(Set.of("approved", "rejected", "expired")::contains)
                  .orElse("allowed");
    };
  }

  private static String outcome(Call call) {
    return switch (call.state()) {
      case REQUESTED, AWAITING_DECISION, HELD -> call.local().isPresent() ? "noResult" : "pending";
      case SENT, RESENT -> "inProgress";
      case WITH_CLIENT -> "noResult";
      case UNKNOWN -> "unknown";
      case RESULT_HELD, SUCCEEDED -> "succeeded";
      case FAILED -> "failed";
      case DENIED, REJECTED, EXPIRED, WITHDRAWN -> "notExecuted";
    };
  }
}
