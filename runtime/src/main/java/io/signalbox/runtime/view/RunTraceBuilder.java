package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the span tree of a run: the run, its tasks, their calls, and the tools that an agent's
 * call requested.
 */
final class RunTraceBuilder {
  /**
   * The maximum number of events in one trace. The batch that reaches the limit is still included
   * completely.
   */
  private static final int MAX_EVENTS = 100_000;

  private final Map<Long, RunSpan> executions = new HashMap<>();
  private final Map<String, RunSpan> calls = new HashMap<>();
  private final Map<String, RunSpan> approvals = new HashMap<>();
  private final Map<String, SessionId> messages = new HashMap<>();
  private final CallStateTracker callStates = CallStateTracker.from(1);
  private final RunId run;
  private final RunSpan root;
  private int eventCount;

  /** Creates a builder for a run that starts with this batch. The batch must still be applied. */
  RunTraceBuilder(RunId run, RunEventBatch first) {
    this.run = run;
    this.root = new RunSpan("1", "run", name(run.id(), first), "", first.at());
  }

  /** Applies the next event batch. */
  void apply(RunEventBatch batch) {
    for (RunEvent event : batch.facts()) {
      apply(event, batch.at());
      for (long id : callStates.add(event)) {
        if (executions.containsKey(id) && callStates.find(event).isPresent()) {
          executionSpan(id).attributes().put("callState", callStates.find(id).orElseThrow().text());
        }
      }
    }
    eventCount += batch.facts().size();
  }

  /** Returns whether the trace has reached its size limit. */
  boolean isFull() {
    return eventCount >= MAX_EVENTS;
  }

  /**
   * Returns the sessions that received a message, by call key. Their journals contain the model
   * calls.
   */
  Map<String, SessionId> messages() {
    return Map.copyOf(messages);
  }

  /** Adds the model calls that a session made for the message with this key. */
  void addModelSpans(String key, List<SessionEventBatch> batches) {
    ModelSpanBuilder models = new ModelSpanBuilder(key, callSpan(key));
    batches.forEach(models::apply);
  }

  /**
   * Returns the root span in the API's format.
   *
   * @param truncated whether later batches are omitted
   */
  JsonNode toJson(boolean truncated) {
    ObjectNode node = root.toJson();
    node.put("run", run.id());
    if (truncated) {
      node.put("truncated", true);
    }
    return node;
  }

