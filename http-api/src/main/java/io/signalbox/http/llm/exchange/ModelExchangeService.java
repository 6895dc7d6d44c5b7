package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.jobs.ModelRequestFingerprint;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.llm.pending.ModelRequestHold;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TranslationLosses;
import io.signalbox.protocol.llm.codec.ClientResponses;
import io.signalbox.protocol.llm.exchange.ExchangeResult;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.ResponseIdentity;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ModelCallReference.Delivery;
import io.signalbox.protocol.thread.ModelCallReference.StoredResponse;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;

/**
 * Starts model and agent calls, either inside a job or as runs of their own, and delivers their
 * responses. A response's tool calls and final events are sent only after its outcome is
 * journalled, so a client never acts on a response that could still be lost.
 */
public record ModelExchangeService(
    JobService jobs,
    ThreadStore threads,
    LiveExchanges live,
    ClientConnections connections,
    InstantSource clock) {

  /**
   * Serves one request on a virtual thread, which lives until the call has ended. The stage
   * completes earlier if the response is streamed.
   *
   * @param admission parses and authorizes the request; it may block
   */
  public CompletionStage<ApiResponse> serve(ApiCall call, Supplier<AdmittedRequest> admission) {
    CompletableFuture<ApiResponse> response = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            exchange(call, admission.get(), response);
          } catch (RuntimeException | Error e) {
            response.completeExceptionally(e);
          }
        });
    return response;
  }

  private void exchange(
      ApiCall call, AdmittedRequest admitted, CompletableFuture<ApiResponse> response) {
    boolean counts = admitted.form() == AdmittedRequest.Form.TOKEN_COUNT;
    if (admitted.isForAgent() && (counts || admitted.request().api() == ModelApi.EMBEDDINGS)) {
      throw ModelProblems.invalidParameter("model", "names an agent, which can only be messaged");
    }
    // A token count has no effect to recover, so it does not take up one of a job's calls.
    boolean inJob = JobService.isJobRequest(call) && !counts;
    Delivery delivery =
        inJob
            ? Delivery.JOB
            : call.seed().isPresent() && !counts ? Delivery.IDEMPOTENT : Delivery.ONCE;
    RunId run =
        inJob
            ? JobService.runId(call)
            : jobs.starter().newRunId(call.tenant(), call.seed().filter(_ -> !counts), true);
    String id = inJob ? TimeOrderedIds.generate(clock.millis()) : run.id();
    ModelExchange exchange =
        new ModelExchange(
            admitted,
            new ResponseIdentity(id, admitted.request().model(), clock.instant()),
            response,
            delivery);
    exchange.addHeader("Signalbox-Run", run.id());
    exchange.addHeader("Signalbox-Recalled", "false");
    Target target = new Target(run, id, delivery);

    Optional<ModelRequestHold> hold =
        inJob ? ModelRequestHold.find(jobs, threads, call, admitted.request()) : Optional.empty();
    // A request that is held can be stored only when it has its tool results.
    Optional<JsonNode> input =
        hold.isEmpty() ? Optional.of(store(call, admitted, target, exchange)) : Optional.empty();

    CompletionStage<Done> closed = exchange.closed();
    live.register(run, id, exchange, exchange::abort, closed);
    connections.watch(call.request(), exchange::isSilent, exchange::onClientGone, closed);
    boolean hasOutcome = false;
    try {
      AdmittedRequest complete = hold.map(it -> await(it, admitted, exchange)).orElse(admitted);
      JsonNode with = input.orElseGet(() -> store(call, complete, target, exchange));
      // A request with an idempotency key joins its run, so it can be resent until that has ended.
      if (admitted.isForAgent() && delivery != Delivery.IDEMPOTENT) {
        exchange.setAgentRun(Optional.of(run));
      }
      Concluded concluded =
          inJob
              ? askInJob(call, complete, with, exchange)
              : askInOwnRun(call, run, complete, with, exchange);
      hasOutcome = true;
      if (admitted.isForAgent()) {
        exchange.setAgentRun(Optional.of(agentRun(run, concluded.call())));
      }
      exchange.cancel();
      deliver(run, complete, concluded, exchange);
    } catch (RuntimeException | Error e) {
      ProblemException problem = ProblemMapper.toProblem(e);
      if ((!hasOutcome && AgentFailures.isRefusal(problem))
          || exchange
              .agentRun()
              .filter(it -> AgentFailures.endedWithoutTools(jobs.modules(), it))
              .isPresent()) {
        exchange.setAgentRun(Optional.empty());
      }
      exchange.fail(problem.withMember("run", TextNode.valueOf(run.id())));
    }
  }

  /** The run that makes a call, and the id of the call's exchange. */
  private record Target(RunId run, String exchange, Delivery delivery) {}

  private static AdmittedRequest await(
      ModelRequestHold hold, AdmittedRequest admitted, ModelExchange exchange) {
    ClientRequest complete =
        hold.await(
            forApproval -> {
              exchange.requireClient();
              exchange.keepAlive(forApproval && admitted.request().stream());
            });
    exchange.requireClient();
    return admitted.withRequest(complete);
  }

  /** Stores the request, offers it to the executor, and returns the input of the call. */
  private JsonNode store(
      ApiCall call, AdmittedRequest admitted, Target target, ModelExchange exchange) {
    boolean counts = admitted.form() == AdmittedRequest.Form.TOKEN_COUNT;
    boolean inline = !admitted.isForAgent() && !live.isSupportedByAllNodes();
    ThreadStore.Receipt receipt =
        counts || inline || admitted.isForAgent()
            ? new ThreadStore.Receipt(
                new StoredRequest("", ""), CompletableFuture.completedStage(Done.getInstance()))
            : threads.store(
                new ThreadStore.Submission(
                    target.run(),
                    call.caller().id(),
                    admitted.threadName(),
                    admitted.request(),
                    admitted.keepContent()));
    TranslationLosses losses = new TranslationLosses();
    JsonNode input =
        admitted.isForAgent()
            ? AgentExchanges.input(call, admitted.request())
            : inline
                ? InlineModelCalls.input(call.caller().id(), admitted, losses)
                : Json.object()
                    .put("model", admitted.request().model())
                    .set(
                        "request",
                        new ModelCallReference(
                                admitted.request().api(),
                                receipt.reference(),
                                target.exchange(),
                                live.node(),
                                target.delivery(),
                                admitted.keepContent() || target.delivery() == Delivery.JOB,
                                counts,
                                admitted.tags())
                            .toRequest());
    exchange.offer(admitted.request(), receipt.durable());
    if (!receipt.reference().thread().isEmpty()) {
      exchange.addHeader("Signalbox-Thread", receipt.reference().thread());
    }
    if (!losses.names().isEmpty()) {
      exchange.addHeader("Signalbox-Dropped", String.join(", ", losses.names()));
    }
    return input;
  }

  /** The journalled outcome of a call, and its number in its job, or 0. */
  private record Concluded(Outcome outcome, long call) {}

  private Concluded askInOwnRun(
      ApiCall call, RunId run, AdmittedRequest admitted, JsonNode input, ModelExchange exchange) {
    CompletionStage<RunView> settled =
        jobs.starter()
            .startAs(
                call, run, workflow(admitted, input), Optional.of(ChatFormat.MAX_CALL_DURATION));
    return new Concluded(follower(run, admitted, exchange).followRun(settled), 0);
  }

  private Concluded askInJob(
      ApiCall call, AdmittedRequest admitted, JsonNode input, ModelExchange exchange) {
    ModelRequestFingerprint fingerprint =
        ModelRequestFingerprint.of(admitted.request(), clock.instant());
    RunReply.IsCall accepted =
        jobs.submit(
            call,
            new JobRequest.Model(
                admitted.request().model(),
                fingerprint.digest(),
                admitted.isForAgent() ? workflow(admitted, input).toChildWorkflowJson() : input,
                fingerprint.recentCalls(),
                fingerprint.formerDigest(),
                Optional.of(fingerprint.conversation()),
                Optional.empty()),
            JobService.FAILOVER_TIMEOUT);
    exchange.addHeader("Signalbox-Recalled", String.valueOf(accepted.recalled()));
    if (admitted.isForAgent()) {
      exchange.setAgentRun(Optional.of(agentRun(JobService.runId(call), accepted.call())));
    }
    return new Concluded(
        follower(JobService.runId(call), admitted, exchange).followCall(accepted), accepted.call());
  }

  private static RunStarter.StartRequest workflow(AdmittedRequest admitted, JsonNode input) {
    return admitted.isForAgent()
        ? AgentExchanges.startRequest(input)
        : RunStarter.StartRequest.builtin("ask-model", input);
  }

  private ModelCallFollower follower(RunId run, AdmittedRequest admitted, ModelExchange exchange) {
    return new ModelCallFollower(jobs.modules().runs(), run, admitted, exchange);
  }

  private void deliver(
      RunId run, AdmittedRequest admitted, Concluded concluded, ModelExchange exchange) {
    if (!(concluded.outcome() instanceof Outcome.Succeeded ok)) {
      throw ModelProblems.fromOutcome(
          concluded.outcome(), exchange.result().flatMap(ExchangeResult::failure));
    }
    Optional<StoredResponse> stored = StoredResponse.find(ok.result());
    Optional<ExchangeResult> own =
        exchange
            .result()
            .filter(it -> stored.map(StoredResponse::id).equals(Optional.of(it.responseId())));
    if (own.isPresent()) {
      exchange.complete(own.get().headers(), own.get().remainder());
      return;
    }
    if (exchange.hasSentEvents()) {
      throw ModelProblems.streamBroken(ModelExchange.REPEATED);
    }
    ClientRequest request = admitted.request();
    ResponseIdentity identity =
        new ResponseIdentity(
            InlineExchangeFinder.exchangeId(run, concluded.call()),
            request.model(),
            clock.instant());
    JsonNode body =
        stored.isPresent()
            ? load(run, stored.get(), ok.result())
            : admitted.isForAgent()
                ? AgentExchanges.completion(
                    identity, ok.result(), agentUsage(run, concluded.call()))
                : ok.result();
    byte[] bytes =
        ClientResponses.replay(
            request, identity, stored.map(StoredResponse::api).orElse(ModelApi.CHAT), body);
    exchange.complete(Map.of(), ByteString.fromArrayUnsafe(bytes));
  }

  private JsonNode load(RunId run, StoredResponse stored, JsonNode result) {
    JsonNode body =
        threads
            .loadResponse(run.tenant(), stored.thread(), stored.id())
            .orElseThrow(
                () ->
                    ProblemException.of(
                        410,
                        "gone",
                        "The model has answered this request, but the response was not kept or"
                            + " has been erased. Use a new job or idempotency key to ask again."));
    boolean showsMetadata = stored.api() == ModelApi.CHAT || stored.api() == ModelApi.EMBEDDINGS;
    return showsMetadata && body instanceof ObjectNode it
        ? Json.object().<ObjectNode>setAll(it).set("signalbox", result.get("signalbox"))
        : body;
  }

  /** In a job, an agent works in a child run that is named after the call. */
  private static RunId agentRun(RunId run, long call) {
    return call == 0 ? run : new RunId(run.tenant(), run.id() + "-" + call);
  }

  /** An agent's reply has no usage, so that of its run is reported. */
  private Usage agentUsage(RunId run, long call) {
    return Blocking.await(
        jobs.modules()
            .runs()
            .get(agentRun(run, call))
            .thenApply(RunView::usage)
            .exceptionally(_ -> Usage.NONE));
  }
}
