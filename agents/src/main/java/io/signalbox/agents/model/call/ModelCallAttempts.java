package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderCall;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeChannel;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tries the models of a call's route, each within its budgets, and keeps a log of the attempts. An
 * instance serves one call on one thread.
 */
final class ModelCallAttempts {
  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(15);

  private static final String OUTPUT_LIMIT_HEADER = "Signalbox-Output-Limit";
  private static final int CLIENT_DISCONNECTED = 499;
  private static final Set<Integer> STATUSES_FOR_CALLER =
      Set.of(400, 404, 413, 422, 429, CLIENT_DISCONNECTED, 503, 504);

  private final ModelCallContext context;
  private final ModelDispatcher models;
  private final ModelAccounting accounts;
  private final ModelCallRules rules;
  private final long heldInputTokens;
  private final CallCancellation cancellation;
  private final ResponseIdentity identity;
  private final List<LoggedAttempt> log = new ArrayList<>();
  private Optional<ProviderResult> latest = Optional.empty();
  private Map<String, String> limitHeader = Map.of();
  private Optional<Instant> firstSent = Optional.empty();

  /** An attempt that was made with a model, for the call log. */
  record LoggedAttempt(
      String model,
      ModelCallRecord.Result result,
      Optional<ProviderResult.Consumption> consumption) {}

  ModelCallAttempts(
      ModelCallContext context,
      ModelDispatcher models,
      ModelAccounting accounts,
      ModelCallRules rules,
      long heldInputTokens) {
    this.context = context;
    this.models = models;
    this.accounts = accounts;
    this.rules = rules;
    this.heldInputTokens = heldInputTokens;
    this.cancellation = new CallCancellation(context.channel().map(ExchangeChannel::cancelled));
    this.identity =
        new ResponseIdentity(
            context.reference().map(ModelCallReference::exchange).orElse(context.call().key()),
            context.request().model(),
            accounts.clock().instant());
  }

  List<LoggedAttempt> log() {
    return List.copyOf(log);
  }

  ModelCallResult run(ModelResponseCache cache) {
    return new ReplayedModelCalls(accounts.replays())
        .answer(context, accounts.clock().instant(), log::add)
        .orElseGet(() -> askModels(cache));
  }

  private ModelCallResult askModels(ModelResponseCache cache) {
    String name =
        context
            .origin()
            .replay()
            .flatMap(ReplayMode.ModelTarget::otherModel)
            .filter(_ -> context.request().api() != ModelApi.EMBEDDINGS)
            .orElse(context.request().model());
    boolean isRoute = name.startsWith(ModelRoute.PREFIX);
    ModelRoute named =
        rules.routes().get(isRoute ? name.substring(ModelRoute.PREFIX.length()) : name);
    if (named == null && isRoute) {
      return new ModelCallResult.Failed(
          CallException.error(
                  "validation",
                  404,
                  "Model route \"" + name + "\" does not exist. Create the route or name a model.")
              .withCode(ErrorCode.MODEL_NOT_FOUND),
          Map.of(),
          Optional.empty());
    }
    ModelFallbackRouter.RoutingRequest routing =
        new ModelFallbackRouter.RoutingRequest(
            context.tenant(),
            context.origin().startedBy(),
            named != null
                ? named
                : ModelRoute.direct(
                    models.qualify(context.tenant(), context.request().api(), name)),
            PromptProfile.of(context.request().body()),
            context.call().leaseUntil().minus(LEASE_MARGIN));
    // A replay must show what the model says now, and real calls must not get a replay's replies.
    return context.countsTokens() || context.origin().replay().isPresent()
        ? route(routing)
        : cache.getOrCall(
            routing, context.origin().owner(), context.request(), () -> route(routing));
  }

  private ModelCallResult route(ModelFallbackRouter.RoutingRequest routing) {
    BudgetReservation budgets =
        new BudgetReservation(
            accounts, rules.limits(), context, routing.profile(), heldInputTokens);
    ModelAnswer answer =
        accounts
            .router()
            .execute(
                routing,
                attempt -> {
                  latest = Optional.empty();
                  return context.countsTokens()
                      ? countTokens(attempt)
                      : rejectIncomplete(
                          attempt,
                          budgets.callWithinBudget(
                              attempt, limited -> call(routing.route(), attempt, limited)));
                },
                () -> firstSent.isPresent() || cancellation.isRequested());
    Map<String, String> headers = withLimit(latest.map(ProviderResult::headers).orElse(Map.of()));
    if (answer instanceof ModelAnswer.Text text
        && latest.orElseThrow() instanceof ProviderResult.Answered it) {
      return new ModelCallResult.Answered(
          it.body(), it.reply(), it.remainder(), headers, text.metadata(), text.usage());
    }
    return new ModelCallResult.Failed(
        toOutcome((ModelAnswer.Failed) answer),
        headers,
        latest.flatMap(
            it ->
                it instanceof ProviderResult.Failed failed ? failed.details() : Optional.empty()));
  }

  private ModelAnswer countTokens(ModelFallbackRouter.Attempt attempt) {
    ProviderResult result =
        models.countTokens(providerCall(attempt, context.request(), Optional.empty()));
    latest = Optional.of(result);
    return toAnswer(attempt, result).withUsage(Usage.NONE);
  }