  private void apply(RunEvent event, Instant at) {
    switch (event) {
      case RunEvent.RunSuspended _ -> root.status("suspended");
      case RunEvent.RunResumed _ -> root.status("running");
      case RunEvent.RunFrozen it -> {
        root.status("suspended");
        root.attributes().put("frozenBy", it.rule());
      }
      case RunEvent.RunThawed _ -> root.status("running");
      case RunEvent.CallLeased it ->
          executionSpan(it.id()).attributes().put("reportedBy", "client");
      case RunEvent.CallAnswered it ->
          executionSpan(it.id()).attributes().put("answer", it.answer());
      case RunEvent.CallHeld it -> executionSpan(it.id()).attributes().put("heldBy", it.rule());
      case RunEvent.RunRetried _ -> root.reopen();
      case RunEvent.RunCancelled _ -> root.end(at, "cancelled");
      case RunEvent.RunErased it -> root.attributes().put("erasedBy", it.by());
      case RunEvent.RunDeleted _ -> {} // Deleted runs have no trace.
      case RunEvent.RunCompleted _ -> root.end(at, "completed");
      case RunEvent.RunFaulted it -> root.fail(at, it.error());
      case RunEvent.TaskStarted it ->
          open(
              it.id(),
              executionSpan(it.parent()),
              new RunSpan(id(it.id()), "task", lastSegment(it.task()), it.task(), at));
      case RunEvent.TaskCompleted it -> executionSpan(it.id()).end(at, "completed");
      case RunEvent.TaskCancelled it -> executionSpan(it.id()).end(at, "cancelled");
      case RunEvent.TaskFaulted it -> executionSpan(it.id()).fail(at, it.error());
      case RunEvent.TaskExtended it ->
          executionSpan(it.id()).attributes().set("extensions", Json.tree(it.extensions()));
      case RunEvent.IterationStarted it ->
          executionSpan(it.id()).attributes().put("iterations", it.index() + 1);
      case RunEvent.RetryScheduled it -> executionSpan(it.id()).attempts(it.attempt() + 1);
      case RunEvent.WaitStarted it ->
          executionSpan(it.id()).attributes().put("waitsUntil", it.until().toString());
      case RunEvent.ListenStarted it -> executionSpan(it.id()).attributes().put("awaits", "event");
      case RunEvent.EventReceived it ->
          executionSpan(it.id()).attributes().put("event", it.event().id());
      case RunEvent.EventProcessed it ->
          executionSpan(it.id()).attributes().put("processed", it.index() + 1);
      case RunEvent.EventEmitted it ->
          executionSpan(it.id()).attributes().put("event", it.event().id());
      case RunEvent.ToolRequested it when it.local().isPresent() ->
          localSpan(it.id(), it.tool(), it.task(), it.rule(), it.local().get(), at).status("held");
      case RunEvent.ToolRefused it when it.local().isPresent() ->
          localSpan(it.id(), it.tool(), it.task(), it.rule(), it.local().get(), at)
              .end(at, "refused");
      case RunEvent.CallJudged it when it.local().isPresent() -> onLocalCallJudged(it, at);
      case RunEvent.CallSettled it when it.settledBy().equals(LocalCallFacts.SETTLED_BY) -> {}
      case RunEvent.ToolRequested it ->
          openToolSpan(it.id(), it.parent(), it.tool(), it.task(), it.callId(), it.rule(), at);
      case RunEvent.JobAsked it -> {
        if (!executions.containsKey(it.id())) {
          var parent = executionSpan(it.parent()).newestCall();
          open(it.id(), parent, new RunSpan(id(it.id()), "model", it.target(), it.task(), at));
        }
      }
      case RunEvent.ReplayStarted _, RunEvent.OfJobLease _, RunEvent.OfKey _ -> {}
      case RunEvent.OfRestore _ -> {}
      case RunEvent.CallReplayed it ->
          calls
              .getOrDefault(run.id() + "-" + it.id(), executionSpan(it.id()))
              .attributes()
              .put("replayed", true);
      case RunEvent.JobRecalled it
          when it.recordsDelivery() || it.recordedNotice().isPresent() -> {}
      case RunEvent.JobRecalled it ->
          increment(
              calls.getOrDefault(run.id() + "-" + it.id(), executionSpan(it.id())), "recalled");
      case RunEvent.CallJudged it when it.tool().equals(InternalTools.RECORD) ->
          executionSpan(it.id()).attributes().put("recordRefusedBy", it.rule());
      case RunEvent.CallJudged it -> executionSpan(it.id()).attributes().put("rule", it.rule());
      case RunEvent.ToolRefused it -> {
        openToolSpan(it.id(), it.parent(), it.tool(), it.task(), it.callId(), it.rule(), at);
        executionSpan(it.id()).end(at, "refused");
      }
      case RunEvent.CallDispatched it -> onCallDispatched(it, at);
      case RunEvent.CallUnknown it -> callSpan(it.key()).status("unknown");
      case RunEvent.CallProbed it -> increment(callSpan(it.key()), "probes");
      case RunEvent.CallSettled it when it.settledBy().equals(RunEvent.CallSettled.WITHDRAWAL) -> {
        Optional.ofNullable(approvals.get(it.key())).ifPresent(span -> span.end(at, "withdrawn"));

        executionSpan(it.id()).end(at, "cancelled");
      }
      case RunEvent.CallSettled it ->
          onCallSettled(calls.getOrDefault(it.key(), executionSpan(it.id())), it, at);
      case RunEvent.CallGuarded it ->
          callSpan(it.key()).attributes().set("guardrails", Json.tree(it.guarded().findings()));
      case RunEvent.CallResolved it -> callSpan(it.key()).attributes().put("resolvedBy", it.by());
      case RunEvent.ApprovalRequested it when it.keptVoters().isPresent() -> {}
      case RunEvent.ApprovalRequested it -> openApprovalSpan(it, at);
      case RunEvent.ApprovalDecided it when it.settled() ->
          approvalSpan(it.approvalId())
              .end(at, it.vote().decision().equals("approve") ? "approved" : "rejected");
      case RunEvent.ApprovalExpired it -> approvalSpan(it.approvalId()).end(at, "expired");
      case RunEvent.ApprovalClaimed it ->
          approvalSpan(it.approvalId()).attributes().put("claimedBy", it.by());
      case RunEvent.ApprovalDelegated it ->
          approvalSpan(it.approvalId()).attributes().put("delegatedTo", it.to());
      case RunEvent.GrantUsed it -> executionSpan(it.id()).attributes().put("grant", it.grant());
      case RunEvent.ApprovalEscalated it ->
          approvalSpan(it.approvalId()).attributes().put("escalated", it.step());
      case RunEvent.ItemStarted it ->
          open(
              it.id(),
              executionSpan(it.parent()),
              new RunSpan(id(it.id()), "item", "item " + it.index(), it.task(), at));
      case RunEvent.ItemCompleted it -> executionSpan(it.id()).end(at, "completed");
      case RunEvent.ItemFaulted it -> executionSpan(it.id()).fail(at, it.error());
      case RunEvent.CompensationStarted it ->
          open(
              it.id(),
              executionSpan(it.parent()),
              new RunSpan(id(it.id()), "compensation", "undo " + it.of(), it.task(), at));
      case RunEvent.CompensationCompleted it -> executionSpan(it.id()).end(at, "completed");
      case RunEvent.CompensationFaulted it -> executionSpan(it.id()).fail(at, it.error());
      case RunEvent.CompensationDeferred _,
          RunEvent.CompensationRegistered _,
          RunEvent.CompensationsReopened _ -> {} // A compensation gets its span when it starts.
      case RunEvent.RunCompensating _ -> root.attributes().put("compensated", true);
      case RunEvent.RunMigrated it -> root.attributes().put("migratedTo", it.workflow().version());
      case RunEvent.RunForked it -> root.attributes().put("forkedFrom", it.run());
      case RunEvent.ChildPinned it -> callSpan(it.key()).attributes().put("run", it.run());
      case RunEvent.RunLabelled _,
          RunEvent.RunStarted _,
          RunEvent.ChildReleased _,
          RunEvent.TaskSkipped _,
          RunEvent.ExtensionStarted _,
          RunEvent.TaskEntered _,
          RunEvent.TaskReturned _,
          RunEvent.TaskRetried _,
          RunEvent.ErrorCaught _,
          RunEvent.ApprovalReleased _,
          RunEvent.ApprovalDecided _ -> {}
    }
  }

