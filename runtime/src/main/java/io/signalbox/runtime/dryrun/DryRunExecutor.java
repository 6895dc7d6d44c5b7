package io.signalbox.runtime.dryrun;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.catalog.TaskStub;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRun;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult.ExternalRequest;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.view.Views.HistoryEvent;
import io.signalbox.runtime.catalog.DryRunner;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.run.action.ActionLedger;
import io.signalbox.runtime.run.interpreter.RunInterpreter;
import io.signalbox.runtime.run.interpreter.decision.RunBounds;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.state.DueTimes;
import io.signalbox.runtime.run.state.ListenEventApplier;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import io.signalbox.runtime.view.HistoryEventMapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Executes one run in memory with the real interpreter and the tenant's rules. Stubs answer its
 * external calls, and the clock skips ahead to timers. The run stops where a stub is missing, so no
 * result is invented.
 */
public final class DryRunExecutor {
  private static final int MAX_EVENTS = 5_000;
  private static final long MAX_BYTES = 8 << 20;
  private static final long MAX_NANOS = Duration.ofSeconds(5).toNanos();

  /** No real run has this tag, so its secret markers are never replaced by values. */
  private static final String SECRET_TAG = "0000000000000000";

  private final long startNanos = System.nanoTime();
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
      TenantRules rules) {
    this.interpreter = interpreter;
    this.definition = definition;
    this.rules = rules.withoutAccounts();
    this.run = new RunId(request.by().tenant(), "trial");
    this.actions = new ActionLedger(run.id(), ActionLedger.Facts.NONE);
    this.stubs = new StubResponder(run, request.standIns());
    this.now = request.now();
  }

  /**
   * Returns an executor for the given run limits. It runs on the caller's thread for a few seconds
   * at most, and assumes that every secret exists.
   */
  public static DryRunner withBounds(RunBounds bounds) {
    RunInterpreter interpreter = new RunInterpreter(bounds, _ -> true);
    return (request, definition, rules) ->
        new DryRunExecutor(interpreter, request, definition, rules).execute(request);
  }

  private DryRunResult execute(DryRun request) {
    pending.add(
        new RunInput.Start(
            new StartRun(
                definition.ref(),
                definition.digest(),
                request.input(),
                Map.of(),
                request.by().id(),
                false,
                Optional.empty(),
                Optional.of(request.by().caller())),
            SECRET_TAG));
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
        stubs.requests(),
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
    for (RunEvent event : decision.events()) {
      long seq = state.nextSeq();
      state = state.after(event, now);
      if (!exceedsSizeLimit()) {
        // Each event is measured separately, because shared values are written out each time.
        bytes += JsonMemoryEstimator.of(event);
        history.addAll(
            HistoryEventMapper.of(
                new RunEventBatch(
                    seq, now, "", List.of(event), RunStatus.RUNNING, Optional.empty()),
                calls));
        pending.addAll(stubs.respond(event));
      }
    }
    if (decision.unfinished()) {
      pending.add(new RunInput.Tick());
    }
  }

  private boolean exceedsSizeLimit() {
    return history.size() >= MAX_EVENTS || bytes >= MAX_BYTES;
  }

  private boolean exceedsAnyLimit() {
    return exceedsSizeLimit() || System.nanoTime() - startNanos > MAX_NANOS;
  }

  /**
   * Answers a dry run in place of tools, agents, approvers and event sources, and records each
   * request.
   */
  private static final class StubResponder {
    private static final int MAX_VOTES = 100;

    private final RunId run;
    private final Map<String, TaskStub> stubs;
    private final Map<String, ExternalRequest> requests = new LinkedHashMap<>();
    private final Map<String, Long> firstListeners = new HashMap<>();
    private final Set<Long> unanswered = new HashSet<>();

    StubResponder(RunId run, Map<String, TaskStub> stubs) {
      this.run = run;
      this.stubs = stubs;
    }

    List<ExternalRequest> requests() {
      return List.copyOf(requests.values());
    }

    /** Returns whether the run still waits for something that has no stub. */
    boolean waitsForMissingStub(RunState state) {
      return unanswered.stream().anyMatch(state.live()::containsKey);
    }

    /** Returns the stubbed responses to an event. */
    List<? extends RunInput> respond(RunEvent event) {
      return switch (event) {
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
      TaskStub stub = stubFor(call.task());
      Optional<Outcome> outcome =
          stub.status()
              .<Outcome>map(
                  status ->
                      new Outcome.Failed(
                          "communication",
                          status,
                          "the stub returned status " + status,
                          Optional.empty()))
              .or(() -> stub.result().map(it -> new Outcome.Succeeded(it, Usage.NONE)));
      recordRequest(
          call.id(),
          new ExternalRequest(
              call.task(), "result", call.target(), call.arguments(), outcome.isPresent()));
      return outcome.map(it -> new RunInput.Performed(call.key(), call.attempt(), it)).stream()
          .toList();
    }

    private List<RunInput.Decided> votes(RunEvent.ApprovalRequested approval) {
      Optional<TaskStub.Decision> stub = stubFor(approval.task()).decision();
      recordRequest(
          approval.id(),
          new ExternalRequest(
              approval.task(),
              "decision",
              approval.title(),
              approval.arguments().orElse(approval.details()),
              stub.isPresent()));
      return switch (stub.orElse(TaskStub.Decision.NOBODY)) {
        case APPROVE ->
            IntStream.rangeClosed(1, Math.min(approval.quorum(), MAX_VOTES))
                .mapToObj(voter -> vote(approval, "approve", voter))
                .toList();
        case REJECT -> List.of(vote(approval, "reject", 1));
        case NOBODY -> List.of();
      };
    }

    /** Votes as a principal who may decide every approval, like the local administrator. */
    private RunInput.Decided vote(RunEvent.ApprovalRequested approval, String decision, int voter) {
      return new RunInput.Decided(
          approval.approvalId(),
          decision,
          new Principal(run.tenant(), "user:stand-in-" + voter, Set.of(), true),
          Optional.of("dry run"));
    }

    private List<RunInput.Delivered> events(RunEvent.ListenStarted listen) {
      List<CloudEvent> events = stubFor(listen.task()).events();
      recordRequest(
          listen.id(),
          new ExternalRequest(
              listen.task(),
              "events",
              "an event",
              Json.tree(listen.filter().with()),
              !events.isEmpty()));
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

    private TaskStub stubFor(String task) {
      return stubs.getOrDefault(
          task, stubs.getOrDefault(task.substring(task.lastIndexOf('/') + 1), TaskStub.NONE));
    }

    private void recordRequest(long executionId, ExternalRequest request) {
      requests.putIfAbsent(request.wants() + request.task(), request);
      if (!request.answered()) {
        unanswered.add(executionId);
      }
    }
  }
}
