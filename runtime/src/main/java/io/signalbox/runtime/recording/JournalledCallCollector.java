package io.signalbox.runtime.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RecordedApproval;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.ReplayNote;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.run.interpreter.hold.ApprovalHandler;
import io.signalbox.runtime.run.state.CallEventApplier;
import io.signalbox.runtime.run.state.CallSideEffects;
import io.signalbox.runtime.run.state.PlanningCalls;
import io.signalbox.runtime.run.state.RunState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the calls of one run from its events. It has no side effects. */
final class JournalledCallCollector {
  private final RunId run;
  private final Map<Long, JournalledCall> calls = new LinkedHashMap<>();
  private final Map<Long, Long> parents = new HashMap<>();
  private final Map<Long, List<ApprovalView.Vote>> votes = new HashMap<>();
  private final Map<String, ToolDefinition> tools = new LinkedHashMap<>();
  private final Map<Long, JournalledCall> localHolds = new HashMap<>();
  private Optional<RunEvent.RunStarted> start = Optional.empty();
  private Optional<JsonNode> output = Optional.empty();
  private Optional<WorkflowError> error = Optional.empty();
  private boolean isErased;
  private RunId owner;
  private Instant at = Instant.EPOCH;

  JournalledCallCollector(RunId run) {
    this.run = run;
    this.owner = run;
  }

  RunId run() {
    return run;
  }

  Optional<RunEvent.RunStarted> start() {
    return start;
  }

  Optional<JsonNode> output() {
    return output;
  }

  Optional<WorkflowError> error() {
    return error;
  }

  boolean isErased() {
    return isErased || start.filter(it -> ContentRestorer.isErased(it.input())).isPresent();
  }

  Collection<ToolDefinition> tools() {
    return tools.values();
  }

  Optional<JournalledCall> find(long id) {
    return Optional.ofNullable(calls.get(id));
  }

  /** Returns the calls of this task execution and of all below it. */
  List<JournalledCall> callsBelow(long root) {
    return calls.values().stream().filter(it -> isBelow(it.id, root)).toList();
  }

  private boolean isBelow(long id, long root) {
    long current = id;
    while (root != RunState.ROOT && current > root) {
      current = parents.getOrDefault(current, 0L);
    }
    return root == RunState.ROOT || current == root;
  }

  void add(RunEventBatch batch) {
    owner = batch.copiedFrom().map(it -> new RunId(run.tenant(), it)).orElse(run);
    at = batch.at();
    batch.facts().forEach(this::add);
  }

