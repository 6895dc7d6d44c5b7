package io.signalbox.agents.model.call;

import io.signalbox.agents.model.provider.ModelClient;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.model.provider.TenantPrices;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.tool.quota.ModelCallRulesSource;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent.MessageReceived;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.run.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Calls a model only if no freeze applies and its budgets cover the maximum cost, and settles the
 * actual usage afterwards. It may block, so call it on a virtual thread.
 *
 * @param maxCallDuration the maximum duration of one call
 */
public record ModelAccounting(
    ModelCallRulesSource rules,
    QuotaAccounting quotas,
    TenantPrices prices,
    TokenEstimateSettings estimate,
    Duration maxCallDuration,
    ModelFallbackRouter router,
    AgentCallLogger callLogger,
    ReplayStore replays,
    InstantSource clock) {
  private static final Duration FREEZE_RETRY_AFTER = Duration.ofMillis(500);

  /** Few calls take longer, and reserving the full limit would exhaust most time budgets. */
  private static final Duration MAX_RESERVED_TIME = Duration.ofMinutes(5);

  private static final Duration LIMITS_TIMEOUT = Duration.ofSeconds(10);

  /** Returns the time that a call reserves. A longer call is charged in full afterwards. */
  long reservedMillis() {
    return Math.min(maxCallDuration.toMillis(), MAX_RESERVED_TIME.toMillis());
  }

  /** Returns the model's answer, or a failure that states why the model was not called. */
  public ModelAnswer callWithinBudget(
      String key, MessageReceived message, ModelRequest request, ModelClient client) {
    Optional<ModelAnswer> recorded =
        message
            .origin()
            .flatMap(MessageOrigin::replay)
            .flatMap(it -> new ReplayedModelCalls(replays).answer(it, message, request));
    if (recorded.isPresent()) {
      return recorded.get();
    }
    ModelClient model = callLogger.logging(message, client);
    String tenant = message.run().tenant();
    ModelCallRules tenantRules;
    try {
      tenantRules =
          rules
              .of(tenant)
              .toCompletableFuture()
              .get(LIMITS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException | TimeoutException e) {
      return new ModelAnswer.Failed(
              503,
              "The model was not called because the tenant's budgets cannot be read: "
                  + e.getMessage())
          .withCode(ErrorCode.UNAVAILABLE);
    }
    TenantLimits tenantLimits = tenantRules.limits();
    Optional<Freeze> freeze = findFreeze(tenantLimits, message);
    if (freeze.isPresent()) {
      return frozenFailure(freeze.get());
    }
    if (!request.agent().model().startsWith(ModelRoute.PREFIX)) {
      return reserveAndCall(tenantLimits, key, message, request, () -> model.generate(request));
    }
    ModelRoute route = tenantRules.routes().get(request.model());
    if (route == null) {
      return new ModelAnswer.Failed(
              422,
              "There is no route of models named "
                  + request.model()
                  + ". Create the route or name a model.")
          .withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    PromptProfile profile =
        new PromptProfile(
            TokenEstimateSettings.size(request),
            !request.tools().isEmpty(),
            request.attachments().anyMatch(it -> it.mediaType().startsWith("image/")),
            false);
    return router.execute(
        new ModelFallbackRouter.RoutingRequest(
            tenant,
            message.origin().map(MessageOrigin::startedBy).orElse(""),
            route,
            profile,
            clock.instant().plus(maxCallDuration)),
        attempt -> {
          ModelRequest attemptRequest = request.forRouteModel(attempt.target(), attempt.timeouts());
          attemptRequest.live().ifPresent(StreamedOutput::clear);
          return reserveAndCall(
              tenantLimits,
              key + "/" + attempt.number(),
              message,
              attemptRequest,
              () -> model.generate(attemptRequest));
        });
  }

  private ModelAnswer reserveAndCall(
      TenantLimits tenantLimits,
      String key,
      MessageReceived message,
      ModelRequest request,
      Supplier<ModelAnswer> model) {
    if (!tenantLimits.mayLimit(message.run().id(), message.origin().flatMap(MessageOrigin::root))) {
      return model.get();
    }
    String tenant = message.run().tenant();
    Bill bill =
        message
            .origin()
            .map(
                it ->
                    bill(tenant, key, message, request)
                        .withAncestors(it.namespaces(), it.root())
                        .paidBy(it.owner()))
            .orElseGet(() -> bill(tenant, key, message, request));
    if (!tenantLimits.hasBudgetFor(bill)) {
      return model.get();
    }
    Optional<Outcome.Failed> refusal = reserve(bill, clock.instant().plus(maxCallDuration));
    if (refusal.isPresent()) {
      Outcome.Failed failure = refusal.get();
      return new ModelAnswer.Failed(
              failure.status(), failure.detail(), failure.retryAfter(), failure.limited())
          .withCode(failure.errorCode());
    }
    return callAndSettle(bill, model);
  }

  /**
   * Reserves quota for a model call, and returns the failure if that is not possible. If the model
   * has no price, each money budget that covers the call reports or refuses it.
   */
  public Optional<Outcome.Failed> reserve(Bill bill, Instant until) {
    String model = bill.path().getOrDefault(Budget.MODEL, "");
    boolean unpriced = usesTokens(model) && prices.forTenant(bill.tenant()).find(model).isEmpty();
    return quotas.reserve(unpriced ? bill.withUnpricedModel(model) : bill, until);
  }

  private static boolean usesTokens(String model) {
    return !model.startsWith("scripted/") && !model.startsWith("a2a/");
  }

  private ModelAnswer callAndSettle(Bill bill, Supplier<ModelAnswer> model) {
    long startedAt = clock.millis();
    // The usage is unknown until the model answers, and it stays unknown if the call is cancelled.
    End end = End.UNKNOWN;
    Optional<QuotaAmounts> actual = Optional.empty();
    try {
      ModelAnswer answer = model.get();
      end = settlement(answer);
      actual = Optional.of(actualAmounts(bill.most(), answer, clock.millis() - startedAt));
      return answer;
    } finally {
      quotas.settle(bill, end, actual);
    }
  }

  private static ModelAnswer frozenFailure(Freeze it) {
    return new ModelAnswer.Failed(
        503,
        it.scope() + " is frozen: " + it.reason(),
        Optional.of(FREEZE_RETRY_AFTER),
        Optional.of(new LimitExceeded(it.rule(), OnLimit.WAIT)));
  }

  private static Optional<Freeze> findFreeze(TenantLimits limits, MessageReceived message) {
    return limits
        .findFreeze(Freeze.AGENT, message.agent().name())
        .or(
            () ->
                message
                    .origin()
                    .flatMap(
                        it ->
                            limits.findFreeze(Caller.named(it.startedBy()).withOwner(it.owner()))))
        .or(
            () ->
                message.origin().stream()
                    .flatMap(it -> it.namespaces().stream())
                    .flatMap(it -> limits.findFreeze(Freeze.NAMESPACE, it).stream())
                    .findFirst());
  }

  private Bill bill(String tenant, String key, MessageReceived message, ModelRequest request) {
    return new Bill(tenant, key, budgetScopes(message, request), maxAmounts(request))
        .withReplay(message.origin().flatMap(MessageOrigin::replay).isPresent());
  }

  private static Map<String, String> budgetScopes(MessageReceived message, ModelRequest request) {
    Map<String, String> scopes = new HashMap<>();
    scopes.put(Budget.RUN, message.run().id());
    scopes.put(Budget.AGENT, message.agent().name());
    scopes.put(Budget.MODEL, request.agent().model());
    message
        .origin()
        .ifPresent(
            it -> {
              scopes.put(Budget.KEY, it.startedBy());
              it.namespaces().stream().findFirst().ifPresent(n -> scopes.put(Budget.NAMESPACE, n));
            });
    return scopes;
  }

  private QuotaAmounts maxAmounts(ModelRequest request) {
    String model = request.agent().model();
    if (!usesTokens(model)) {
      return new QuotaAmounts(1, 0, 0, reservedMillis());
    }
    var usage = estimate.estimate(request);
    return new QuotaAmounts(
        1,
        usage.inputTokens() + usage.outputTokens(),
        prices
            .forTenant(request.tenant())
            .maxCostMicros(model, usage.inputTokens(), usage.outputTokens()),
        reservedMillis());
  }

  /** If a provider reports no usage, the whole reservation is charged. */
  private static QuotaAmounts actualAmounts(
      QuotaAmounts reserved, ModelAnswer answer, long elapsedMillis) {
    var usage = answer.usage();
    long tokens = usage.inputTokens() + usage.outputTokens();
    return tokens == 0
        ? new QuotaAmounts(1, reserved.tokens(), reserved.costMicros(), elapsedMillis)
        : new QuotaAmounts(1, tokens, usage.costMicros(), elapsedMillis);
  }

  /** A rejected call used nothing. The usage of an interrupted call is unknown. */
  private static End settlement(ModelAnswer answer) {
    return switch (answer) {
      case ModelAnswer.Text _, ModelAnswer.ToolCalls _ -> End.DONE;
      case ModelAnswer.Failed it when it.drew().isPresent() -> End.DONE;
      case ModelAnswer.Failed it ->
          switch (it.status()) {
            case 408, 500, 502, 504 -> End.UNKNOWN;
            default -> End.FAILED;
          };
    };
  }
}
