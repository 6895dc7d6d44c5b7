package io.signalbox.engine.run.dryrun;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimap;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.history.HistoryEventMapper;
import io.signalbox.engine.run.interpreter.RunInterpreter;
import io.signalbox.engine.run.interpreter.authorization.HeldArgumentCheck;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.catalog.TaskStub;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRun;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult.ExternalRequest;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.view.Views.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Executes one run in memory with the real interpreter and the tenant's rules. Stubs answer its
 * external calls, and the clock skips ahead to timers. The run stops where a stub is missing, so no
 * result is invented.
 */
public final class DryRunExecutor {
  private static final int MAX_EVENTS = 5_000;
  private static final long MAX_BYTES = 8 << 20;
  private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(5);

  /** No real run has this tag, so its secret markers are never replaced by values. */
  private static final String SECRET_TAG = "0000000000000000";

  private final long deadlineNanos;
  private final RunInterpreter interpreter;
  private final WorkflowDefinition definition;
  private final TenantRules rules;
  private final RunId run;
  private final StubResponder stubs;
  private final ActionLedger actions;
  private final Deque<RunInput> pending = new ArrayDeque<>();
  private final CallStateTracker calls = CallStateTracker.from(1);
  private final List<HistoryEvent> history = new ArrayList<>();
  private RunState state = RunState.UNSTARTED;
  private Instant now;
  private long bytes;

  private DryRunExecutor(
      RunInterpreter interpreter,
      DryRun request,
      WorkflowDefinition definition,
      TenantRules rules,
      Duration timeout) {
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    this.interpreter = interpreter;
    this.definition = definition;
    this.rules = rules.withoutAccounts();
    this.run = new RunId(request.by().tenant(), "trial");
    this.actions = new ActionLedger(run.id(), ActionLedger.Facts.NONE);
    this.stubs = new StubResponder(run, rules, request.standIns());
    this.now = request.now();
  }

  /**
   * Returns an executor for the given run limits. It runs on the caller's thread for a few seconds
   * at most, and assumes that every secret exists.
   */
  public static DryRunner withBounds(RunBounds bounds) {
    return withBounds(bounds, SERVER_TIMEOUT);
  }

  /** Returns an executor that stops each run after this much real time. */
  public static DryRunner withBounds(RunBounds bounds, Duration timeout) {
    RunInterpreter interpreter = new RunInterpreter(bounds, _ -> true);
    return (request, definition, rules) ->
        new DryRunExecutor(interpreter, request, definition, rules, timeout).execute(request);
  }

  private DryRunResult execute(DryRun request) {
    var workflow = definition.ref();
    String digest = definition.digest();
    String starter = request.by().id();
    var caller = Optional.of(request.by().caller());
    var start =
        new StartRun(
            workflow, digest, request.input(), Map.of(), starter, false, Optional.empty(), caller);
    pending.add(new RunInput.Start(start, SECRET_TAG));
    while (!pending.isEmpty() && !exceedsAnyLimit()) {
      YieldPoint.pass();
      decide(pending.remove());
      if (pending.isEmpty() && !stubs.waitsForMissingStub(state)) {
        DueTimes.nextDueTime(state).ifPresent(this::advanceClock);
      }
    }
    RunView view = RunViews.view(run, state);
    return new DryRunResult(
        view.status(),
        view.output(),
        view.error(),
        List.copyOf(stubs.firstRequests.values()),
        stubs.requests,
        stubs.warnings(),
        history,
        !pending.isEmpty() || exceedsSizeLimit());
  }

  private void advanceClock(Instant to) {
    now = to.isAfter(now) ? to : now;
    pending.add(new RunInput.Tick());
  }

  private void decide(RunInput input) {
    var decision =
        interpreter.decide(
            run, definition, rules, state, input, now, this::exceedsAnyLimit, actions);
    if (input instanceof RunInput.Decided vote
        && decision.refusal().orElse(null) instanceof Refusal.Invalid it) {
      String cause = explainFixedArguments(vote.approvalId()).map(". "::concat).orElse("");
      for (var fault : it.faults()) {
        stubs.refusals.add(
            "A stand-in's decision was refused: "
                + fault.pointer()
                + " "
                + fault.message()
                + cause);
      }
    }
    for (RunEvent event : decision.events()) {
      long seq = state.nextSeq();
      state = state.after(event, now);
      if (!exceedsSizeLimit()) {
        // Each event is measured separately, because shared values are written out each time.
        bytes += JsonMemoryEstimator.of(event);
        var batch =
            new RunEventBatch(seq, now, "", List.of(event), RunStatus.RUNNING, Optional.empty());
        history.addAll(HistoryEventMapper.of(batch, calls));
        pending.addAll(stubs.respond(event));
        if (event instanceof RunEvent.RunQueued) {
          pending.add(new RunInput.QueueRead(seq, List.of(), true, Optional.empty()));
        }
      }
    }
    if (decision.unfinished()) {
      pending.add(new RunInput.Tick());
    }
  }

