package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalCallFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Folds a run's events into its calls, each with its {@link CallState}. Every reader of a run's
 * calls renders this, so that they agree. It depends only on the events, and is not thread-safe.
 */
public final class CallTimeline {
  private final Map<Long, Call> calls = new TreeMap<>();
  private final CallStateTracker states = CallStateTracker.from(1);

  /** An event with its history number and time. */
  public record Recorded<T>(T event, long seq, Instant at) {}

  /**
   * What a call first asked for. An emitted event is a tool call whose target is the event's type,
   * and an approval task is a call of the kind {@code APPROVAL}.
   */
  public record Request(CallKind kind, String target, JsonNode arguments) {}

  /** Adds the run's next batch. */
  public void add(RunEventBatch batch) {
    eventsOf(batch).forEach(this::add);
  }

  /** Returns the events of a batch with their history numbers. */
  public static List<Recorded<RunEvent>> eventsOf(RunEventBatch batch) {
    List<Recorded<RunEvent>> events = new ArrayList<>();
    long seq = batch.firstSeq();
    for (RunEvent event : batch.facts()) {
      events.add(new Recorded<>(event, seq, batch.at()));
      seq += event.sequenceCount();
    }
    return events;
  }

  /** Adds the run's next event. */
  public void add(Recorded<RunEvent> recorded) {
    for (long id : states.add(recorded.event())) {
      calls.computeIfAbsent(id, Call::new).add(recorded, states.find(id).orElseThrow());
    }
  }

  /** Returns the calls in the order of their task executions. */
  public List<Call> calls() {
    return calls.values().stream().filter(it -> it.request.isPresent()).toList();
  }

  /** Returns the call of this task execution. */
  public Optional<Call> find(long id) {
    return Optional.ofNullable(calls.get(id)).filter(it -> it.request.isPresent());
  }

  /** Returns the task execution whose call the event concerns, if that execution has a call. */
  public static Optional<Long> callId(RunEvent event) {
    return Optional.ofNullable(
        switch (event) {
          case RunEvent.ToolRequested it -> it.id();
          case RunEvent.ToolRefused it -> it.id();
          case RunEvent.CallJudged it -> it.id();
          case RunEvent.JobAsked it -> it.id();
          case RunEvent.GrantUsed it -> it.id();
          case RunEvent.ApprovalRequested it -> it.id();
          case RunEvent.ApprovalDecided it -> it.id();
          case RunEvent.ApprovalExpired it -> it.id();
          case RunEvent.CallHeld it -> it.id();
          case RunEvent.CallLeased it -> it.id();
          case RunEvent.CallAnswered it -> it.id();
          case RunEvent.CallDispatched it -> it.id();
          case RunEvent.ChildPinned it -> it.id();
          case RunEvent.EventEmitted it -> it.id();
          case RunEvent.CallGuarded it -> it.id();
          case RunEvent.CallUnknown it -> it.id();
          case RunEvent.CallProbed it -> it.id();
          case RunEvent.CallResolved it -> it.id();
          case RunEvent.CallReplayed it -> it.id();
          // A result that a retry uses again is no second call.
          case RunEvent.CallSettled it when !it.settledBy().equals(CallSummary.SETTLED_BY) ->
              it.id();
          case RunEvent.TaskCompleted it -> it.id();
          case RunEvent.TaskFaulted it -> it.id();
          case RunEvent.TaskCancelled it -> it.id();
          default -> null;
        });
  }

  /** Returns the request that the event names, if it names one. */
  public static Optional<Request> request(RunEvent event) {
    return Optional.ofNullable(
        switch (event) {
          case RunEvent.ToolRequested it -> new Request(CallKind.TOOL, it.tool(), it.arguments());
          case RunEvent.ToolRefused it -> new Request(CallKind.TOOL, it.tool(), it.arguments());
          case RunEvent.CallJudged it
              when it.arguments().isPresent()
                  || (it.local().isPresent() && !it.verdict().equals(LocalCallFacts.REPORTED)) ->
              new Request(CallKind.TOOL, it.tool(), it.arguments().orElseGet(Json::object));
          case RunEvent.CallHeld it -> new Request(it.kind(), it.target(), it.arguments());
          case RunEvent.CallDispatched it -> new Request(it.kind(), it.target(), it.arguments());
          case RunEvent.ApprovalRequested it when it.tool().isPresent() -> {
            JsonNode arguments = it.arguments().orElseGet(Json::object);
            yield TaskCall.find(it.tool(), it.details())
                .map(call -> new Request(call.kind(), call.target(), arguments))
                .orElseGet(() -> new Request(CallKind.TOOL, it.tool().get(), arguments));
          }
          case RunEvent.ApprovalRequested it -> {
            ObjectNode shown = Json.object().put("title", it.title()).set("details", it.details());
            it.arguments().ifPresent(data -> shown.set("data", data));
            yield new Request(CallKind.APPROVAL, "approval", shown);
          }
          case RunEvent.EventEmitted it ->
              new Request(CallKind.TOOL, it.event().type(), it.event().toJson().path("data"));
          default -> null;
        });
  }

  /** One call, with its state and the events that led to it. */
  public static final class Call {
    private final long id;
    private final List<Recorded<RunEvent>> events = new ArrayList<>();
    private CallState state = CallState.REQUESTED;
    private Optional<Recorded<Request>> request = Optional.empty();
    private Optional<RecordedApproval> approval = Optional.empty();

    private Call(long id) {
      this.id = id;
    }

