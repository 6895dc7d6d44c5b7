package io.signalbox.agents.tool.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Applies a tenant's freezes and budgets to the calls that the gateway makes for it outside a run's
 * tasks, such as embeddings for memory. Methods block, and refuse with {@link RefusalException}.
 */
public record SystemCallAccounting(
    ModelCallRulesSource rulesSource, QuotaAccounting quotas, InstantSource clock) {
  /** The time after which the reservation of a call that was lost with its node ends. */
  private static final Duration LEASE = Duration.ofMinutes(5);

  private static final Duration FREEZE_RETRY_AFTER = Duration.ofSeconds(10);

  /** Returns the tenant's current rules. */
  public ModelCallRules rules(String tenant) {
    return Blocking.await(rulesSource.of(tenant));
  }

  /** Returns whether everything of the tenant is frozen. */
  public boolean isFrozen(String tenant) {
    return rules(tenant).limits().findFreeze(Freeze.EVERYTHING, "").isPresent();
  }

  /** Refuses if everything is frozen, or the namespace is. */
  public void requireUnfrozen(String tenant, Optional<String> namespace) {
    Optional<Freeze> freeze =
        rules(tenant).limits().findFreeze(Freeze.NAMESPACE, namespace.orElse(""));
    if (freeze.isPresent()) {
      throw new RefusalException(
              new Refusal.TooBusy(freeze.get().describeRefusal(), FREEZE_RETRY_AFTER))
          .withCode(ErrorCode.FROZEN);
    }
  }

  /** Reserves one call in the budgets that cover the bill. The caller must close the result. */
  public SystemCallReservation reserve(Bill bill) {
    if (!rules(bill.tenant()).limits().hasBudgetFor(bill)) {
      return new SystemCallReservation(this, Optional.empty());
    }
    Optional<Outcome.Failed> failure = quotas.reserve(bill, clock.instant().plus(LEASE));
    if (failure.isEmpty()) {
      return new SystemCallReservation(this, Optional.of(bill));
    }
    Outcome.Failed it = failure.get();
    Optional<LimitExceeded> finalLimit = it.limited().filter(limit -> !limit.waits());
    throw new RefusalException(
            finalLimit.isPresent()
                ? new Refusal.NotAllowed(it.detail(), finalLimit.get().rule())
                : new Refusal.TooBusy(it.detail(), it.retryAfter().orElse(FREEZE_RETRY_AFTER)))
        .withCode(it.errorCode());
  }

  /** Creates the bill of one call. */
  public static Bill bill(String tenant, Map<String, String> path, long tokens, long costMicros) {
    return new Bill(
        tenant, UUID.randomUUID().toString(), path, new QuotaAmounts(1, tokens, costMicros, 1));
  }
}