  /** Names a team's policy that forbids edits, because the workflow's text does not show it. */
  private Optional<String> explainFixedArguments(String approvalId) {
    for (TaskExecution execution : state.live().values()) {
      if (execution.work() instanceof TaskState.Approving(ApprovalView approval)
          && approval.id().equals(approvalId)
          && approval.editable().filter(List::isEmpty).isPresent()) {
        for (String rule : approval.termsOrDefault().rules()) {
          Optional<String> team = rules.accessRules().policies().findTeam(rule);
          if (team.isPresent()) {
            String policy = rule.replaceAll("^policy:(team-.+?--)?|/.*", "");
            return Optional.of(
                "The policy %s of the team %s asks first, and allows no edit because the team does not own the tool. Test without the edit. To let one approver edit and approve, remove that rule or have an administrator move it to a company policy."
                    .formatted(policy, team.get()));
          }
        }
      }
    }
    return Optional.empty();
  }

  private boolean exceedsSizeLimit() {
    return history.size() >= MAX_EVENTS || bytes >= MAX_BYTES;
  }

  private boolean exceedsAnyLimit() {
    return exceedsSizeLimit() || System.nanoTime() - deadlineNanos > 0;
  }

  /**
   * Answers a dry run in place of tools, agents, approvers and event sources, and records each
   * request.
   */
  private static final class StubResponder {
    private static final int MAX_VOTES = 100;

    private final RunId run;
    private final TenantRules rules;
    private final List<TaskStub> stubs;
    private final List<ExternalRequest> requests = new ArrayList<>();
    private final Map<String, ExternalRequest> firstRequests = new LinkedHashMap<>();
    private final Map<String, Long> firstListeners = new HashMap<>();
    private final Set<Long> unanswered = new HashSet<>();
    private final Set<Long> lookups = new HashSet<>();
    private final Set<String> refusals = new LinkedHashSet<>();

    /** The kinds of answer that each stub has given, by its index. */
    private final Multimap<Integer, String> used = HashMultimap.create();

    StubResponder(RunId run, TenantRules rules, List<TaskStub> stubs) {
      this.run = run;
      this.rules = rules;
      this.stubs = stubs;
    }

    List<String> warnings() {
      List<String> warnings = new ArrayList<>(refusals);
      for (int i = 0; i < stubs.size(); i++) {
        if (!used.containsKey(i)) {
          warnings.add(
              "Stand-in %s, for the task %s, matched no request."
                  .formatted(i + 1, stubs.get(i).task()));
        }
      }
      return warnings;
    }

    /** Returns whether the run still waits for something that has no stub. */
    boolean waitsForMissingStub(RunState state) {
      return unanswered.stream().anyMatch(state.live()::containsKey);
    }

    /** Returns the stubbed responses to an event. */
    List<? extends RunInput> respond(RunEvent event) {
      return switch (event) {
        case RunEvent.ToolRequested it when it.session().equals(PlanningCalls.FACT_SESSION) -> {
          lookups.add(it.id());
          yield List.of();
        }
        case RunEvent.CallDispatched it -> call(it);
        case RunEvent.ApprovalRequested it -> votes(it);
        case RunEvent.ListenStarted it -> events(it);
        case RunEvent.EventEmitted it ->
            List.of(
                new RunInput.Performed(
                    run.id() + "-" + it.id(), 1, new Outcome.Succeeded(Json.object(), Usage.NONE)));
        default -> List.of(); // Other events make no external request.
      };
    }

    private List<RunInput.Performed> call(RunEvent.CallDispatched call) {
      // A fact has no task, so its stub must name the tool. Any other tool's stub may.
      String task = lookups.contains(call.id()) ? call.target() : call.task();
      Predicate<TaskStub> answers = it -> it.result().isPresent() || it.status().isPresent();
      Optional<TaskStub> stub =
          next(task, "result", answers)
              .or(
                  () ->
                      call.kind() == CallKind.TOOL
                          ? next(call.target(), "result", answers)
                          : Optional.empty());
      Optional<Outcome> outcome = checkArguments(call).or(() -> stub.map(StubResponder::outcome));
      recordRequest(
          call.id(),
          new ExternalRequest(
              task, "result", call.target(), call.arguments(), outcome.isPresent()));
      return outcome.map(it -> new RunInput.Performed(call.key(), call.attempt(), it)).stream()
          .toList();
    }