    private void add(Recorded<RunEvent> it, CallState next) {
      events.add(it);
      state = next;
      approval = approvalAfter(it.event());
      // The question of a repair precedes the call that it permits.
      CallTimeline.request(it.event())
          .filter(
              r ->
                  request.isEmpty()
                      || (request.get().event().kind() == CallKind.APPROVAL
                          && r.kind() != CallKind.APPROVAL))
          .ifPresent(r -> request = Optional.of(new Recorded<>(r, it.seq(), it.at())));
    }

    private Optional<RecordedApproval> approvalAfter(RunEvent event) {
      return switch (event) {
        case RunEvent.ApprovalRequested it
            when CallWait.recordsGuardrailHold(it.details())
                && HoldReason.of(it) == HoldReason.Review.GUARDRAIL ->
            approval("open", List.of(RecordedApproval.GUARDRAIL), Optional.empty());
        case RunEvent.ApprovalRequested it -> {
          var rules = it.terms().map(ApprovalTerms::rules).orElse(List.of("tool-approvers"));
          yield approval("open", rules, Optional.empty());
        }
        // A declined call never requests its approvals, but a replay finds that it needs them.
        case RunEvent.CallHeld it when !it.approvalRules().isEmpty() ->
            approval("open", it.approvalRules(), Optional.empty());
        case RunEvent.ToolRefused it when it.rule().equals(ReplayMode.LOCAL_APPROVAL_RULE) ->
            approval("open", List.of(it.rule()), Optional.empty());
        case RunEvent.GrantUsed it -> approval("granted", List.of(it.rule()), Optional.empty());
        case RunEvent.ApprovalDecided it -> {
          String decision = it.vote().decision().equals("approve") ? "approved" : "rejected";
          yield approval(it.settled() ? decision : "open", List.of(), it.arguments());
        }
        case RunEvent.ApprovalExpired _ -> approval("expired", List.of(), Optional.empty());
        case RunEvent.CallReplayed it -> it.note().approval();
        default -> approval;
      };
    }

    private Optional<RecordedApproval> approval(
        String decision, List<String> rules, Optional<JsonNode> edited) {
      var earlierRules = approval.stream().flatMap(it -> it.rules().stream());
      var allRules = Stream.concat(earlierRules, rules.stream()).distinct().toList();
      var lastEdit = edited.or(() -> approval.flatMap(RecordedApproval::edited));
      return Optional.of(new RecordedApproval(decision, allRules, lastEdit));
    }

    /** Returns the latest decision on the call's approvals, with the rules of all of them. */
    public Optional<RecordedApproval> approval() {
      return approval;
    }

    /** Returns whether the latest decision on its approvals is this one. */
    public boolean hasApproval(String decision) {
      return approval.filter(it -> it.decision().equals(decision)).isPresent();
    }

    /** Returns the session whose agent asked for the call, if one did. */
    public Optional<SessionId> session() {
      return first(RunEvent.ToolRequested.class)
          .map(RunEvent.ToolRequested::session)
          .or(() -> first(RunEvent.ToolRefused.class).map(RunEvent.ToolRefused::session))
          .filter(it -> !it.agent().isEmpty());
    }

    /** Returns the rule with which the gateway refused the call or its result. */
    public Optional<String> refusingRule() {
      Optional<String> refused = first(RunEvent.ToolRefused.class).map(RunEvent.ToolRefused::rule);
      if (refused.isPresent()) {
        return refused;
      }
      return outcome().orElse(null) instanceof Outcome.Failed it
          ? it.error().flatMap(WorkflowError::rule)
          : first(RunEvent.TaskFaulted.class).flatMap(fault -> fault.error().rule());
    }

    /** Returns the id of the call's task execution. */
    public long id() {
      return id;
    }

    public CallState state() {
      return state;
    }

    /** Returns the request, with the position of the event that first named it. */
    public Recorded<Request> request() {
      return request.orElseThrow();
    }

    /** Returns the call's events of this type, oldest first. */
    public <T extends RunEvent> Stream<Recorded<T>> all(Class<T> type) {
      return events.stream()
          .filter(it -> type.isInstance(it.event()))
          .map(it -> new Recorded<>(type.cast(it.event()), it.seq(), it.at()));
    }

    public <T extends RunEvent> Optional<T> first(Class<T> type) {
      return all(type).findFirst().map(Recorded::event);
    }

    public <T extends RunEvent> Optional<Recorded<T>> last(Class<T> type) {
      return all(type).reduce((_, later) -> later);
    }

    /** Returns whether the call is in doubt only because its task ended before the answer came. */
    public boolean isAbandonedInFlight() {
      long sent = last(RunEvent.CallDispatched.class).map(Recorded::seq).orElse(0L);
      return state == CallState.UNKNOWN
          && outcome().isEmpty()
          && all(RunEvent.CallUnknown.class)
              .filter(it -> it.seq() > sent)
              .map(it -> it.event().code())
              .toList()
              .equals(List.of(ErrorCode.CALL_ABANDONED.asField()));
    }

    /** Returns the latest outcome that was recorded. */
    public Optional<Outcome> outcome() {
      return last(RunEvent.CallSettled.class).map(it -> it.event().outcome());
    }

    /** Returns the facts of a call that the client of a model call executes itself. */
    public Optional<LocalCallFacts> local() {
      return switch (events.getFirst().event()) {
        case RunEvent.ToolRequested it -> it.local();
        case RunEvent.ToolRefused it -> it.local();
        case RunEvent.CallJudged it -> it.local();
        default -> Optional.empty();
      };
    }
  }
}