  /** A call that was allowed or a result that was reported has no duration that the run knows. */
  private void onLocalCallJudged(RunEvent.CallJudged it, Instant at) {
    RunSpan span =
        localSpan(it.id(), it.tool(), it.task(), it.rule(), it.local().orElseThrow(), at);
    if (!it.notes().isEmpty()) {
      span.attributes().set("notes", Json.tree(it.notes()));
    }
    if (!it.verdict().equals("held")) {
      span.end(at, it.verdict());
    }
  }

  /** The span is beside that of its model call, because a held call outlives the model's answer. */
  private RunSpan localSpan(
      long id, String tool, String task, String rule, LocalCallFacts facts, Instant at) {
    if (!executions.containsKey(id)) {
      RunSpan modelCall = executionSpan(facts.modelCall());
      var parent = modelCall.isCall() ? root.newestJob() : modelCall;
      open(id, parent, new RunSpan(id(id), "tool", tool, task, at));
    }
    RunSpan span = executionSpan(id);
    span.attributes().put("local", true).put("reportedBy", "client");
    span.attributes().put("callId", facts.callId()).put("rule", rule);
    facts.isError().ifPresent(it -> span.attributes().put("isError", it));
    return span;
  }

  private void openToolSpan(
      long id, long parent, String tool, String task, String callId, String rule, Instant at) {
    RunSpan span = new RunSpan(id(id), "tool", tool, task, at);
    span.attributes().put("callId", callId).put("rule", rule);
    boolean isInCall = executionSpan(parent).isCall();
    open(id, isInCall ? executionSpan(parent) : executionSpan(parent).newestCall(), span);
  }

  private void onCallDispatched(RunEvent.CallDispatched it, Instant at) {
    RunSpan span = calls.computeIfAbsent(it.key(), key -> createCallSpan(it, at));
    if (it.kind() == CallKind.AGENT) {
      messages.put(it.key(), session(it));
    }
    span.attempts(it.attempt());
    span.status("running");
  }

  /** A call that names no session gets a new one. */
  private SessionId session(RunEvent.CallDispatched it) {
    String sessionName = it.arguments().path("session").asText("");
    return new SessionId(
        run.tenant(), it.target(), sessionName.isEmpty() ? run.id() + "-" + it.id() : sessionName);
  }

