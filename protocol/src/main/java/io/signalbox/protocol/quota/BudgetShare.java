package io.signalbox.protocol.quota;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One node's part of a budget's counter. All methods are pure.
 *
 * @param used everything that the share has paid for, so that a repeated report counts once
 * @param reserved the reservations of the node's calls in flight
 * @param spare the capacity that the node may reserve without asking; absent once it is given back
 * @param recovered the time at which a rate limit has recovered from the calls of this share
 */
public record BudgetShare(
    long id,
    Terms terms,
    QuotaCapacity used,
    QuotaCapacity reserved,
    Optional<QuotaCapacity> spare,
    Instant recovered) {

  /**
   * The limits under which a share was granted. It is not used under any others.
   *
   * @param intervalNanos the interval of the rate limit, or zero
   */
  public record Terms(QuotaCapacity limits, long intervalNanos) {
    /** No usage reaches this amount, and sums of it do not overflow. */
    private static final long UNLIMITED = 1L << 56;

    private static final Duration CLOCK_MARGIN = Duration.ofSeconds(5);

    /** Returns the limits of the budget's counter with this value. */
    public static Terms of(Budget budget, String value) {
      return new Terms(
          new QuotaCapacity(
              new QuotaAmounts(
                  budget.calls().orElse(UNLIMITED),
                  budget.tokens().orElse(UNLIMITED),
                  budget.costMicrosFor(value).orElse(UNLIMITED),
                  budget.time().map(Duration::toMillis).orElse(UNLIMITED)),
              budget.concurrency().map(Integer::longValue).orElse(UNLIMITED),
              budget.rate().map(it -> (long) it.burst()).orElse(0L)),
          budget.rate().map(Budget.Rate::intervalNanos).orElse(0L));
    }

    /**
     * Returns the time until which earlier calls occupy the rate limit, which is not before now. A
     * time far beyond a whole burst stems from a wrong clock or a former rate, and is ignored.
     */
    public Instant occupiedUntil(Instant recovered, Instant now) {
      Duration burst = Duration.ofNanos(intervalNanos).multipliedBy(limits.starts());
      boolean isPossible =
          Duration.between(now, recovered).compareTo(burst.multipliedBy(2).plus(CLOCK_MARGIN)) <= 0;
      return isPossible ? Comparators.max(recovered, now) : now;
    }

    /** Returns the capacity that one call with this maximum needs. */
    public QuotaCapacity call(QuotaAmounts most) {
      return new QuotaCapacity(most, 1, intervalNanos > 0 ? 1 : 0);
    }
  }

  /** Returns a share that holds nothing. */
  public static BudgetShare empty(long id, Terms terms, QuotaCapacity used) {
    return new BudgetShare(id, terms, used, QuotaCapacity.NONE, Optional.empty(), Instant.EPOCH);
  }

  /** Returns the capacity that no other node can use. */
  public QuotaCapacity held() {
    return spare.map(reserved::plus).orElse(reserved);
  }

  public BudgetShare withTerms(Terms other) {
    return new BudgetShare(id, other, used, reserved, spare, recovered);
  }

  public BudgetShare withSpare(Optional<QuotaCapacity> other) {
    return new BudgetShare(id, terms, used, reserved, other, recovered);
  }

  public BudgetShare plusSpare(QuotaCapacity more) {
    return withSpare(Optional.of(spare.map(more::plus).orElse(more)));
  }

  /** Sets capacity aside for a call that the node has yet to start. */
  public BudgetShare promise(QuotaAmounts most) {
    return new BudgetShare(id, terms, used, reserved.plus(terms.call(most)), spare, recovered);
  }

  /** Starts a call whose capacity was promised or has been taken from the spare part. */
  public BudgetShare start(QuotaAmounts most, Instant now) {
    var started = used.plus(new QuotaCapacity(QuotaAmounts.NONE, 0, terms.call(most).starts()));
    Instant occupied = terms.occupiedUntil(recovered, now).plusNanos(terms.intervalNanos());
    return new BudgetShare(
        id, terms, started, reserved.plus(new QuotaCapacity(most, 1, 0)), spare, occupied);
  }

  /** Takes back the start of a call that was never sent, so that a rate limit does not count it. */
  public BudgetShare withoutStart() {
    var oneStart = new QuotaCapacity(QuotaAmounts.NONE, 0, 1);
    return new BudgetShare(id, terms, used.without(oneStart), reserved, spare, recovered);
  }

  /** Ends a call. The rest of its reservation becomes spare, unless the share was given back. */
  public BudgetShare end(QuotaAmounts most, QuotaAmounts actual) {
    QuotaCapacity released = new QuotaCapacity(most, 1, 0);
    QuotaCapacity consumed = new QuotaCapacity(actual, 0, 0);
    var left = spare.map(it -> it.plus(released).without(consumed));
    return new BudgetShare(
        id, terms, used.plus(consumed), reserved.without(released), left, recovered);
  }
}
