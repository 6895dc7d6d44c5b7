package io.signalbox.agents.model.call;

import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reserves the maximum cost of a model call against the budgets and settles the actual usage
 * afterwards.
 *
 * <p>A request without an output limit may take everything that the model can write. If a budget
 * has too little left for that, the request gets a lower limit, which the response announces.
 *
 * @param heldInputTokens the input that the provider adds from earlier responses
 */
record BudgetReservation(
    ModelAccounting modelAccounts,
    TenantLimits limits,
    ModelCallContext context,
    PromptProfile requestSize,
    long heldInputTokens) {

  /** Assumed for a model whose maximum is not known. */
  private static final int LARGEST_OUTPUT = 128_000;

  /** A request is refused instead of being limited to less than this. */
  private static final int SMALLEST_IMPOSED_LIMIT = 4_096;

  /**
   * A larger reservation needs this many times its size, so that a few calls cannot keep all others
   * from a budget that they will hardly use.
   */
  private static final int HEADROOM = 4;

  /**
   * The request to send.
   *
   * @param imposedLimit the output limit, if the gateway chose it
   */
  record Limited(ClientRequest request, Optional<Integer> imposedLimit) {}

  /** An output size to reserve, and whether the request must be limited to it. */
  private record Offer(int tokens, boolean imposed) {}

  /** Calls the model within its budgets and within the output limit of its route. */
  ModelAnswer callWithinBudget(
      ModelFallbackRouter.Attempt attempt, Function<Limited, ModelAnswer> model) {
    List<Offer> offers = offers(attempt.target());
    for (int i = 0; ; i++) {
      Offer offer = offers.get(i);
      boolean isLast = i == offers.size() - 1;
      Optional<Bill> bill =
          !limits.mayLimit(context.call().run().id(), context.origin().root())
              ? Optional.empty()
              : Optional.of(estimateBill(attempt, offer.tokens())).filter(limits::hasBudgetFor);
      if (bill.isEmpty()) {
        return model.apply(limit(offer));
      }
      Optional<Outcome.Failed> refusal =
          modelAccounts.reserve(
              isLast ? bill.get() : bill.get().withHeadroom(HEADROOM), context.call().leaseUntil());
      if (refusal.isEmpty()) {
        return callAndSettle(bill.get(), () -> model.apply(limit(offer)));
      }
      Outcome.Failed it = refusal.get();
      if (isLast || it.limited().isEmpty()) {
        return new ModelAnswer.Failed(it.status(), explain(it), it.retryAfter(), it.limited())
            .withCode(it.errorCode());
      }
    }
  }

  /** Returns the output sizes to try, largest first. */
  private List<Offer> offers(ModelRoute.Target target) {
    ClientRequest request = context.request();
    if (request.api() == ModelApi.EMBEDDINGS) {
      return List.of(new Offer(0, false));
    }
    OutputDemand demand = new OutputDemand(request);
    Optional<Integer> requested = demand.limit();
    Optional<Integer> lower =
        target.maxOutputTokens().filter(it -> it < requested.orElse(Integer.MAX_VALUE));
    if (lower.isPresent() || requested.isPresent()) {
      return List.of(new Offer(lower.orElseGet(requested::get), lower.isPresent()));
    }
    Optional<Integer> known =
        modelAccounts.prices().forTenant(context.tenant()).maxOutputTokens(target.model());
    int largest = Math.max(known.orElse(LARGEST_OUTPUT), demand.largestLimit());
    List<Offer> offers = new ArrayList<>(List.of(new Offer(largest, false)));
    // A server may refuse a limit above its own, so only a known model gets a limit in between.
    known
        .map(it -> it / HEADROOM)
        .filter(it -> it > SMALLEST_IMPOSED_LIMIT)
        .ifPresent(it -> offers.add(new Offer(it, true)));
    if (offers.getLast().tokens() > SMALLEST_IMPOSED_LIMIT) {
      offers.add(new Offer(SMALLEST_IMPOSED_LIMIT, true));
    }
    return offers;
  }

  private Limited limit(Offer offer) {
    ClientRequest request = context.request();
    return offer.imposed()
        ? new Limited(
            new OutputDemand(request).limitedTo(offer.tokens()), Optional.of(offer.tokens()))
        : new Limited(request, Optional.empty());
  }

  private Bill estimateBill(ModelFallbackRouter.Attempt attempt, int maxOutputTokens) {
    String model = attempt.target().model();
    Perform call = context.call();
    MessageOrigin origin = context.origin();
    RawJson body = context.request().body();
    Usage most =
        modelAccounts
            .estimate()
            .estimate(
                requestSize.bytes(),
                body.elements(context.request().api().messagesField()).size()
                    + body.elements(ModelApi.TOOLS_FIELD).size(),
                new OutputDemand(context.request()).totalTokens(maxOutputTokens));
    long inputTokens = most.inputTokens() + heldInputTokens + unseenInputTokens();
    return new Bill(
            context.tenant(),
            call.key() + "/" + call.attempt() + "/" + attempt.number(),
            Map.of(
                Budget.RUN,
                call.run().id(),
                Budget.MODEL,
                model,
                Budget.KEY,
                origin.startedBy(),
                Budget.NAMESPACE,
                origin.namespaces().getFirst()),
            new QuotaAmounts(
                1,
                inputTokens + most.outputTokens(),
                modelAccounts
                    .prices()
                    .forTenant(context.tenant())
                    .maxCostMicros(model, inputTokens, most.outputTokens()),
                modelAccounts.reservedMillis()))
        .withReplay(origin.replay().isPresent())
        .withAncestors(origin.namespaces(), origin.root())
        .paidBy(origin.owner());
  }

  private long unseenInputTokens() {
    return modelAccounts.estimate().unseenInputTokens(context.request(), requestSize);
  }

  /** Says why a small request needs a large part of a budget. */
  private String explain(Outcome.Failed refusal) {
    long unseen = refusal.limited().isPresent() ? unseenInputTokens() : 0;
    return unseen == 0
        ? refusal.detail()
        : "%s%s The request reserves %d tokens for input that the provider adds from files, stored content or its own tools. Send that content in the request, or raise the budget."
            .formatted(refusal.detail(), refusal.detail().endsWith(".") ? "" : ".", unseen);
  }

  private ModelAnswer callAndSettle(Bill bill, Supplier<ModelAnswer> model) {
    long startedAt = modelAccounts.clock().millis();
    Optional<Usage> usage = Optional.empty();
    try {
      ModelAnswer answer = model.get();
      usage = Optional.of(answer.usage());
      return answer;
    } finally {
      long millis = modelAccounts.clock().millis() - startedAt;
      modelAccounts
          .quotas()
          .settle(
              bill,
              usage.map(it -> it.calls() == 0 ? End.FAILED : End.DONE).orElse(End.UNKNOWN),
              usage.map(
                  it ->
                      new QuotaAmounts(
                          1, it.inputTokens() + it.outputTokens(), it.costMicros(), millis)));
    }
  }
}