  private void add(RunEvent event) {
    switch (event) {
      case RunEvent.RunStarted it -> start = Optional.of(it);
      case RunEvent.RunCompleted it -> {
        output = Optional.of(it.output());
        error = Optional.empty();
      }
      case RunEvent.RunFaulted it -> error = Optional.of(it.error());
      case RunEvent.RunErased _ -> isErased = true;
      case RunEvent.ToolRequested it when it.local().isPresent() ->
          localHolds.put(it.id(), localCall(it.local().get()));
      case RunEvent.ToolRefused it when it.local().isPresent() -> onLocalRefusal(it);
      case RunEvent.ToolRequested it
          when PlanningCalls.isPlanning(it.session(), it.tool(), it.callId()) -> {
        begin(it.id(), CallKind.JOB, it.tool(), it.arguments());
      }
      case RunEvent.ToolRequested it ->
          request(it.id(), it.parent(), it.session(), it.callId(), it.tool(), it.arguments());
      case RunEvent.ToolRefused it -> {
        JournalledCall call =
            request(it.id(), it.parent(), it.session(), it.callId(), it.tool(), it.arguments());
        call.refusedBy = Optional.of(it.rule());
        call.end(CallEventApplier.refusal(it.why(), it.task(), it.rule()), at);
      }
      case RunEvent.CallJudged it
          when it.local().isEmpty()
              && it.verdict().equals("refused")
              && it.arguments().isPresent() ->
          begin(it.id(), CallKind.TOOL, it.tool(), it.arguments().get()).refusedBy =
              Optional.of(it.rule());
      case RunEvent.JobAsked it -> onJobRequest(it);
      case RunEvent.CallDispatched it -> onDispatched(it);
      case RunEvent.ChildPinned it ->
          find(it.id())
              .ifPresent(call -> call.child = Optional.of(new RunId(run.tenant(), it.run())));
      case RunEvent.EventEmitted it ->
          begin(
              it.id(),
              CallKind.TOOL,
              "emit:" + it.event().type(),
              Json.object().set("data", it.event().toJson().get("data")));
      case RunEvent.CallReplayed it -> find(it.id()).ifPresent(call -> onReplayed(call, it.note()));
      case RunEvent.CallSettled it ->
          find(it.id()).ifPresent(call -> end(call, it.outcome(), it.settledBy().equals("person")));
      case RunEvent.TaskFaulted it ->
          find(it.id()).ifPresent(call -> end(call, failure(it.error()), true));
      case RunEvent.ApprovalRequested it -> onApprovalRequested(it);
      case RunEvent.ApprovalDecided it -> {
        votes.computeIfAbsent(it.id(), _ -> new ArrayList<>()).add(it.vote());
        String decision = it.vote().decision().equals("approve") ? "approved" : "rejected";
        onDecided(it.id(), it.settled() ? decision : "open", it.arguments());
      }
      case RunEvent.ApprovalExpired it -> onDecided(it.id(), "expired", Optional.empty());
      case RunEvent.GrantUsed it -> onGrant(it);
      case RunEvent.CallHeld it when it.approvals().isPresent() -> onConfirmationRequested(it);
      default -> {} // Other events say nothing about calls.
    }
  }

  /** Returns the call with this id. Only its first event says what was asked for. */
  private JournalledCall begin(long id, CallKind kind, String target, JsonNode arguments) {
    JournalledCall call = calls.computeIfAbsent(id, _ -> new JournalledCall(owner, id, at));
    if (call.target.isEmpty()) {
      call.kind = kind;
      call.target = target;
      call.arguments = arguments;
    }
    return call;
  }

  private JournalledCall request(
      long id, long parent, SessionId session, String callId, String tool, JsonNode arguments) {
    parents.put(id, parent);
    JournalledCall call = begin(id, CallKind.TOOL, tool, arguments);
    call.agent = Optional.of(session.agent()).filter(it -> !it.isEmpty());
    call.askedAs = find(parent).map(it -> it.key + " " + callId);
    call.isEffect = !InternalTools.isMessage(tool) && !tool.startsWith(InternalTools.CREW);
    return call;
  }

  private void onJobRequest(RunEvent.JobAsked event) {
    JournalledCall call =
        calls.computeIfAbsent(event.id(), id -> new JournalledCall(owner, id, at));
    call.isOfJob = true;
    call.isEffect = true;
    call.slot = event.facts().flatMap(it -> it.slots().stream().findFirst());
  }

  private void onDispatched(RunEvent.CallDispatched event) {
    event
        .tool()
        .filter(it -> !it.kind().equals(ClientTool.ANSWER_KIND))
        .ifPresent(it -> tools.put(it.name(), it));
    JournalledCall known = calls.get(event.id());
    if (event.kind() == CallKind.WORKFLOW
        && known != null
        && known.isOfJob
        && known.target.isEmpty()) {
      JsonNode input = event.arguments().path("input");
      begin(
          event.id(),
          CallKind.TOOL,
          "agent." + input.path("agent").asText(),
          Json.object().set("message", input.get("message")));
    } else if (event.kind() == CallKind.AGENT && known != null && known.kind == CallKind.TOOL) {
      // A message between agents is a tool call of its sender and a message to its receiver.
      JournalledCall message = new JournalledCall(owner, event.id(), at);
      message.kind = CallKind.AGENT;
      message.target = event.target();
      message.arguments = event.arguments();
      message.key = event.key();
      calls.put(-event.id(), message);
    }
    JournalledCall call = begin(event.id(), event.kind(), event.target(), event.arguments());
    call.key = event.key();
    if (event.kind() == CallKind.HTTP) {
      call.isEffect =
          !Set.of("GET", "HEAD", "OPTIONS").contains(CallSideEffects.httpMethod(event.arguments()));
    }
    event.risk().ifPresent(it -> call.isEffect = it != ToolRisk.READ);
  }