    /** Refuses the arguments that the tool's executor would refuse. */
    private Optional<Outcome> checkArguments(RunEvent.CallDispatched call) {
      ToolDefinition tool = rules.tools().get(call.target());
      if (call.kind() != CallKind.TOOL || tool == null) {
        return Optional.empty();
      }
      return HeldArgumentCheck.describeErrors(tool.parameters(), call.arguments())
          .map("The arguments do not fit the tool's schema: "::concat)
          .map(it -> new Outcome.Failed("validation", 422, it, Optional.empty()))
          .map(it -> it.withCode(ErrorCode.ARGUMENTS_INVALID));
    }

    private static Outcome outcome(TaskStub stub) {
      if (stub.status().isEmpty()) {
        return new Outcome.Succeeded(stub.result().orElseThrow(), Usage.NONE);
      }
      int status = stub.status().get();
      return new Outcome.Failed(
          "communication", status, "the stub returned status " + status, Optional.empty());
    }

    private List<RunInput.Decided> votes(RunEvent.ApprovalRequested approval) {
      Optional<TaskStub> stub = next(approval.task(), "decision", it -> it.decision().isPresent());
      JsonNode shown = approval.arguments().orElse(approval.details());
      recordRequest(
          approval.id(),
          new ExternalRequest(
              approval.task(), "decision", approval.title(), shown, stub.isPresent()));
      return switch (stub.flatMap(TaskStub::decision).orElse(TaskStub.Decision.NOBODY)) {
        case APPROVE ->
            IntStream.rangeClosed(1, Math.min(approval.quorum(), MAX_VOTES))
                .mapToObj(voter -> vote(approval, stub.orElseThrow(), voter))
                .toList();
        case REJECT -> List.of(vote(approval, stub.orElseThrow(), 1));
        case NOBODY -> List.of();
      };
    }

    /** Votes as a principal who may decide every approval, like the local administrator. */
    private RunInput.Decided vote(RunEvent.ApprovalRequested approval, TaskStub stub, int voter) {
      ObjectNode edited = Json.object();
      Stream.concat(approval.arguments().stream(), stub.data().stream())
          .forEach(it -> it.forEachEntry(edited::set));
      return new RunInput.Decided(
              approval.approvalId(),
              stub.decision().orElseThrow().name().toLowerCase(Locale.ROOT),
              new Principal(run.tenant(), "user:stand-in-" + voter, Set.of(), true),
              Optional.of(stub.reason().orElse("dry run")))
          .withArguments(stub.data().map(_ -> edited));
    }

    private List<RunInput.Delivered> events(RunEvent.ListenStarted listen) {
      var stub = next(listen.task(), "events", it -> it.events().isPresent());
      List<CloudEvent> events = stub.flatMap(TaskStub::events).orElse(List.of());
      JsonNode filter = Json.tree(listen.filter().with());
      recordRequest(
          listen.id(),
          new ExternalRequest(listen.task(), "events", "an event", filter, stub.isPresent()));
      return events.stream()
          .map(it -> new RunInput.Delivered(listen.subscription(), distinct(it, listen.id())))
          .toList();
    }

    /**
     * A run takes an event only once, so each further task that uses a stub gets it with another
     * id.
     */
    private CloudEvent distinct(CloudEvent event, long listener) {
      return firstListeners.computeIfAbsent(ListenEventApplier.eventKey(event), _ -> listener)
              == listener
          ? event
          : new CloudEvent(
              event.id() + "-" + listener,
              event.source(),
              event.type(),
              event.subject(),
              event.time(),
              event.datacontenttype(),
              event.extensions(),
              event.data(),
              event.bare());
    }

    /**
     * Takes the task's next stub with this kind of answer. A pointer takes precedence over a name.
     */
    private Optional<TaskStub> next(String task, String kind, Predicate<TaskStub> answers) {
      boolean isExact = stubs.stream().anyMatch(it -> it.task().equals(task));
      String name = isExact ? task : task.substring(task.lastIndexOf('/') + 1);
      Optional<TaskStub> found = Optional.empty();
      for (int i = 0; i < stubs.size(); i++) {
        if (stubs.get(i).task().equals(name) && answers.test(stubs.get(i))) {
          found = Optional.of(stubs.get(i));
          if (used.put(i, kind)) {
            break;
          }
        }
      }
      return found;
    }

    private void recordRequest(long executionId, ExternalRequest request) {
      requests.add(request);
      firstRequests.putIfAbsent(request.wants() + request.task(), request);
      if (!request.answered()) {
        unanswered.add(executionId);
      }
    }
  }
}
