package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.ActionCorrection;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The routes that suspend, resume, cancel, retry and delete a run, and resolve its unknown
 * outcomes.
 */
public record RunControlRoutes(ModuleClients modules, AuditArchive audit, ActionLog actions) {
  private static final List<String> OUTCOMES = List.of("succeeded", "failed", "retry");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        action("suspend", Urgency.URGENT, call -> controlWithReason(call, Verb.SUSPEND)),
        action("resume", Urgency.ORDINARY, call -> controlWithReason(call, Verb.RESUME)),
        action("cancel", Urgency.URGENT, call -> controlWithReason(call, Verb.CANCEL)),
        action("retry", Urgency.ORDINARY, HttpEndpoint.blocking(this::retry)),
        action("resolve", Urgency.ORDINARY, this::resolve),
        HttpEndpoint.delete("/v1/runs/{id}", Urgency.ORDINARY, this::delete)
            .requires("admin:run:write", OwnerRule.RUN_CONTROL));
  }

  private static HttpEndpoint action(String name, Urgency urgency, HttpEndpoint.Handler handler) {
    return HttpEndpoint.postAsync("/v1/runs/{id}/" + name, urgency, handler)
        .requires("run:" + name, OwnerRule.RUN_CONTROL);
  }

  private CompletionStage<ApiResponse> controlWithReason(ApiCall call, Verb verb) {
    Optional<String> reason = JsonFieldReader.bind(call.jsonOrEmpty(), it -> it.text("reason"));
    RunId run = RunIds.fromPathOrInvalid(call);
    return modules
        .runs()
        .ask(
            run,
            replyTo ->
                new RunCommand.Control(verb, call.caller().id(), reason, Optional.empty(), replyTo))
        .thenApply(ApiResponse::accepted);
  }

  private ApiResponse retry(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Optional<String> task = fields.text("task");
    boolean resendsUnknown = fields.flag("resendUnknown", false);
    fields.validate();
    RunId run = RunIds.fromPathOrInvalid(call);
    Optional<Instant> checked =
        !resendsUnknown && join(modules.catalog().roles(call.tenant())).hasSafeDefaults()
            ? requireNoUnknownWrite(run)
            : Optional.empty();
    String by = call.caller().id();
    Function<ActorRef<RunReply>, RunCommand> retry =
        to ->
            new RunCommand.Control(
                Verb.RETRY, by, Optional.empty(), task, Optional.empty(), 0, checked, to);
    return ApiResponse.accepted(join(modules.runs().ask(run, retry)));
  }

  /**
   * Returns the time of the fault that was checked, so that the run can refuse the retry of a later
   * one.
   */
  private Optional<Instant> requireNoUnknownWrite(RunId run) {
    RunView view = join(modules.runs().get(run));
    Optional<String> task =
        view.status() == RunStatus.FAULTED
            ? join(modules.views().findUnknownWrite(run))
            : Optional.empty();
    if (task.isPresent()) {
      throw ProblemException.conflict(
              "The call of %s may have taken effect. Check that in the other system. If it had none, retry with resendUnknown (--resend-unknown)."
                  .formatted(task.get()))
          .withCode(ErrorCode.RESEND_UNCONFIRMED);
    }
    return Optional.of(view.endedAt().orElse(Instant.EPOCH));
  }

  /** Deletes an ended run. One row records who deleted it, and its ID cannot be reused. */
  private ApiResponse delete(ApiCall call) {
    RunId run = RunIds.fromPathOrInvalid(call);
    Optional<String> reason = call.query("reason");
    Optional<String> hold = join(audit.findHold(run.tenant(), run.id()));
    if (hold.isPresent()) {
      throw ProblemException.conflict(
              "This run cannot be deleted because it is under the legal hold " + hold.get() + ".")
          .withCode(ErrorCode.LEGAL_HOLD);
    }
    String by = call.caller().id();
    Function<ActorRef<RunReply>, RunCommand> delete =
        to -> new RunCommand.Control(Verb.DELETE, by, reason, Optional.empty(), to);
    join(modules.runs().askDone(run, delete));
    return ApiResponse.noContent();
  }

  private CompletionStage<ApiResponse> resolve(ApiCall call) {
    RunId run = RunIds.fromPathOrInvalid(call);
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String task = fields.requiredText("task");
    Optional<String> callId = fields.text("call");
    String outcome = fields.requiredChoice("outcome", OUTCOMES);
    Optional<JsonNode> result = fields.any("result");
    String reason = fields.requiredText("reason");
    fields.validate();
    var corrections = new ActionCorrectionService(modules, actions);
    Supplier<Boolean> settle =
        () ->
            corrections.trySettle(
                call, run, callId, ActionCorrection.Verdict.parse(outcome), reason);
    return modules
        .runs()
        .ask(
            run,
            result,
            (storedResult, replyTo) ->
                new RunCommand.Resolve(
                    task, callId, outcome, storedResult, reason, call.caller().id(), replyTo))
        // A run forgets a call that it has settled as unknown, but the record of actions still has
        // it.
        .exceptionallyCompose(
            failure ->
                outcome.equals("retry") || ProblemMapper.toProblem(failure).status() != 409
                    ? CompletableFuture.failedStage(failure)
                    : Blocking.runOnVirtualThread(settle)
                        .thenCompose(
                            isSettled ->
                                isSettled
                                    ? modules.runs().get(run)
                                    : CompletableFuture.failedStage(failure)))
        .thenApply(ApiResponse::accepted);
  }
}
