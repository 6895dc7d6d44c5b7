package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.policy.ChangedEffectCheck;
import io.signalbox.runtime.policy.PolicyDecision;
import io.signalbox.runtime.policy.PolicyEngine;
import io.signalbox.runtime.policy.PolicyRequest;
import io.signalbox.runtime.run.interpreter.RunInterpreter.Decision;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Handles a run that an external agent drives. Repeated requests are replayed from the journal, and
 * new ones are checked and sent like any other call (decision 28).
 *
 * <p>Longer than 300 lines because it covers the whole life of a job, from opening to ending it.
 */
public final class JobHandler {
  private static final String EARLIER = "earlier";
  private static final String CHILD = "child";

  /** The limit exists because all calls stay in the run's state. */
  private static final int MAX_CALLS = 2_000;

  private static final int MAX_EARLIER_CALLS = 5;
  private final DecisionContext context;

  JobHandler(DecisionContext context) {
    this.context = context;
  }

  void open(TaskExecution execution, JsonNode with) {
    Duration idle = context.durationFromNow(with.path("idle"));
    context.record(
        new RunEvent.CallDispatched(
            execution.id(),
            execution.task(),
            context.approvals.approvalId(execution),
            1,
            CallKind.JOB,
            JobRequest.JOB,
            Json.object().put(JobEventApplier.IDLE_MILLIS, idle.toMillis()),
            Optional.empty(),
            OnUnknownOutcome.IDEMPOTENT,
            context.now.plus(idle),
            Optional.empty(),
            Optional.empty()));
  }

