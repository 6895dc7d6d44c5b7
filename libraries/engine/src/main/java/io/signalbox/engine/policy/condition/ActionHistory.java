package io.signalbox.engine.policy.condition;

import com.google.common.collect.Maps;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What a policy decision knows about earlier actions. An action whose outcome is open may count or
 * not, so each window has two totals. A rule restricts if it would for either.
 *
 * @param identity the keyed digest of the call's identity, if an earlier action has the same one
 * @param recorded whether a recording has decided the call, so that history restricts nothing
 */
public record ActionHistory(
    Map<Window, Totals> certain,
    Map<Window, Totals> possible,
    Optional<String> identity,
    boolean recorded) {
  /** Has no window, so that a condition which reads one cannot be evaluated. */
  public static final ActionHistory UNKNOWN =
      new ActionHistory(Map.of(), Map.of(), Optional.empty(), false);

  /** The history of a call that is decided again from a recording. */
  public static final ActionHistory RECORDED =
      new ActionHistory(Map.of(), Map.of(), Optional.empty(), true);

  public ActionHistory {
    certain = Map.copyOf(certain);
    possible = Map.copyOf(possible);
  }

  /** Returns a copy in which only the counts are known. */
  ActionHistory withoutSums() {
    UnaryOperator<Totals> count = it -> new Totals(it.count(), Optional.empty());
    return new ActionHistory(
        Maps.transformValues(certain, count::apply),
        Maps.transformValues(possible, count::apply),
        identity,
        recorded);
  }

  /** The actions of one tool within a time before the call. */
  public record Window(String tool, Duration duration) {}

  /**
   * The number of actions and the sum of their amounts.
   *
   * @param sum absent if one of them has no valid amount
   */
  public record Totals(long count, Optional<BigDecimal> sum) {
    public static final Totals ZERO = new Totals(0, Optional.of(BigDecimal.ZERO));

    /** Returns the totals of one action. */
    public static Totals of(Optional<BigDecimal> amount) {
      return new Totals(1, amount);
    }

    public Totals plus(Totals other) {
      return new Totals(count + other.count, sum.flatMap(it -> other.sum.map(it::add)));
    }

    /** Returns the larger count and the larger sum. */
    public Totals max(Totals other) {
      return new Totals(Math.max(count, other.count), sum.flatMap(it -> other.sum.map(it::max)));
    }

    /** Returns the totals without one of their actions. */
    public Totals minus(Optional<BigDecimal> amount) {
      return count <= 1
          ? ZERO
          : new Totals(
              count - 1,
              sum.map(it -> it.subtract(amount.orElse(BigDecimal.ZERO)).max(BigDecimal.ZERO)));
    }
  }
}
