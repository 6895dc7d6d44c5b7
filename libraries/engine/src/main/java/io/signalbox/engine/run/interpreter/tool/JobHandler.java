package io.signalbox.engine.run.interpreter.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.agent.ActionScopes;
import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.authorization.LocalCallHandler;
import io.signalbox.engine.run.interpreter.call.CallGate;
import io.signalbox.engine.run.interpreter.call.ChildRunHandler;
import io.signalbox.engine.run.interpreter.call.ModelCallHandler;
import io.signalbox.engine.run.interpreter.call.OutgoingCall;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.interpreter.decision.JobAnswer;
import io.signalbox.engine.run.interpreter.decision.RunCallers;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.task.TaskCanceller;
import io.signalbox.engine.run.interpreter.task.TaskCompleter;
import io.signalbox.engine.run.job.CallTracing;
import io.signalbox.engine.run.job.JobCall;
import io.signalbox.engine.run.job.JobCallMatch;
import io.signalbox.engine.run.job.JobCallMatcher;
import io.signalbox.engine.run.job.JobHistory;
import io.signalbox.engine.run.job.JobModelCallMatcher;
import io.signalbox.engine.run.job.JobRestartCheck;
import io.signalbox.engine.run.job.JobToolRequest;
import io.signalbox.engine.run.job.UnfinishedJobCheck;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.JobLeaseState;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobEntryPoint;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.JobRequestFacts;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Handles a run that an external agent drives. Repeated requests are replayed from the journal, and
 * new ones are checked and sent like any other call (decision 28).
 */