  private static void onReplayed(JournalledCall call, ReplayNote note) {
    call.match = Optional.of(note.match());
    call.approval = note.approval();
    call.refusedBy = note.refusedBy();
  }

  /** The gateway's own refusal of a call that needed no approval names the denying rule. */
  private void end(JournalledCall call, Outcome outcome, boolean mayBeRefusal) {
    if (mayBeRefusal
        && call.outcome.isEmpty()
        && call.approval.isEmpty()
        && outcome instanceof Outcome.Failed failed) {
      call.refusedBy = call.refusedBy.or(() -> failed.error().flatMap(WorkflowError::rule));
    }
    call.end(outcome, at);
  }

  private static Outcome failure(WorkflowError error) {
    return new Outcome.Failed(
        "runtime",
        error.status(),
        error.detail().orElse(error.title()),
        Optional.empty(),
        Optional.of(error));
  }

  private JournalledCall localCall(LocalCallFacts facts) {
    JournalledCall fresh = new JournalledCall(owner, facts.modelCall(), at);
    return find(facts.modelCall())
        .map(it -> it.localCalls.computeIfAbsent(facts.callId(), _ -> fresh))
        .orElse(fresh);
  }

  private void onLocalRefusal(RunEvent.ToolRefused event) {
    JournalledCall call = localCall(event.local().orElseThrow());
    if (event.rule().equals(ReplayMode.LOCAL_APPROVAL_RULE)) {
      call.requireApproval("open", List.of(event.rule()));
    }
    end(call, CallEventApplier.refusal(event.why(), event.task(), event.rule()), true);
  }

  private void onApprovalRequested(RunEvent.ApprovalRequested event) {
    ObjectNode question = Json.object().put("title", event.title()).set("details", event.details());
    JournalledCall call =
        localHolds.containsKey(event.id())
            ? localHolds.get(event.id())
            : begin(
                event.id(),
                event.tool().isPresent() ? CallKind.TOOL : CallKind.APPROVAL,
                event.tool().orElse("approval"),
                event.arguments().orElse(question));
    event.risk().ifPresent(it -> call.isEffect = !it.equals(ToolRisk.READ.text()));
    call.requireApproval(
        "open",
        event.details().has(HeldResults.FIELD) && event.terms().isEmpty()
            ? List.of(RecordedApproval.GUARDRAIL)
            : event.terms().map(ApprovalTerms::rules).orElse(List.of("tool-approvers")));
  }

  /** A declined call never requests its approvals, but a replay finds that it needs them. */
  private void onConfirmationRequested(RunEvent.CallHeld event) {
    event.tool().ifPresent(it -> tools.put(it.name(), it));
    List<String> rules = event.approvalRules();
    find(event.id())
        .filter(_ -> !rules.isEmpty())
        .ifPresent(it -> it.requireApproval("open", rules));
  }

  /** A workflow's own call has no arguments in the journal until it is dispatched. */
  private void onGrant(RunEvent.GrantUsed event) {
    JournalledCall call =
        calls.computeIfAbsent(event.id(), id -> new JournalledCall(owner, id, at));
    if (call.kind == CallKind.TOOL) {
      call.requireApproval("granted", List.of(event.rule()));
    }
  }

  private void onDecided(long id, String decision, Optional<JsonNode> edited) {
    JournalledCall call = localHolds.getOrDefault(id, calls.get(id));
    if (call == null) {
      return;
    }
    call.decide(decision, edited);
    if (call.kind == CallKind.APPROVAL && !decision.equals("open")) {
      JsonNode result = ApprovalHandler.taskOutput(votes.getOrDefault(id, List.of()), at);
      call.end(new Outcome.Succeeded(result, Usage.NONE), at);
    }
  }
}