  Decision onRequest(RunInput.JobRequested it) {
    Optional<Refusal> refusal = checkRequest(it);
    if (refusal.isPresent()) {
      return Decision.refused(refusal.get());
    }
    TaskExecution job = JobEventApplier.openJob(context.state()).orElseThrow();
    JobCallMatcher calls = JobCallMatcher.of(context.state(), job);
    if (calls.isCompetingProcess(it.process().orElse(""))) {
      return Decision.refused(
          new Refusal.Conflict(
                  "Another process started working in this job first. Stop this process, or give it"
                      + " a job of its own.")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    return switch (it.request()) {
      case JobRequest.End _ -> {
        end(job, it.by());
        yield context.runScheduled();
      }
      case JobRequest.Model request ->
          replayOrStart(
              it,
              job,
              calls
                  .findByName(request.print())
                  .or(() -> request.formerPrint().flatMap(calls::findByName))
                  .filter(execution -> !JobCallMatcher.hasFailed(execution)),
              () -> startModelCall(it, job, request, calls.transcriptPosition(request.shown())));
      case JobRequest.Tool request -> {
        boolean readOnly =
            context
                .rules
                .tool(request.tool())
                .filter(tool -> tool.risk() == ToolRisk.READ)
                .isPresent();
        String name = calls.resolveCallName(request, readOnly);
        yield replayOrStart(
            it,
            job,
            calls.findByName(name),
            () ->
                startToolCall(
                    it,
                    job,
                    request,
                    name,
                    readOnly ? List.of() : calls.unseenCalls(request, it.process().orElse(""))));
      }
    };
  }

  private Optional<Refusal> checkRequest(RunInput.JobRequested it) {
    RunState state = context.state();
    if (state.phase() instanceof RunPhase.Unstarted) {
      return Optional.of(
          new Refusal.NotFound("There is no such job.").withCode(ErrorCode.JOB_NOT_FOUND));
    }
    if (!context.approvals.requester().equals(it.by())) {
      return Optional.of(
          new Refusal.NotAllowed("A job with this name belongs to another principal.", "job-owner")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    if (RunViews.status(state).ended()) {
      return Optional.of(
          new Refusal.Conflict("This job has ended. A new job needs a new name.")
              .withCode(ErrorCode.JOB_ENDED));
    }
    if (!context.definition.ref().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
        || !context.definition.ref().name().equals(JobRequest.JOB)) {
      return Optional.of(new Refusal.Conflict("Run " + context.run.id() + " is not a job."));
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
            : "Job \""
                + context.run.id()
                + "\" is not running. If it is suspended, resume it with POST /v1/runs/"
                + context.run.id()
                + "/resume.";
    return Optional.of(
        new Refusal.TooBusy(reason, Duration.ofSeconds(2)).withCode(ErrorCode.JOB_SUSPENDED));
  }

  private Decision replayOrStart(
      RunInput.JobRequested it,
      TaskExecution job,
      Optional<TaskExecution> existing,
      Runnable startNew) {
    if (existing.isPresent()) {
      context.record(
          new RunEvent.JobRecalled(
              existing.get().id(),
              job.task(),
              it.ticket(),
              it.process(),
              existing.get().asked().orElseThrow().tool()));
    } else if (job.children().size() < MAX_CALLS) {
      startNew.run();
    } else {
      return Decision.refused(
          new Refusal.Conflict("A job has at most " + MAX_CALLS + " calls. Continue in a new job.")
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return context.runScheduled();
  }

  private void startModelCall(
      RunInput.JobRequested it, TaskExecution job, JobRequest.Model request, JsonNode callDetails) {
    long id = context.nextSeq();
    context.record(
        new RunEvent.JobAsked(
            id,
            job.id(),
            job.task(),
            it.ticket(),
            it.process(),
            request.print(),
            request.model(),
            RunCallers.recordIn(context, it, (ObjectNode) callDetails)));
    if (request.with().has("input")) {
      context.children.begin(context.state().get(id), request.with());
    } else {
      ModelCallHandler.begin(context, context.state().get(id), request.with());
    }
  }

  private void startToolCall(
      RunInput.JobRequested it,
      TaskExecution job,
      JobRequest.Tool request,
      String name,
      List<TaskExecution> unseen) {
    ObjectNode callDetails = RunCallers.recordIn(context, it, Json.object());
    unseen.reversed().stream()
        .limit(MAX_EARLIER_CALLS)
        .forEach(execution -> callDetails.withArrayProperty(EARLIER).add(execution.id()));
    request.child().ifPresent(child -> callDetails.set(CHILD, child));
    PolicyDecision decision = decide(request.tool(), request.arguments(), callDetails, Set.of());
    long id = context.nextSeq();
    context.record(
        decision instanceof PolicyDecision.Refused refusal
            ? new RunEvent.ToolRefused(
                id,
                job.id(),
                job.task(),
                JobEventApplier.NO_SESSION,
                name,
                request.tool(),
                request.arguments(),
                refusal.rule(),
                refusal.reason())
            : new RunEvent.ToolRequested(
                id,
                job.id(),
                job.task(),
                JobEventApplier.NO_SESSION,
                name,
                request.tool(),
                request.arguments(),
                decision.rule()));
    context.record(
        new RunEvent.JobAsked(
            id,
            job.id(),
            job.task(),
            it.ticket(),
            it.process(),
            name,
            request.tool(),
            callDetails));
    if (!decision.notes().isEmpty()) {
      context.policy.recordDecision(
          context.state().get(id), "", request.tool(), request.arguments(), decision);
    }
    if (!(decision instanceof PolicyDecision.Refused)) {
      context.calls.applyPolicy(context.state().get(id), decision, request.arguments());
    }
  }

  /**
   * Decides on a job's tool call. If the tool is an agent or a workflow, its own run checks the
   * calls that it makes. Starting it then needs approval only if the job, before a restart, already
   * started it with different arguments.
   *
   * @param callDetails the ids of such earlier calls, and the child run to start, if any
   */
  PolicyDecision decide(
      String tool, JsonNode arguments, JsonNode callDetails, Set<String> granted) {
    PolicyRequest request =
        context
            .policy
            .policyRequest("", tool, arguments, Optional.empty(), granted)
            .withCaller(RunCallers.ofJobCall(context, callDetails))
            .withEarlierCalls(
                callDetails
                    .path(EARLIER)
                    .valueStream()
                    .map(id -> context.state().get(id.asLong()).asked().orElseThrow().arguments())
                    .toList());
    return callDetails.has(CHILD)
        ? ChangedEffectCheck.decideChildRun(request)
        : PolicyEngine.decide(request);
  }

  /** Starts the child run that a job's call stands for, and returns whether there is one. */
  boolean startsChild(TaskExecution execution, JsonNode arguments) {
    Optional<JsonNode> child = JobEventApplier.delivery(execution).map(it -> it.about().get(CHILD));
    child.ifPresent(
        with -> {
          if (arguments.equals(execution.asked().orElseThrow().arguments())) {
            context.children.begin(execution, with);
          } else {
            context.approvals.refuse(
                execution,
                new PolicyDecision.Refused(
                    ChangedEffectCheck.RULE,
                    "the approver wants it called with " + arguments,
                    List.of()));
          }
        });
    return child.isPresent();
  }

  /** Ends the job. {@code by} is a principal or {@code idle}. */
  void end(TaskExecution job, String by) {
    job.children().stream()
        .map(context.state()::get)
        .filter(AgentMessageTree::isOpen)
        .toList()
        .forEach(it -> context.cancel(it, "the job has ended"));
    JsonNode result = Json.object().put("endedBy", by).put("calls", job.children().size());
    context.record(
        new RunEvent.CallSettled(
            job.id(),
            job.task(),
            context.approvals.approvalId(job),
            new Outcome.Succeeded(result, Usage.NONE),
            JobRequest.JOB));
    context.complete(context.state().get(job.id()), result, true, Optional.empty());
  }
}
