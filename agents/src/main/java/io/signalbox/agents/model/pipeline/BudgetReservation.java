package io.signalbox.agents.model.pipeline;

import io.signalbox.agents.model.provider.ModelPrice;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.provider.TenantPrices;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.CallBudget;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;

/**
 * Reserves the maximum cost of one attempt in its budgets, and settles what the attempt consumed.
 * An instance serves one attempt on one thread.
 */
final class BudgetReservation implements AutoCloseable {
  /**
   * A larger reservation needs this many times its size, so that a few calls cannot keep all others
   * from a budget that they will hardly use.
   */
  private static final int HEADROOM = 4;

  private static final long LOST_OUTPUT_TOKENS = 1000;
  private static final long LOST_MILLIS = 30_000;

  private final CallBudget quotas;
  private Optional<Bill> reserved = Optional.empty();
  private Optional<Integer> limit = Optional.empty();
  private End end = End.FAILED;
  private Optional<QuotaAmounts> actual = Optional.empty();

  BudgetReservation(CallBudget quotas) {
    this.quotas = quotas;
  }

  /** Reserves the largest output that the budgets allow, or returns why they allow none. */
  Optional<ModelAnswer.Failed> reserve(
      ModelCall<?, ?> call, Attempt attempt, TenantLimits limits, TenantPrices prices) {
    ModelCaller caller = call.caller();
    if (!limits.mayLimit(caller.origin().run().orElse(""), caller.scopes().root())) {
      return Optional.empty();
    }
    ModelPriceTable table = prices.forTenant(caller.origin().tenant());
    for (Iterator<Integer> lower = call.lowerLimits(attempt).iterator();
        ;
        limit = Optional.of(lower.next())) {
      Bill bill = bill(caller, attempt, call.demand(attempt, limit), table);
      if (!limits.hasBudgetFor(bill)) {
        return Optional.empty();
      }
      Optional<Outcome.Failed> refusal =
          quotas.reserve(lower.hasNext() ? bill.withHeadroom(HEADROOM) : bill, caller.leaseUntil());
      if (refusal.isEmpty()) {
        reserved = Optional.of(bill);
        return Optional.empty();
      }
      Outcome.Failed it = refusal.get();
      if (!lower.hasNext() || it.limited().isEmpty()) {
        return Optional.of(
            new ModelAnswer.Failed(it.status(), it.detail(), it.retryAfter(), it.limited())
                .withCode(it.errorCode()));
      }
    }
  }

  /** If the model has no price, each money budget that covers the call reports or refuses it. */
  private static Bill bill(
      ModelCaller caller, Attempt attempt, AttemptDemand demand, ModelPriceTable prices) {
    String model = attempt.target().model();
    Optional<ModelPrice> price = prices.find(model);
    Optional<Long> cost =
        demand
            .fixedCostMicros()
            .or(
                () ->
                    price.map(it -> it.maxCostMicros(demand.inputTokens(), demand.outputTokens())));
    Bill bill =
        caller
            .bill(
                attempt.number(),
                model,
                new QuotaAmounts(
                    1,
                    demand.inputTokens() + demand.outputTokens(),
                    cost.orElse(0L),
                    demand.time().toMillis()))
            .withEstimate(estimate(demand, price));
    return cost.isPresent() ? bill : bill.withUnpricedModel(model);
  }

  /** Returns what a lost attempt counts. A reservation assumes about twice the usual input. */
  private static QuotaAmounts estimate(AttemptDemand demand, Optional<ModelPrice> price) {
    TokenUsage tokens =
        TokenUsage.of(
            Math.ceilDiv(demand.inputTokens(), 2),
            Math.min(demand.outputTokens(), LOST_OUTPUT_TOKENS));
    return new QuotaAmounts(
        1,
        tokens.input() + tokens.output(),
        demand.fixedCostMicros().or(() -> price.map(it -> it.costMicros(tokens))).orElse(0L),
        Math.min(demand.time().toMillis(), LOST_MILLIS));
  }

  /** Returns the output limit that the budgets impose on the request. */
  Optional<Integer> limit() {
    return limit;
  }

  /** Notes that the request leaves, so that its usage is unknown until it has ended. */
  void markSent() {
    end = End.UNKNOWN;
  }

  /** Notes what the provider may bill. An attempt that it refused or never got is refunded. */
  void markEnded(Optional<ProviderResult.Consumption> consumption, Duration latency) {
    end = consumption.isPresent() ? End.DONE : End.FAILED;
    Usage usage = consumption.map(ProviderResult.Consumption::toUsage).orElse(Usage.NONE);
    actual =
        Optional.of(
            new QuotaAmounts(
                1,
                usage.inputTokens() + usage.outputTokens(),
                usage.costMicros(),
                latency.toMillis()));
  }

  @Override
  public void close() {
    reserved.ifPresent(it -> quotas.settle(it, end, actual));
  }
}
