package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reserves the maximum cost of a model call against the budgets and settles the actual usage
 * afterwards.
 */
record BudgetReservation(
    ModelAccounting modelAccounts,
    TenantLimits limits,
    Perform call,
    MessageOrigin origin,
    PromptProfile requestSize) {
  /**
   * Calls the model within its budgets. Sets an output token limit in {@code request} if the route
   * has a lower limit or if a budget cannot be enforced without one.
   */
  ModelAnswer callWithinBudget(
      ModelFallbackRouter.Attempt attempt, ObjectNode request, Supplier<ModelAnswer> model) {
    Optional<Integer> limit =
        Stream.of(ChatFormat.maxOutputTokens(request), attempt.target().maxOutputTokens())
            .flatMap(Optional::stream)
            .min(Comparator.naturalOrder());
    int maxOutputTokens =
        ChatFormat.isEmbeddingRequest(request)
            ? 0
            : limit.orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens());
    Optional<Bill> bill =
        limits.budgets().isEmpty()
            ? Optional.empty()
            : Optional.of(estimateBill(attempt, request, maxOutputTokens))
                .filter(limits::hasBudgetFor);
    if (maxOutputTokens > 0 && (limit.isPresent() || bill.isPresent())) {
      request.put("max_tokens", maxOutputTokens).remove("max_completion_tokens");
    }
    return bill.map(it -> reserveAndSettle(it, model)).orElseGet(model);
  }

  private Bill estimateBill(
      ModelFallbackRouter.Attempt attempt, JsonNode request, int maxOutputTokens) {
    String model = attempt.target().model();
    Usage usage =
        modelAccounts
            .prices()
            .of(model)
            .applyTo(
                modelAccounts
                    .estimate()
                    .estimate(
                        requestSize.bytes(),
                        request.path("messages").size() + request.path("tools").size(),
                        (long) maxOutputTokens * Math.clamp(request.path("n").asInt(), 1, 128)));
    return new Bill(
            call.run().tenant(),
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
            toAmounts(usage, modelAccounts.maxCallDuration().toMillis()))
        .withAncestors(origin.namespaces(), origin.root());
  }

  private ModelAnswer reserveAndSettle(Bill bill, Supplier<ModelAnswer> model) {
    Optional<Outcome.Failed> refusal = modelAccounts.quotas().reserve(bill, call.leaseUntil());
    if (refusal.isPresent()) {
      return new ModelAnswer.Failed(
              refusal.get().status(),
              refusal.get().detail(),
              refusal.get().retryAfter(),
              refusal.get().limited())
          .withCode(refusal.get().errorCode());
    }
    long startedAt = modelAccounts.clock().millis();
    Optional<Usage> usage = Optional.empty();
    try {
      ModelAnswer answer = model.get();
      usage = Optional.of(answer.usage());
      return answer;
    } finally {
      modelAccounts
          .quotas()
          .settle(
              bill,
              usage.map(it -> it.calls() == 0 ? End.FAILED : End.DONE).orElse(End.UNKNOWN),
              usage.map(it -> toAmounts(it, modelAccounts.clock().millis() - startedAt)));
    }
  }

  private static QuotaAmounts toAmounts(Usage usage, long millis) {
    return new QuotaAmounts(
        1, usage.inputTokens() + usage.outputTokens(), usage.costMicros(), millis);
  }
}