  private ModelAnswer call(
      ModelRoute route, ModelFallbackRouter.Attempt attempt, BudgetReservation.Limited limited) {
    limitHeader =
        limited
            .imposedLimit()
            .map(it -> Map.of(OUTPUT_LIMIT_HEADER, it.toString()))
            .orElse(Map.of());
    // Sent text cannot be retracted, so it is held while another model could still take over.
    Optional<ProviderCall.LiveReceiver> live =
        context
            .channel()
            .filter(
                _ ->
                    context.request().stream()
                        && (route.live() || attempt.last())
                        && !context.inspectsOutput())
            .map(ChannelReceiver::new);
    Instant startedAt = accounts.clock().instant();
    ProviderResult result =
        cancellation
            .run(() -> models.forward(providerCall(attempt, limited.request(), live)))
            .orElseGet(
                () ->
                    new ProviderResult.Failed(
                        new ModelAnswer.Failed(CLIENT_DISCONNECTED, ""),
                        Optional.empty(),
                        Optional.empty(),
                        Map.of()));
    latest = Optional.of(result);
    ModelAnswer answer = toAnswer(attempt, result);
    log.add(
        new LoggedAttempt(
            attempt.target().model(),
            new ModelCallRecord.Result(
                answer instanceof ModelAnswer.Failed it ? it.status() : 200,
                answer instanceof ModelAnswer.Failed it
                    ? it.errorCode().asField()
                    : Optional.empty(),
                startedAt,
                Duration.between(startedAt, accounts.clock().instant()),
                firstSent.map(it -> Duration.between(startedAt, it)),
                result instanceof ProviderResult.Answered it && it.passthrough()),
            result.consumption()));
    return answer;
  }

  private ProviderCall providerCall(
      ModelFallbackRouter.Attempt attempt,
      ClientRequest request,
      Optional<ProviderCall.LiveReceiver> live) {
    return new ProviderCall(
        context.tenant(), attempt.target().model(), request, identity, attempt.timeouts(), live);
  }

  private ModelAnswer toAnswer(ModelFallbackRouter.Attempt attempt, ProviderResult result) {
    return switch (result) {
      case ProviderResult.Answered it -> {
        ObjectNode metadata = Json.object();
        Optional.ofNullable(it.headers().get("Signalbox-Dropped"))
            .ifPresent(dropped -> metadata.put("dropped", dropped));
        if (it.consumed().costMicros().isEmpty() && !context.countsTokens()) {
          metadata.put("priced", false);
        }
        yield new ModelAnswer.Text("", metadata, it.consumed().toUsage());
      }
      case ProviderResult.Failed it when cancellation.isRequested() ->
          new ModelAnswer.Failed(
                  CLIENT_DISCONNECTED,
                  "The call was cancelled, because its client left or its run ended.",
                  Optional.empty(),
                  Optional.empty(),
                  it.failure().drew())
              .withCode(ErrorCode.CLIENT_DISCONNECTED);
      case ProviderResult.Failed it when firstSent.isPresent() && !attempt.last() ->
          it.failure().withCode(ErrorCode.STREAM_INTERRUPTED);
      case ProviderResult.Failed it -> it.failure();
    };
  }

  /**
   * Turns a response into a failure if it was filtered, or ended early below the caller's limit, so
   * that the next model is tried. The last model's response is kept, and so is one that has begun.
   */
  private ModelAnswer rejectIncomplete(ModelFallbackRouter.Attempt attempt, ModelAnswer answer) {
    if (attempt.last()
        || firstSent.isPresent()
        || context.request().api() == ModelApi.EMBEDDINGS
        || !(latest.orElse(null) instanceof ProviderResult.Answered answered)) {
      return answer;
    }
    ModelReply.FinishReason reason = answered.reply().finish().reason();
    boolean incomplete =
        switch (reason) {
          case CONTENT_FILTER, ERROR -> true;
          case LENGTH ->
              ClientCodecs.of(context.request().api())
                  .maxOutputTokens(context.request().body())
                  .filter(limit -> answer.usage().outputTokens() >= limit)
                  .isEmpty();
          case STOP, TOOL_CALLS, REFUSAL, PAUSED -> false;
        };
    return incomplete
        ? new ModelAnswer.Failed(
            422,
            "the model stopped with finish reason " + reason.name().toLowerCase(Locale.ROOT),
            answer.usage())
        : answer;
  }

  private Map<String, String> withLimit(Map<String, String> headers) {
    Map<String, String> all = new HashMap<>(headers);
    all.putAll(limitHeader);
    return all;
  }

  private static Outcome.Failed toOutcome(ModelAnswer.Failed it) {
    // A provider's rejection of the gateway's credentials becomes 502, because the caller's own key
    // is not at fault.
    int status = STATUSES_FOR_CALLER.contains(it.status()) ? it.status() : 502;
    WorkflowError error =
        WorkflowError.standard(
                "communication", status, WorkflowError.COMMUNICATION_TITLE, it.detail(), "")
            .withRetryAfter(it.retryAfter());
    WorkflowError withRule = it.limited().map(limit -> error.withRule(limit.rule())).orElse(error);
    return new Outcome.Failed(
            "communication",
            status,
            it.detail(),
            it.retryAfter(),
            Optional.of(withRule.withCode(it.errorCode())),
            it.limited())
        .withCode(it.errorCode());
  }

  /** Passes a provider's events on to the client. */
  private final class ChannelReceiver implements ProviderCall.LiveReceiver {
    private final ExchangeChannel channel;
    private Map<String, String> headers = Map.of();

    ChannelReceiver(ExchangeChannel channel) {
      this.channel = channel;
    }

    @Override
    public void open(Map<String, String> providerHeaders) {
      headers = withLimit(providerHeaders);
    }

    @Override
    public void send(byte[] events) {
      if (firstSent.isEmpty()) {
        firstSent = Optional.of(accounts.clock().instant());
      }
      channel.send(headers, events);
      headers = Map.of();
    }
  }
}
