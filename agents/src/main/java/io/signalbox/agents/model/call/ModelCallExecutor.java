package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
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
import io.signalbox.protocol.thread.ModelCallRecorder;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the model calls of clients and workflows. It obtains the request, takes it through the
 * pipeline, and turns every failure into an outcome. Call it on a virtual thread.
 */
public final class ModelCallExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(ModelCallExecutor.class);

  private final ModelPipeline pipeline;
  private final ThreadStore threads;
  private final LiveExchanges exchanges;
  private final ClientModelCall.Shared shared;

  public ModelCallExecutor(
      ModelDispatcher models,
      ModelCallServices services,
      GuardrailEnforcer guardrails,
      ThreadStore threads,
      LiveExchanges exchanges,
      TranscriptAnalyzer transcripts) {
    this.pipeline = services.pipeline();
    this.threads = threads;
    this.exchanges = exchanges;
    var guards = new ModelGuardrails(guardrails, tenant -> pipeline.rules(tenant).toolLocations());
    var responses = new ModelResponseCache();
    var plans =
        new PlanningCallCache(pipeline.clock(), it -> execute(it, pipeline.callLog()).outcome());
    this.shared =
        new ClientModelCall.Shared(
            services, models, guards, responses, threads, transcripts, plans);
  }

  /** Executes a call that a run has journalled, and reports its outcome. */
  public void executeForRun(Perform call, Consumer<RunCommand.Performed> report) {
    var _ =
        exchanges.countAsCall(
            () -> {
              report.accept(execute(call, pipeline.callLog()));
              return call;
            });
  }

  /** Executes a call, and never throws. The recorder gets all its attempts at once, at the end. */
  public RunCommand.Performed execute(Perform call, ModelCallRecorder recorder) {
    try (var _ = Traces.enter(call.run(), call.trace())) {
      return pipeline.withAccountOf(recorder, () -> executeSafely(call, recorder));
    }
  }

  private RunCommand.Performed executeSafely(Perform call, ModelCallRecorder recorder) {
    Outcome outcome;
    try {
      releaseLostAttempt(call);
      return executeOpened(open(call), recorder);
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
      String detail = "The model call failed unexpectedly. See the gateway's log for the cause.";
      outcome = CallException.error("runtime", 500, detail).withCode(ErrorCode.INTERNAL_ERROR);
    }
    return new RunCommand.Performed(call.key(), call.attempt(), outcome);
  }

  /** An executor that died could not settle, so its attempt still occupies concurrency limits. */
  private void releaseLostAttempt(Perform call) {
    if (call.doubted()) {
      pipeline.quotas().abandon(call.run().tenant(), call.key() + "/" + (call.attempt() - 1));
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
    String tenant = call.run().tenant();
    var found =
        attached
            .or(() -> threads.loadRequest(tenant, origin.owner(), reference.get().stored()))
            .flatMap(it -> addressTo(model, reference.get().api(), it));
    if (found.isEmpty()) {
      String detail = "The request's content is not stored. Send the request again.";
      throw CallException.failed("communication", 503, detail).withCode(ErrorCode.UNAVAILABLE);
    }
    ClientRequest request = found.get();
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
        ? Optional.of(request.withModel(model))
        : Optional.empty();
  }

  /** A workflow's request is in OpenAI's format, and its result is always a whole response. */
  private static ClientRequest inlineRequest(String model, ObjectNode request) {
    ObjectNode body =
        Json.object().<ObjectNode>setAll(request).remove(List.of("stream", "stream_options"));
    ModelApi api = ChatFormat.isEmbeddingRequest(request) ? ModelApi.EMBEDDINGS : ModelApi.CHAT;
    return new ClientRequest(api, model, false, RawJson.of(body.put("model", model)), Map.of());
  }

  private RunCommand.Performed executeOpened(ModelCallContext context, ModelCallRecorder recorder) {
    ModelCallRules rules = pipeline.rules(context.tenant());
    ModelGuardrails.Checked<ClientRequest> input = shared.guardrails().checkRequest(context);
    SpanContentGate spans = new SpanContentGate();
    try (ModelCallReport report = new ModelCallReport(context, recorder, pipeline.clock())) {
      ClientModelCall call = new ClientModelCall(shared, rules, context, input, report);
      return spans.apply(() -> pipeline.execute(call, rules.limits(), report));
    } finally { // Content that may not be stored is not exported either.
      spans.decide(
          rules.keepsContent(context.request().model())
              && context.reference().map(ModelCallReference::keepResponse).orElse(true));
    }
  }
}
