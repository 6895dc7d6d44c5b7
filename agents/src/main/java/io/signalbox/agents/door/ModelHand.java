package io.signalbox.agents.door;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.hands.RunDoor;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.model.Load;
import io.signalbox.agents.model.Models;
import io.signalbox.agents.model.Utterance;
import io.signalbox.agents.route.Routing;
import io.signalbox.agents.session.ModelAccounts;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.Curbs;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.WorkflowError;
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
public final class ModelHand {
  private static final Logger LOG = LoggerFactory.getLogger(ModelHand.class);

  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration WAY_BACK = Duration.ofSeconds(15);

  private final Models models;
  private final ModelAccounts payers;
  private final GuardedChat guarded;
  private final RunDoor runs;
  private final ReplyCache cache = new ReplyCache();

  public ModelHand(Models models, ModelAccounts payers, Watch watch, RunDoor runs) {
    this.models = models;
    this.payers = payers;
    this.guarded = new GuardedChat(watch);
    this.runs = runs;
  }

  /**
   * Executes the call and returns its outcome. Never throws: every failure becomes a failed or
   * unknown outcome.
   */
  public RunCommand.Performed carryOut(Perform order) {
    Outcome outcome;
    try {
      if (order.arguments().path("request") instanceof ObjectNode request) {
        return Kamon.runWithSpan(
            order.trace().map(Traces::parent).orElseGet(Kamon::currentSpan),
            false,
            () -> guarded.around(order, request, it -> routed(order, it)));
      }
      outcome = Setback.error("validation", 400, "'request' must be an object");
    } catch (Refusing e) {
      outcome =
          Setback.error("communication", 503, "The model was not called: " + e.getMessage())
              .withCode(ErrorCode.UNAVAILABLE);
    } catch (CancellationException _) {
      outcome =
          new Outcome.Unknown("The gateway stopped during the model call.")
              .withCode(ErrorCode.NODE_LOST);
    } catch (RuntimeException e) {
      LOG.error("Model call {} in run {} failed unexpectedly.", order.key(), order.run(), e);
      outcome =
          Setback.error(
                  "runtime",
                  500,
                  "The model call failed unexpectedly. See the gateway's log for the cause.")
              .withCode(ErrorCode.INTERNAL_ERROR);
    }
    return new RunCommand.Performed(order.key(), order.attempt(), outcome);
  }

  private Outcome routed(Perform order, ObjectNode request) {
    String tenant = order.run().tenant();
    String name = order.arguments().path("model").asText();
    Curbs curbs = Patiently.get(payers.curbs().of(tenant));
    boolean routed = name.startsWith(ModelRoute.PREFIX);
    ModelRoute named =
        curbs.routes().get(routed ? name.substring(ModelRoute.PREFIX.length()) : name);
    if (named == null && routed) {
      return Setback.error(
              "validation",
              404,
              "Model route \"" + name + "\" does not exist. Create the route or name a model.")
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    // Clients written for OpenAI send a model name without a provider.
    ModelRoute route =
        named != null ? named : ModelRoute.to(name.contains("/") ? name : "openai/" + name);
    Origin origin = Json.MAPPER.convertValue(order.arguments().get("origin"), Origin.class);
    Routing.Trip trip =
        new Routing.Trip(
            tenant,
            origin.startedBy(),
            route,
            Load.of(request),
            order.leaseUntil().minus(WAY_BACK));
    Fare fare = new Fare(payers, curbs, order, origin, trip.load());
    AtomicInteger told = new AtomicInteger();
    return cache.around(
        trip,
        request,
        () ->
            outcome(
                payers
                    .routing()
                    .travel(
                        trip,
                        attempt -> {
                          Optional<Utterance> live =
                              request.path("stream").asBoolean()
                                  ? Optional.of(heard(order, route.live() || attempt.last(), told))
                                  : Optional.empty();
                          ObjectNode own = request.deepCopy();
                          return whole(
                              attempt,
                              request,
                              fare.within(
                                  attempt,
                                  own,
                                  () ->
                                      models.complete(
                                          tenant,
                                          attempt.leg().model(),
                                          own,
                                          live,
                                          attempt.pace())));
                        })));
  }

  /**
   * Returns the receiver of streamed text. Sent text cannot be retracted, so only one attempt
   * streams, and only if no guardrail must check the output first.
   */
  private Utterance heard(Perform order, boolean live, AtomicInteger told) {
    return live
            && told.get() == 0
            && order.attempt() == 1
            && order.guards().filter(it -> it.watch(Stage.OUTPUT)).isEmpty()
        ? new Utterance(
            words ->
                runs.tell(
                    order.run(),
                    new RunCommand.Said(order.key(), told.getAndAdd(words.length()), words)))
        : new Utterance();
  }

  /**
   * Turns a response into a failure if it was filtered or truncated below the caller's limit, so
   * that the next model is tried. The last model's response is kept.
   */
  private static ModelAnswer whole(Routing.Attempt attempt, JsonNode request, ModelAnswer answer) {
    if (attempt.last() || !(answer instanceof ModelAnswer.Text text)) {
      return answer;
    }
    String reason = text.attached().orElseThrow().at("/choices/0/finish_reason").asText();
    boolean cut =
        reason.equals("length")
            && Chat.limit(request).filter(most -> text.usage().outputTokens() >= most).isEmpty();
    return cut || reason.equals("content_filter")
        ? new ModelAnswer.Failed(
            422, "the model stopped with finish reason " + reason, text.usage())
        : answer;
  }

  private static Outcome outcome(ModelAnswer answer) {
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
                      .after(it.retryAfter()))
              .map(plain -> it.limited().map(limit -> plain.by(limit.rule())).orElse(plain));
      return new Outcome.Failed(
          "communication", status, it.detail(), it.retryAfter(), error, it.limited());
    }
    ModelAnswer.Text text = (ModelAnswer.Text) answer;
    return new Outcome.Succeeded(
        ((ObjectNode) text.attached().orElseThrow()).set("signalbox", text.metadata()),
        text.usage());
  }
}