  /** An agent's tool call already has a span. A task's call gets one under the task. */
  private RunSpan createCallSpan(RunEvent.CallDispatched it, Instant at) {
    RunSpan execution = executionSpan(it.id());
    RunSpan span =
        execution.isCall()
            ? execution
            : execution.addChild(
                new RunSpan(it.key(), it.kind().text(), it.target(), it.task(), at));
    span.attributes().put("key", it.key());
    return span;
  }

  private static void increment(RunSpan span, String attribute) {
    span.attributes().put(attribute, span.attributes().path(attribute).asInt(0) + 1);
  }

  private static void onCallSettled(RunSpan span, RunEvent.CallSettled it, Instant at) {
    span.attributes().put("settledBy", it.settledBy());
    switch (it.outcome()) {
      case Outcome.Succeeded ok -> {
        span.addUsage(ok.usage());
        span.end(at, "completed");
      }
      case Outcome.Failed failed -> {
        span.attributes()
            .put("error", failed.kind() + " " + failed.status() + ": " + failed.detail());
        span.end(at, "faulted");
      }
      case Outcome.Unknown _ -> span.status("unknown");
      case Outcome.Absent _ -> span.end(at, "absent");
    }
  }

  private void openApprovalSpan(RunEvent.ApprovalRequested it, Instant at) {
    RunSpan span = new RunSpan(it.approvalId(), "approval", it.title(), it.task(), at);
    span.status("open");
    approvals.put(it.approvalId(), executionSpan(it.id()).addChild(span));
  }

  private void open(long id, RunSpan parent, RunSpan span) {
    executions.put(id, parent.addChild(span));
  }

  private RunSpan executionSpan(long execution) {
    return executions.getOrDefault(execution, root);
  }

  private RunSpan callSpan(String key) {
    return calls.getOrDefault(key, root);
  }

  private RunSpan approvalSpan(String approvalId) {
    return approvals.getOrDefault(approvalId, root);
  }

  private static String id(long execution) {
    return Long.toString(execution);
  }

  private static String lastSegment(String pointer) {
    return pointer.substring(pointer.lastIndexOf('/') + 1);
  }

  private static String name(String runId, RunEventBatch first) {
    return first.facts().stream()
        .filter(RunEvent.RunStarted.class::isInstance)
        .map(RunEvent.RunStarted.class::cast)
        .map(it -> it.workflow().namespace() + "/" + it.workflow().name())
        .findFirst()
        .orElse(runId);
  }

  /**
   * Adds the model calls that an agent made for one message as spans under the call that sent the
   * message.
   */
  private static final class ModelSpanBuilder {
    private final Map<Integer, RunSpan> calls = new HashMap<>();
    private final String key;
    private final RunSpan agent;

    ModelSpanBuilder(String key, RunSpan agent) {
      this.key = key;
      this.agent = agent;
    }

    void apply(SessionEventBatch batch) {
      for (SessionEvent event : batch.facts()) {
        if (event.key().equals(key)) {
          apply(event, batch.at());
        }
      }
    }

    private void apply(SessionEvent event, Instant at) {
      switch (event) {
        case SessionEvent.ModelAsked it -> {
          ObjectNode attributes = spanFor(it.call(), at).attributes();
          it.purpose().ifPresent(purpose -> attributes.put("purpose", purpose));
          if (it.again()) {
            attributes.put("repeated", attributes.path("repeated").asInt() + 1);
          }
        }
        case SessionEvent.Undelivered it -> agent.attributes().put("undelivered", it.why());
        case SessionEvent.Steered it -> agent.attributes().put("steeredBy", it.by());
        case SessionEvent.Concluded _, SessionEvent.Continued _ -> {}
        case SessionEvent.ModelReplied it -> onReply(spanFor(it.call(), at), it.answer(), at);
        case SessionEvent.MessageReceived it -> agent.attributes().put("model", it.agent().model());
        case SessionEvent.ToolSettled _, SessionEvent.Replied _ -> {}
        case SessionEvent.Abandoned _, SessionEvent.SessionErased _ -> {}
        case SessionEvent.WaitStarted _,
            SessionEvent.WaitSettled _,
            SessionEvent.WaitEnded _,
            SessionEvent.Interrupted _ -> {}
      }
    }

