package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeChannel;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.model.ModelNames;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes {@code call: model}. It obtains the request, applies the guardrails, has the route's
 * models answer, records the call, and hands the response to the waiting client. Call it on a
 * virtual thread.
 */
public final class ModelCallExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(ModelCallExecutor.class);

  private final ModelDispatcher models;
  private final ModelAccounting modelAccounts;
  private final ModelGuardrails guardrails;
  private final ThreadStore threads;
  private final LiveExchanges exchanges;
  private final TranscriptAnalyzer transcripts;
  private final PlanningCallCache plans;
  private final ModelResponseCache cache = new ModelResponseCache();

  public ModelCallExecutor(
      ModelDispatcher models,
      ModelAccounting modelAccounts,
      GuardrailEnforcer guardrails,
      ThreadStore threads,
      LiveExchanges exchanges,
      TranscriptAnalyzer transcripts) {
    this.transcripts = transcripts;
    this.models = models;
    this.modelAccounts = modelAccounts;
    this.guardrails = new ModelGuardrails(guardrails);
    this.threads = threads;
    this.exchanges = exchanges;
    this.plans = new PlanningCallCache(modelAccounts.clock(), it -> executeSafely(it).outcome());
  }

  /** Executes the call and reports its outcome. Every failure becomes an outcome. */
  public void execute(Perform call, Consumer<RunCommand.Performed> report) {
    exchanges.whileCalling(
        () ->
            report.accept(
                Kamon.runWithSpan(
                    call.trace().map(Traces::parent).orElseGet(Kamon::currentSpan),
                    false,
                    () -> executeSafely(call))));
  }

  private RunCommand.Performed executeSafely(Perform call) {
    Outcome outcome;
    try {
      releaseLostAttempt(call);
      return execute(open(call));
    } catch (CallException e) {
      outcome = e.outcome();
    } catch (RefusalException e) {
      outcome =
          e.refusal() instanceof Refusal.Invalid
              ? CallException.error("validation", 400, e.refusal().detail())
              : CallException.error(
                      "communication", 503, "The model call failed: " + e.getMessage())
                  .withCode(ErrorCode.UNAVAILABLE);
    } catch (CancellationException _) {
      // Nodes that predate error codes recognize a lost node by the words "the gateway stopped".
      outcome =
          new Outcome.Unknown("The model call was interrupted because the gateway stopped.")
              .withCode(ErrorCode.NODE_LOST);
    } catch (RuntimeException e) {
      LOG.error("Model call {} in run {} failed unexpectedly.", call.key(), call.run(), e);
      outcome =
          CallException.error(
                  "runtime",
                  500,
                  "The model call failed unexpectedly. See the gateway's log for the cause.")
              .withCode(ErrorCode.INTERNAL_ERROR);
    }
    return new RunCommand.Performed(call.key(), call.attempt(), outcome);
  }

  /** An executor that died could not settle, so its attempt still occupies concurrency limits. */
  private void releaseLostAttempt(Perform call) {
    if (call.doubted()) {
      modelAccounts.quotas().abandon(call.run().tenant(), call.key() + "/" + (call.attempt() - 1));
    }
  }

  /** Obtains the request from the call's arguments, from the waiting client or from the store. */
  private ModelCallContext open(Perform call) throws CallException {
    if (!(call.arguments().path("request") instanceof ObjectNode argument)) {
      throw CallException.failed("validation", 400, "'request' must be an object");
    }
    String model = call.arguments().path("model").asText();
    MessageOrigin origin =
        Json.MAPPER.convertValue(call.arguments().get("origin"), MessageOrigin.class);
    Optional<ModelCallReference> reference = ModelCallReference.find(argument);
    if (reference.isEmpty()) {
      return new ModelCallContext(
          call, origin, inlineRequest(model, argument), reference, Optional.empty());
    }
    Optional<ExchangeChannel> channel = exchanges.find(call.run(), reference.get(), call.attempt());
    Optional<ClientRequest> attached = channel.flatMap(ExchangeChannel::attach);
    if (attached.isEmpty() && needsClient(call.run(), reference.get())) {
      throw CallException.failed(
              "communication", 499, "The model was not called, because no client waits any more.")
          .withCode(ErrorCode.CLIENT_DISCONNECTED);
    }
    ClientRequest request =
        attached
            .or(
                () ->
                    threads.loadRequest(
                        call.run().tenant(), origin.owner(), reference.get().stored()))
            .flatMap(it -> addressTo(model, reference.get().api(), it))
            .orElseThrow(
                () ->
                    CallException.failed(
                            "communication",
                            503,
                            "The request's content is not stored. Send the request again.")
                        .withCode(ErrorCode.UNAVAILABLE));
    return new ModelCallContext(
        call, origin, request, reference, channel.filter(_ -> attached.isPresent()));
  }

  /** Such an exchange has the id of its run. A fork has another id and never had a client. */
  static boolean needsClient(RunId run, ModelCallReference reference) {
    return reference.delivery() == ModelCallReference.Delivery.ONCE
        && reference.exchange().equals(run.id());
  }

  /**
   * Gives a request the model that its run has permitted, or returns empty if the run checked
   * another request. The run adds the provider to a bare name if only one provider is permitted.
   */
  static Optional<ClientRequest> addressTo(String model, ModelApi api, ClientRequest request) {
    boolean isMeant =
        request.model().equals(model)
            || ModelNames.candidates(api, request.model()).contains(model);
    return isMeant && request.api() == api
        ? Optional.of(
            new ClientRequest(api, model, request.stream(), request.body(), request.headers()))
        : Optional.empty();
  }

  /** A workflow's request is in OpenAI's format, and its result is always a whole response. */
  private static ClientRequest inlineRequest(String model, ObjectNode request) {
    ObjectNode body =
        Json.object().<ObjectNode>setAll(request).remove(List.of("stream", "stream_options"));
    return new ClientRequest(
        ChatFormat.isEmbeddingRequest(request) ? ModelApi.EMBEDDINGS : ModelApi.CHAT,
        model,
        false,
        RawJson.of(body.put("model", model)),
        Map.of());
  }

  private RunCommand.Performed execute(ModelCallContext context) {
    Perform call = context.call();
    ModelCallRules rules = Blocking.await(modelAccounts.rules().of(call.run().tenant()));
    ModelCallReport report = new ModelCallReport(context, threads, modelAccounts.clock());
    ModelGuardrails.Checked<ClientRequest> input = guardrails.checkRequest(context);
    if (input.refusal().isPresent()) {
      return performed(call, report.failed(input.refusal().get(), List.of()), input.report());
    }
    ModelCallAttempts attempts =
        new ModelCallAttempts(
            context.withRequest(input.content()),
            models,
            modelAccounts,
            rules,
            rules.limits().mayLimit(call.run().id(), context.origin().root())
                ? heldInputTokens(context)
                : 0);
    ReplyTaintReporter taint =
        new ReplyTaintReporter(
            context.withRequest(input.content()), transcripts, threads, plans.plannerFor(context));
    ModelCallResult result = attempts.run(cache);
    if (rules.governsLocalCalls()) {
      result = localCalls(context).align(result);
    }
    if (!(result instanceof ModelCallResult.Answered answered)) {
      return performed(
          call, report.failed((ModelCallResult.Failed) result, attempts.log()), input.report());
    }
    ModelGuardrails.Checked<ObjectNode> output = guardrails.checkResponse(context, answered.body());
    // A stream may have events that the inspected body lacks, so the client gets it made anew.
    boolean isUnchanged =
        output.content() == answered.body()
            && !(context.request().stream() && ModelGuardrails.readsResponse(context));
    Outcome outcome =
        output.refusal().isPresent()
            ? report.failed(output.refusal().get(), attempts.log())
            : localCalls(context)
                .addTo(
                    report.succeeded(
                        isUnchanged ? answered : answered.withBody(output.content()),
                        attempts.log(),
                        output.report()),
                    output.content(),
                    rules.hasLocalRules());
    return performed(
        call,
        taint.addTo(outcome, answered.reply()),
        GuardedCallExecutor.mergeReports(input.report(), output.report()));
  }

  private LocalCallReporter localCalls(ModelCallContext context) {
    return new LocalCallReporter(
        context, context.reference().filter(exchanges::appliesDecisions).isPresent());
  }

  private long heldInputTokens(ModelCallContext context) {
    return HeldInputEstimator.tokens(
        context.request(),
        id ->
            threads
                .findByClientId(context.tenant(), context.origin().owner(), id)
                .map(ThreadStore.PastCall::call));
  }

  private static RunCommand.Performed performed(
      Perform call, Outcome outcome, Optional<GuardrailReport> findings) {
    return new RunCommand.Performed(call.key(), call.attempt(), outcome, findings);
  }
}