public record JobHandler(
    DecisionContext context,
    TaskCanceller canceller,
    TaskCompleter completer,
    LocalCallHandler localCalls,
    ModelCallHandler modelCalls,
    ChildRunHandler children,
    ReplayHandler replays,
    JobToolCallHandler jobToolCalls,
    CallGate gate) {
  /** The limit exists because all calls stay in the run's state. */
  private static final int MAX_CALLS = 2_000;

  public void open(TaskExecution execution, JsonNode with) {
    Duration idle = context.durationFromNow(with.path("idle"));
    JsonNode arguments = Json.object().put(JobEventApplier.IDLE_MILLIS, idle.toMillis());
    Instant until = isTask() ? leases().firstOffer() : context.now().plus(idle);
    gate.send(
        execution,
        OutgoingCall.of(CallKind.JOB, JobRequest.JOB, arguments, OnUnknownOutcome.IDEMPOTENT)
            .withLease(until));
  }

  private JobLeaseHandler leases() {
    return new JobLeaseHandler(context);
  }

  private boolean isTask() {
    return JobLeaseState.isTask(context.state());
  }

  /** The names are arguments of the job's own call, so other names open the job again. */
  private Optional<Refusal> declare(TaskExecution job, JobRequest.Declare request) {
    var call = (TaskState.Calling) job.work();
    JsonNode arguments = JobActions.withDeclaration(call.arguments(), storable(request));
    var again =
        OutgoingCall.again(
            call.withArguments(arguments),
            "the agent has declared its protected functions",
            Optional.empty());
    gate.send(job, again.withLease(call.leaseUntil()));
    return answer(job, new JobAnswer(job.id(), false, Optional.empty()));
  }

  private JobRequest.Declare storable(JobRequest.Declare it) {
    return context.atLeast(13) ? it : new JobRequest.Declare(it.actions(), Optional.empty());
  }

  public Optional<Refusal> onRequest(RunInput.JobRequested it) {
    if (it.request() instanceof JobRequest.OfLease request) {
      Optional<TaskExecution> done = leases().onRequest(it, request);
      if (done.isPresent() && request instanceof JobRequest.Finish(JsonNode output)) {
        end(done.get(), it.by(), Optional.of(output));
      }
      return Optional.empty();
    }
    if (it.request() instanceof JobRequest.Declare declaration
        && JobActions.isInForce(context.state(), storable(declaration))) {
      context.answer(new JobAnswer(RunState.ROOT, true, Optional.empty()));
      return Optional.empty();
    }
    // A refusal discards these events, so only the job's owner resumes it.
    if (UnfinishedJobCheck.awaitsAgent(context.state().phase())) {
      context.record(new RunEvent.RunResumed(it.by(), context.state().phase().pausedSince()));
      FreezeRules.applyFreezes(context);
      context.scheduleAll();
    }
    Optional<Refusal> refusal = checkRequest(it);
    if (refusal.isPresent()) {
      return refusal;
    }
    TaskExecution job = JobEventApplier.openJob(context.state()).orElseThrow();
    JobHistory history = new JobHistory(context.state(), job);
    if (it.request() instanceof JobRequest.Tool tool) {
      Optional<JobRequest.Collection> collection =
          tool.client().flatMap(JobRequest.ToolClient::collects);
      if (collection.isPresent()) {
        return collect(it, job, history, tool, collection.get());
      }
    }
    if (history.isCompetingProcess(it.process().orElse(""))) {
      return Optional.of(
          new Refusal.Conflict(
                  "Another process started working in this job first. Stop this process, or give it"
                      + " a job of its own.")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    return switch (it.request()) {
      case JobRequest.End _ -> {
        end(job, it.by(), Optional.empty());
        yield Optional.empty();
      }
      case JobRequest.Declare request -> declare(job, request);
      case JobRequest.Report _, JobRequest.Withdraw _, JobRequest.OfLease _ ->
          throw new IllegalStateException("A report has its own handler.");
      case JobRequest.Model request -> onModelRequest(it, job, history, request);
      case JobRequest.Tool request -> onToolRequest(it, job, history, request);
    };
  }

  private Optional<Refusal> checkRequest(RunInput.JobRequested it) {
    RunState state = context.state();
    if (state.phase() instanceof RunPhase.Unstarted) {
      return Optional.of(
          new Refusal.NotFound("There is no such job.").withCode(ErrorCode.JOB_NOT_FOUND));
    }
    if (it.needsReplay() && !context.isReplay()) {
      return Optional.of(ReplayHandler.refuseRealJob());
    }
    Optional<Refusal> unleased = isTask() ? leases().checkLease(it) : Optional.empty();
    if (unleased.isPresent()) {
      return unleased;
    }
    if (!isTask() && !context.requester().equals(it.by())) {
      return Optional.of(
          new Refusal.NotAllowed("A job with this name belongs to another principal.", "job-owner")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    if (RunViews.status(state).ended()) {
      return Optional.of(
          new Refusal.Conflict("This job has ended. A new job needs a new name.")
              .withCode(ErrorCode.JOB_ENDED));
    }
    if (!ActionScopes.isJob(state.startInfo())) {
      return Optional.of(new Refusal.Conflict("Run " + context.run().id() + " is not a job."));
    }
    if (state.phase() instanceof RunPhase.Running && JobEventApplier.openJob(state).isPresent()) {
      return Optional.empty();
    }
    if (state.phase() instanceof RunPhase.Running) {
      return Optional.of(
          new Refusal.TooBusy("The job is starting. Retry in a moment.", Duration.ofSeconds(1))
              .withCode(ErrorCode.UNAVAILABLE));
    }
    String reason =
        state.phase() instanceof RunPhase.Frozen frozen
            ? frozen.scope() + " is frozen: " + frozen.reason()
            : "Job \"%s\" is not running. If it is suspended, resume it with POST /v1/runs/%s/resume."
                .formatted(context.run().id(), context.run().id());
    return Optional.of(
        new Refusal.TooBusy(reason, Duration.ofSeconds(2)).withCode(ErrorCode.JOB_SUSPENDED));
  }

  private Optional<Refusal> onModelRequest(
      RunInput.JobRequested input,
      TaskExecution job,
      JobHistory history,
      JobRequest.Model request) {
    JobCallRequests.Request sender = sender(input, request.sender());
    JobModelCallMatcher matcher = new JobModelCallMatcher(history, request, sender);
    Optional<JobCall> resent = history.findByTicket(input.ticket());
    Optional<JobCall> recorded = resent.or(matcher::findRecorded);
    if (resent.isPresent()
        || recorded
            .filter(it -> it.isOpen() && isKnown(sender, it) && !history.isSuperseded(it))
            .isPresent()) {
      if (resent.isEmpty()) {
        new JobNoticeRecorder(context, history).onJoin(recorded.orElseThrow(), sender);
      }
      return answer(job, new JobAnswer(recorded.orElseThrow().id(), true, Optional.empty()));
    }
    JobModelCallMatcher.Position position = matcher.position();
    JobRequestFacts facts =
        JobRequestFacts.matched(sender.connection(), List.of(), position.shown());
    if (recorded.isPresent()) {
      recall(input, job, recorded.get(), facts);
      localCalls.onRecalled(context.state().get(recorded.get().id()));
      return answer(job, new JobAnswer(recorded.get().id(), true, Optional.empty()));
    }
    if (job.children().size() >= MAX_CALLS) {
      return tooManyCalls();
    }
    long id = context.nextSeq();
    var traced = CallTracing.recordIn(position.details().toJson(), request.sender());
    context.record(
        new RunEvent.JobAsked(
            id,
            job.id(),
            job.task(),
            input.ticket(),
            input.process(),
            request.print(),
            request.model(),
            RunCallers.recordIn(context, input, traced),
            Optional.of(facts)));
    if (request.with().has("input") && context.isReplay()) {
      replays.dispatchAgentRequest(context.state().get(id), request.with().get("input"));
    } else if (request.with().has("input")) {
      children.begin(context.state().get(id), request.with());
    } else {
      modelCalls.begin(context.state().get(id), request.with());
    }
    return answer(job, new JobAnswer(id, false, Optional.empty()));
  }

  private Optional<Refusal> onToolRequest(
      RunInput.JobRequested input, TaskExecution job, JobHistory history, JobRequest.Tool tool) {
    JobToolRequest request = toolRequest(input, tool);
    // A key identifies its call by itself, but a late request must not revive a cancelled call.
    Optional<JobCall> resent =
        history
            .findByTicket(input.ticket())
            .filter(
                it -> tool.key().isEmpty() || !request.sender().hasStableId() || it.isCancelled());
    if (resent.isPresent()) {
      return answer(job, toolAnswer(tool, resent.get().id(), true, Optional.empty()));
    }
    JobCallMatcher matcher = new JobCallMatcher(history, request);
    if (matcher.mayBeLateCopy()) {
      return Optional.of(
          new Refusal.TooBusy(
                  "The request reached the job after its hold had ended. Send it again.",
                  Duration.ofSeconds(1))
              .withCode(ErrorCode.UNAVAILABLE));
    }
    return apply(input, job, history, request, matcher.match());
  }

  private Optional<Refusal> apply(
      RunInput.JobRequested input,
      TaskExecution job,
      JobHistory history,
      JobToolRequest request,
      JobCallMatch match) {
    JobRequest.Tool tool = request.tool();
    JobNoticeRecorder notices = new JobNoticeRecorder(context, history);
    return switch (match) {
      case JobCallMatch.Polled(JobCall call) -> {
        if (!isKnown(request.sender(), call) || JobRestartCheck.isExplainedByPoll(history, call)) {
          recall(input, job, call, facts(request, List.of()));
        }
        yield answer(job, toolAnswer(tool, call.id(), true, notices.onPoll(call, request)));
      }
      case JobCallMatch.Replayed it -> {
        recall(input, job, it.call(), facts(request, it.slots()));
        var notice = notices.onReplay(it.call(), request, it.slots(), it.notice());
        yield answer(job, toolAnswer(tool, it.call().id(), true, notice));
      }
      case JobCallMatch.Started _ when job.children().size() >= MAX_CALLS -> tooManyCalls();
      case JobCallMatch.Started it -> {
        long id = jobToolCalls.start(input, job, tool, it, facts(request, it.slots()));
        yield answer(job, toolAnswer(tool, id, false, Optional.empty()));
      }
    };
  }

  /**
   * Records that a result is handed over. Equal requests can wait for the same call, so one that
   * comes second is sent on to an equal call whose result is still owed.
   */
  private Optional<Refusal> collect(
      RunInput.JobRequested input,
      TaskExecution job,
      JobHistory history,
      JobRequest.Tool tool,
      JobRequest.Collection collection) {
    // A database failover can lose a call whose result is being handed over.
    if (history.find(collection.call()).isEmpty()) {
      return Optional.of(new Refusal.Conflict("The job has no call " + collection.call() + "."));
    }
    JobToolRequest request = toolRequest(input, tool);
    JobCallMatcher matcher = new JobCallMatcher(history, request);
    JobCall call = history.get(collection.call());
    Optional<JobDelivery.Notice> notice = Optional.empty();
    if (!call.wasDeliveredWith(input.ticket()) && !matcher.isOvertaken(call, collection.since())) {
      if (call.isOwed() || call.received().tracking().isEmpty()) {
        var delivered =
            JobRequestFacts.delivered(request.sender().connection(), request.requestId());
        recall(input, job, call, delivered);
      } else {
        Optional<JobCallMatch> replacement = matcher.findReplacement(call);
        if (replacement.isPresent()) {
          return apply(input, job, history, request, replacement.get());
        }
        notice = Optional.of(JobDelivery.Notice.LEADING).filter(_ -> matcher.needsNotice(call));
      }
    }
    notice = new JobNoticeRecorder(context, history).onReplay(call, request, List.of(), notice);
    return answer(
        job,
        new JobAnswer(call.id(), true, Optional.of(new JobDelivery(Optional.empty(), notice))));
  }

  /** Records when the sender gave up on a call, and that it needs no result. */
  public void recordWithdrawal(RunInput.JobRequested input, JobRequest.Tool tool, long id) {
    TaskExecution job = JobEventApplier.openJob(context.state()).orElseThrow();
    JobCall call = new JobHistory(context.state(), job).get(id);
    JobToolRequest request = toolRequest(input, tool);
    recall(input, job, call, facts(request, List.of()));
    recall(
        input,
        job,
        call,
        JobRequestFacts.delivered(request.sender().connection(), request.requestId()));
  }

  /** A poll is journalled only if it is a named process's first, which may compete with another. */
  private static boolean isKnown(JobCallRequests.Request sender, JobCall call) {
    return !sender.isNamed() || call.received().includes(sender.process());
  }

  private JobCallRequests.Request sender(
      RunInput.JobRequested input, Optional<JobRequest.Sender> sender) {
    var connection = sender.flatMap(JobRequest.Sender::connection);
    return new JobCallRequests.Request(
        context.nextSeq(), input.process().orElse(""), connection, Optional.of(input.ticket()));
  }

  private JobToolRequest toolRequest(RunInput.JobRequested input, JobRequest.Tool tool) {
    boolean readOnly =
        tool.action().isEmpty()
            && context
                .rules()
                .tool(tool.tool())
                .filter(it -> it.risk() == ToolRisk.READ)
                .isPresent();
    return new JobToolRequest(tool, sender(input, tool.sender()), readOnly, context.now());
  }

  private static JobRequestFacts facts(JobToolRequest request, List<JobRequestFacts.Slot> slots) {
    return JobRequestFacts.matched(request.sender().connection(), slots, List.of());
  }

  /** A key identifies its call by itself, so the delivery of such a call is not recorded. */
  private JobAnswer toolAnswer(
      JobRequest.Tool tool, long call, boolean recalled, Optional<JobDelivery.Notice> notice) {
    Optional<Long> seq = Optional.of(context.nextSeq()).filter(_ -> tool.key().isEmpty());
    return new JobAnswer(call, recalled, Optional.of(new JobDelivery(seq, notice)));
  }

  private void recall(
      RunInput.JobRequested input, TaskExecution job, JobCall call, JobRequestFacts facts) {
    String target = call.target();
    context.record(
        new RunEvent.JobRecalled(
            call.id(), job.task(), input.ticket(), input.process(), target, Optional.of(facts)));
  }

  /** Every request may be the evidence that another call waits for. */
  private Optional<Refusal> answer(TaskExecution job, JobAnswer answer) {
    jobToolCalls.reviewAll(context.state().get(job.id()));
    context.answer(answer);
    return Optional.empty();
  }

  private static Optional<Refusal> tooManyCalls() {
    return Optional.of(
        new Refusal.Conflict("A job has at most " + MAX_CALLS + " calls. Continue in a new job.")
            .withCode(ErrorCode.LIMIT_EXCEEDED));
  }

  /** Ends a job that has gone quiet, unless its agent has left work undone. */
  public void onIdle(TaskExecution job) {
    if (isTask()) {
      leases().onDue(job);
      return;
    }
    new UnfinishedJobCheck(new JobHistory(context.state(), job))
        .findSuspension(context.atLeast(13) && UnfinishedJobCheck.mustBeEnded(context.state()))
        .filter(_ -> !context.isReplay())
        .ifPresentOrElse(context::record, () -> end(job, "idle", Optional.empty()));
  }

  /** Ends the job. {@code by} is a principal or {@code idle}. */
  private void end(TaskExecution job, String by, Optional<JsonNode> output) {
    job.children().stream()
        .map(context.state()::get)
        .filter(AgentMessageTree::isOpen)
        .toList()
        .forEach(it -> canceller.cancel(it, "the job has ended"));
    ObjectNode result = Json.object().put("endedBy", by).put("calls", job.children().size());
    output.ifPresent(it -> result.set(JobEntryPoint.OUTPUT_FIELD, it));
    var outcome = new Outcome.Succeeded(result, Usage.NONE);
    String key = context.keyOf(job);
    context.record(new RunEvent.CallSettled(job.id(), job.task(), key, outcome, JobRequest.JOB));
    completer.complete(context.state().get(job.id()), result, true, Optional.empty());
  }
}