    private RunSpan spanFor(int number, Instant at) {
      return calls.computeIfAbsent(
          number,
          _ -> {
            String name = agent.attributes().path("model").asText("model");
            return agent.addChild(new RunSpan(key + "/" + number, "model", name, "", at));
          });
    }

    private static void onReply(RunSpan span, ModelAnswer answer, Instant at) {
      switch (answer) {
        case ModelAnswer.Text text -> end(span, text.metadata(), text.usage(), at);
        case ModelAnswer.ToolCalls toolCalls -> {
          span.attributes().put("toolCalls", toolCalls.calls().size());
          end(span, toolCalls.metadata(), toolCalls.usage(), at);
        }
        case ModelAnswer.Failed failed -> {
          span.attributes().put("error", failed.status() + ": " + failed.detail());
          span.addUsage(failed.usage());
          span.end(at, "faulted");
        }
      }
    }

    private static void end(RunSpan span, JsonNode metadata, Usage usage, Instant at) {
      span.attributes().set("metadata", metadata);
      span.addUsage(usage);
      span.end(at, "completed");
    }
  }

  /**
   * A mutable span of a run's trace under construction. It is used only within one {@link
   * RunTraceBuilder}.
   */
  private static final class RunSpan {
    private final String id;
    private final String kind;
    private final String name;
    private final String task;
    private final Instant start;
    private final ObjectNode attributes = Json.object();
    private final List<RunSpan> children = new ArrayList<>();
    private String status = "running";
    private Optional<Instant> end = Optional.empty();
    private Usage usage = Usage.NONE;
    private int attempts;

    RunSpan(String id, String kind, String name, String task, Instant start) {
      this.id = id;
      this.kind = kind;
      this.name = name;
      this.task = task;
      this.start = start;
    }

    RunSpan addChild(RunSpan span) {
      children.add(span);
      return span;
    }

    ObjectNode attributes() {
      return attributes;
    }

    void status(String newStatus) {
      status = newStatus;
    }

    void attempts(int count) {
      attempts = Math.max(attempts, count);
    }

    void addUsage(Usage added) {
      usage = usage.plus(added);
    }

    /** Ends the span and all its descendants, unless it has already ended. */
    void end(Instant at, String outcome) {
      if (end.isEmpty()) {
        end = Optional.of(at);
        status = outcome;
        children.forEach(child -> child.end(at, "abandoned"));
      }
    }

    void fail(Instant at, WorkflowError error) {
      attributes.set("error", Json.tree(error));
      end(at, "faulted");
    }

    /** Reopens the span because a faulted run continues. */
    void reopen() {
      end = Optional.empty();
      status = "running";
    }

    /** Returns the latest agent or job call among the children, under which tool calls belong. */
    RunSpan newestCall() {
      return children.reversed().stream()
          .filter(child -> child.kind.equals("agent") || child.kind.equals("job"))
          .findFirst()
          .orElse(this);
    }

    /** Returns the span under which a job's calls belong, given the span of its run. */
    RunSpan newestJob() {
      return children.isEmpty() ? this : children.getLast().newestCall();
    }

    boolean isCall() {
      return kind.equals("tool") || kind.equals("model");
    }

    /**
     * Returns the total usage. The final usage of an agent call already includes its model calls.
     */
    private Usage totalUsage() {
      boolean included = !usage.equals(Usage.NONE);
      var counted = children.stream().filter(child -> !(included && child.kind.equals("model")));
      return counted.map(RunSpan::totalUsage).reduce(usage, Usage::plus);
    }

    ObjectNode toJson() {
      ObjectNode node = Json.object();
      node.put("id", id).put("kind", kind).put("name", name).put("task", task);
      node.put("status", status).put("start", start.toString());
      if (end.isPresent()) {
        node.put("end", end.get().toString());
        node.put("duration", Duration.between(start, end.get()).toString());
      }
      if (attempts > 0) {
        node.put("attempts", attempts);
      }
      Usage total = totalUsage();
      if (!total.equals(Usage.NONE)) {
        node.set("usage", Json.tree(total));
      }
      if (!attributes.isEmpty()) {
        node.set("attributes", attributes);
      }
      ArrayNode childNodes = node.putArray("children");
      children.stream()
          .sorted(Comparator.comparing(child -> child.start))
          .forEach(child -> childNodes.add(child.toJson()));
      return node;
    }
  }
}
