package io.signalbox.agents.model.pipeline;

import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.CallTags;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.protocol.thread.ModelCallIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Who makes a model call, and who pays for it.
 *
 * @param request the stored request, for a call through a model endpoint
 * @param key unique; the keys of the call's reservations begin with it
 * @param leaseUntil the time after which the call counts as lost
 */
public record ModelCaller(
    ModelCallRecord.Origin origin,
    ModelApi api,
    Optional<StoredRequest> request,
    BudgetScopes scopes,
    String key,
    Instant leaseUntil) {
  private static final Duration SYSTEM_LEASE = Duration.ofMinutes(5);

  /**
   * What selects the call's budgets, besides its origin and its model.
   *
   * @param namespaces the namespaces of the run and its ancestors
   * @param root the topmost ancestor run, if any
   */
  public record BudgetScopes(
      String startedBy,
      Optional<String> agent,
      List<String> namespaces,
      Optional<String> root,
      boolean replay) {

    /** Returns the scopes of a call that a run or one of its agents makes. */
    public static BudgetScopes of(MessageOrigin origin, Optional<String> agent) {
      boolean isReplay = origin.replay().isPresent();
      return new BudgetScopes(
          origin.startedBy(), agent, origin.namespaces(), origin.root(), isReplay);
    }
  }

  /** Returns the gateway as the caller, under the given principal, for content at this location. */
  public static ModelCaller system(
      String principal,
      ModelCallRecord.Origin origin,
      ModelApi api,
      Guardrail.Location where,
      Instant now) {
    var agent = Optional.of(where.agent()).filter(it -> !it.isEmpty());
    var scopes =
        new BudgetScopes(principal, agent, where.namespaces(), Optional.empty(), where.replay());
    String key = UUID.randomUUID().toString();
    return new ModelCaller(origin, api, Optional.empty(), scopes, key, now.plus(SYSTEM_LEASE));
  }

  /** Returns a new entry of the call log. */
  public ModelCallRecord entry(
      String model, ModelCallRecord.Result result, ProviderResult.Consumption consumed) {
    String id = ModelCallIds.mark(TimeOrderedIds.generate(result.startedAt().toEpochMilli()), key);
    var cost = consumed.costMicros();
    boolean isEstimate = consumed.estimated();
    return new ModelCallRecord(
        id, origin, request, api, model, result, consumed.tokens(), cost, isEstimate);
  }

  Bill bill(int attempt, String model, QuotaAmounts most) {
    Map<String, String> path = new HashMap<>();
    path.put(Budget.MODEL, model);
    path.put(Budget.KEY, scopes.startedBy());
    path.put(Budget.NAMESPACE, origin.namespace());
    origin.run().ifPresent(it -> path.put(Budget.RUN, it));
    scopes.agent().ifPresent(it -> path.put(Budget.AGENT, it));
    // An end user that the owner has replaces this one.
    Optional.ofNullable(origin.tags().get(CallTags.USER))
        .ifPresent(it -> path.put(Budget.END_USER, it));
    return new Bill(origin.tenant(), key + "/" + attempt, path, most)
        .withReplay(scopes.replay())
        .withAncestors(scopes.namespaces(), scopes.root())
        .paidBy(origin.owner())
        .withTags(CallTags.toScopeValues(origin.tags()));
  }
}
