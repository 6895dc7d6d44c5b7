package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.tool.RunCommandSender;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.trace.Traces;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes {@code call: model}. It applies guardrails, the response cache, the route, and the
 * budgets for each model that it tries. Call it on a virtual thread.
 */
public final class ModelCallExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(ModelCallExecutor.class);

  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(15);

  private final ModelDispatcher models;
  private final ModelAccounting modelAccounts;
  private final ChatGuardrails chatGuardrails;
  private final RunCommandSender runs;
  private final ModelResponseCache cache = new ModelResponseCache();

  public ModelCallExecutor(
      ModelDispatcher models,
      ModelAccounting modelAccounts,
      GuardrailEnforcer guardrails,
      RunCommandSender runs) {
    this.models = models;
    this.modelAccounts = modelAccounts;
    this.chatGuardrails = new ChatGuardrails(guardrails);
    this.runs = runs;
  }

  /**
   * Executes the call and returns its outcome. Never throws: every failure becomes a failed or
   * unknown outcome.
   */
  public RunCommand.Performed execute(Perform call) {
    Outcome outcome;
    try {
      if (call.arguments().path("request") instanceof ObjectNode request) {
        return Kamon.runWithSpan(
            call.trace().map(Traces::parent).orElseGet(Kamon::currentSpan),
            false,
            () -> chatGuardrails.callGuarded(call, request, it -> route(call, it)));
      }
      outcome = CallException.error("validation", 400, "'request' must be an object");
    } catch (RefusalException e) {
      outcome =
          CallException.error("communication", 503, "The model was not called: " + e.getMessage())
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

  private Outcome route(Perform call, ObjectNode request) {
    String tenant = call.run().tenant();
    String name = call.arguments().path("model").asText();
    ModelCallRules rules = Blocking.await(modelAccounts.rules().of(tenant));
    TenantLimits limits = rules.limits();
    boolean isRoute = name.startsWith(ModelRoute.PREFIX);
    ModelRoute namedRoute =
        rules.routes().get(isRoute ? name.substring(ModelRoute.PREFIX.length()) : name);
    if (namedRoute == null && isRoute) {
      return CallException.error(
              "validation",
              404,
              "Model route \"" + name + "\" does not exist. Create the route or name a model.")
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    // Clients written for OpenAI send a model name without a provider.
    ModelRoute route =
        namedRoute != null
            ? namedRoute
            : ModelRoute.direct(name.contains("/") ? name : "openai/" + name);
    MessageOrigin origin =
        Json.MAPPER.convertValue(call.arguments().get("origin"), MessageOrigin.class);
    ModelFallbackRouter.RoutingRequest routingRequest =
        new ModelFallbackRouter.RoutingRequest(
            tenant,
            origin.startedBy(),
            route,
            PromptProfile.of(request),
            call.leaseUntil().minus(LEASE_MARGIN));
    BudgetReservation reservation =
        new BudgetReservation(modelAccounts, limits, call, origin, routingRequest.profile());
    AtomicInteger charactersSent = new AtomicInteger();
    return cache.getOrCall(
        routingRequest,
        request,
        () ->
            toOutcome(
                modelAccounts
                    .router()
                    .execute(
                        routingRequest,
                        attempt -> {
                          Optional<StreamedOutput> live =
                              request.path("stream").asBoolean()
                                  ? Optional.of(
                                      outputStream(
                                          call, route.live() || attempt.last(), charactersSent))
                                  : Optional.empty();
                          ObjectNode attemptRequest = request.deepCopy();
                          return rejectIncomplete(
                              attempt,
                              request,
                              reservation.callWithinBudget(
                                  attempt,
                                  attemptRequest,
                                  () ->
                                      models.complete(
                                          tenant,
                                          attempt.target().model(),
                                          attemptRequest,
                                          live,
                                          attempt.timeouts())));
                        })));
  }

  /**
   * Returns the receiver of streamed text. Sent text cannot be retracted, so only one attempt
   * streams, and only if no guardrail must check the output first.
   */
  private StreamedOutput outputStream(Perform call, boolean live, AtomicInteger charactersSent) {
    return live
            && charactersSent.get() == 0
            && call.attempt() == 1
            && call.guards().filter(it -> it.inspects(GuardrailStage.OUTPUT)).isEmpty()
        ? new StreamedOutput(
            text ->
                runs.tell(
                    call.run(),
                    new RunCommand.Said(call.key(), charactersSent.getAndAdd(text.length()), text)))
        : new StreamedOutput();
  }

  /**
   * Turns a response into a failure if it was filtered or truncated below the caller's limit, so
   * that the next model is tried. The last model's response is kept.
   */
  private static ModelAnswer rejectIncomplete(
      ModelFallbackRouter.Attempt attempt, JsonNode request, ModelAnswer answer) {
    if (attempt.last() || !(answer instanceof ModelAnswer.Text text)) {
      return answer;
    }
    String reason = text.attached().orElseThrow().at("/choices/0/finish_reason").asText();
    boolean truncated =
        reason.equals("length")
            && ChatFormat.maxOutputTokens(request)
                .filter(maxTokens -> text.usage().outputTokens() >= maxTokens)
                .isEmpty();
    return truncated || reason.equals("content_filter")
        ? new ModelAnswer.Failed(
            422, "the model stopped with finish reason " + reason, text.usage())
        : answer;
  }

  private static Outcome toOutcome(ModelAnswer answer) {
    if (answer instanceof ModelAnswer.Failed it) {
      // A provider's rejection of the gateway's credentials becomes 502, because the caller's own
      // key is not at fault.
      int status =
          Set.of(400, 404, 413, 422, 429, 503, 504).contains(it.status()) ? it.status() : 502;
      Optional<WorkflowError> error =
          Optional.of(
                  WorkflowError.standard(
                          "communication", status, "Communication error", it.detail(), "")
                      .withCode(it.errorCode())
                      .withRetryAfter(it.retryAfter()))
              .map(
                  base ->
                      it.limited()
                          .map(limit -> base.withRule(limit.rule()).withCode(it.errorCode()))
                          .orElse(base));
      Outcome.Failed failure =
          new Outcome.Failed(
              "communication", status, it.detail(), it.retryAfter(), error, it.limited());
      return it.limited().isPresent() ? failure.withCode(it.errorCode()) : failure;
    }
    ModelAnswer.Text text = (ModelAnswer.Text) answer;
    return new Outcome.Succeeded(
        ((ObjectNode) text.attached().orElseThrow()).set("signalbox", text.metadata()),
        text.usage());
  }
}
