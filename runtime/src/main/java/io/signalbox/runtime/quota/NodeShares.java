package io.signalbox.runtime.quota;

import com.google.common.collect.Sets;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.BudgetBalance;
import io.signalbox.protocol.quota.BudgetShare;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCapacity;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.quota.ShareReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One node's shares of one tenant's budgets. It sends nothing and reads no clock. The caller must
 * end each report with {@link #accept} or {@link #fail} before it makes the next. Not thread-safe.
 */
final class NodeShares {

  /** Keeps a report within the size of one message between nodes. */
  static final int MAX_REPORTED = 80;

  private static final Duration MAX_IDLE = Duration.ofHours(8);

  /** A rate of tokens has a new counter in each interval, so its old shares would pile up. */
  private static final Duration MAX_IDLE_WINDOW = Duration.ofMinutes(2);

  /** The ID of a share that the node has taken by itself, and the entity does not know yet. */
  private static final long PROVISIONAL = -1;

  /** The reservation of one attempt, with the ID of its share of each counter. */
  record Hold(Map<String, Long> shares, QuotaAmounts most) {
    ShareCharge charge(QuotaAmounts amounts) {
      return new ShareCharge(
          shares.values().stream().filter(it -> it != PROVISIONAL).toList(), amounts);
    }
  }

  /** A database outage during which calls continue, in a cluster of this many nodes. */
  record Outage(Instant since, int nodes) {}

  private static final class Slot {
    private BudgetShare share;
    private QuotaCapacity elsewhere = QuotaCapacity.NONE;
    private QuotaCapacity refillBelow = QuotaCapacity.NONE;
    private Instant usedAt;
    private Instant refilledAt;

    Slot(BudgetShare share, Instant now) {
      this.share = share;
      this.usedAt = now;
      this.refilledAt = now;
    }

    boolean isProvisional() {
      return share.id() == PROVISIONAL;
    }
  }

  private final long node;
  private final Map<String, Slot> slots = new HashMap<>();
  private final Set<String> unreported = new LinkedHashSet<>();
  private final Set<String> toGiveBack = new HashSet<>();
  private final Set<String> wanted = new HashSet<>();
  private long sequence;
  private boolean runningLow;
  private boolean hasFailed;

  NodeShares(long node) {
    this.node = node;
  }

  /** Reserves the call if it fits into the spare part of the share of each counter. */
  Optional<Hold> tryReserve(List<ChargedCounter> counters, Bill bill, Instant now) {
    if (!counters.stream().allMatch(it -> fits(it, bill))) {
      return Optional.empty();
    }
    List<String> ids = counters.stream().map(it -> it.id().text()).toList();
    for (String id : ids) {
      Slot slot = Objects.requireNonNull(slots.get(id));
      var needed = slot.share.terms().call(QuotaCounterId.countedIn(id, bill.most()));
      QuotaCapacity spare = slot.share.spare().orElseThrow().without(needed);
      slot.share = slot.share.withSpare(Optional.of(spare));
      runningLow |= !spare.covers(slot.refillBelow);
    }
    return Optional.of(start(ids, bill, now));
  }

  /** Returns whether the shares cover the call's estimate, if not its maximum. */
  boolean fitsEstimate(List<ChargedCounter> counters, Bill bill) {
    Bill smaller =
        new Bill(bill.tenant(), bill.key(), bill.path(), bill.estimate().orElse(bill.most()));
    return counters.stream().allMatch(it -> fits(it, smaller));
  }

  private boolean fits(ChargedCounter counter, Bill bill) {
    Slot slot = slots.get(counter.id().text());
    if (slot == null || BudgetLimitChecker.checkPrice(counter.budget(), bill).isPresent()) {
      return false;
    }
    BudgetShare.Terms terms = counter.terms();
    QuotaCapacity spare = slot.share.spare().orElse(QuotaCapacity.NONE);
    return slot.share.terms().equals(terms)
        && spare.covers(terms.call(counter.counted(bill.most())))
        && spare
            .plus(slot.elsewhere)
            .covers(terms.call(counter.counted(bill.needed().orElse(bill.most()))));
  }

  /**
   * Takes this node's part of the capacity that time creates: of each rate, and of each period that
   * has begun since the outage did. That is safe only while the entity can grant nothing.
   */
  void refill(List<ChargedCounter> counters, Outage outage, Instant now) {
    int nodes = outage.nodes();
    for (ChargedCounter counter : counters) {
      if (!slots.containsKey(counter.id().text())) {
        openProvisional(counter, outage, now);
      }
      Slot slot = slots.get(counter.id().text());
      if (slot != null
          && slot.share.spare().isPresent()
          && slot.share.terms().intervalNanos() > 0) {
        Duration interval =
            Duration.ofNanos(slot.share.terms().intervalNanos()).multipliedBy(nodes);
        long earned = Duration.between(slot.refilledAt, now).dividedBy(interval);
        long capacity =
            Math.ceilDiv(slot.share.terms().limits().starts(), nodes) - slot.share.held().starts();
        slot.refilledAt = slot.refilledAt.plus(interval.multipliedBy(earned));
        slot.share =
            slot.share.plusSpare(
                new QuotaCapacity(QuotaAmounts.NONE, 0, Math.max(0, Math.min(earned, capacity))));
      }
    }
  }

  /** A total must never be exceeded, so it is shared out only once the entity has failed too. */
  private void openProvisional(ChargedCounter counter, Outage outage, Instant now) {
    boolean isNewPeriod = counter.id().periodStart().filter(outage.since()::isBefore).isPresent();
    if (counter.limitsOnlyRates() || (isNewPeriod && hasFailed)) {
      QuotaCapacity limits = counter.terms().limits();
      QuotaCapacity part = limits.dividedBy(outage.nodes() * (counter.limitsOnlyRates() ? 1 : 2));
      // A small limit on calls in flight or on a burst must not round down to nothing.
      QuotaCapacity least = new QuotaCapacity(QuotaAmounts.NONE, 1, 1).min(limits);
      BudgetShare share = BudgetShare.empty(PROVISIONAL, counter.terms(), QuotaCapacity.NONE);
      slots.put(counter.id().text(), new Slot(share.plusSpare(part.max(least)), now));
    }
  }

  /** Starts a call that the reply just accepted has promised in these counters. */
  Hold start(List<String> counters, Bill bill, Instant now) {
    Map<String, Long> shares = new HashMap<>();
    for (String counter : counters) {
      Slot slot = Objects.requireNonNull(slots.get(counter));
      slot.share = slot.share.start(QuotaCounterId.countedIn(counter, bill.most()), now);
      slot.usedAt = now;
      shares.put(counter, slot.share.id());
      unreported.add(counter);
    }
    return new Hold(shares, bill.most());
  }

  /** Returns what was left before a call that has just started, as of the last report. */
  BudgetBalance balanceBefore(List<ChargedCounter> counters, Hold hold) {
    BudgetBalance least = BudgetBalance.UNLIMITED;
    for (ChargedCounter counter : counters) {
      Slot slot = slots.get(counter.id().text());
      if (slot != null) {
        QuotaCapacity left = slot.share.spare().orElse(QuotaCapacity.NONE).plus(slot.elsewhere);
        least = least.min(counter.balance(left.amounts().plus(counter.counted(hold.most()))));
      }
    }
    return least;
  }

  void settle(Hold hold, QuotaAmounts actual) {
    end(hold, actual, UnaryOperator.identity());
  }

  /** Ends a call that was never sent. Its start is free unless the entity has counted it. */
  void cancel(Hold hold) {
    end(hold, QuotaAmounts.NONE, BudgetShare::withoutStart);
  }

  private void end(Hold hold, QuotaAmounts actual, UnaryOperator<BudgetShare> change) {
    hold.shares()
        .forEach(
            (counter, id) -> {
              Slot slot = slots.get(counter);
              // The counter may have been dropped in the meantime.
              if (slot != null && (slot.share.id() == id || id == PROVISIONAL)) {
                var most = QuotaCounterId.countedIn(counter, hold.most());
                var used = QuotaCounterId.countedIn(counter, actual);
                slot.share = change.apply(slot.share.end(most, used));
                unreported.add(counter);
              }
            });
  }

  /** Asks with a coming report for a share of each of these counters that has no usable one. */
  void want(List<ChargedCounter> counters) {
    for (ChargedCounter counter : counters) {
      String id = counter.id().text();
      Slot slot = slots.get(id);
      if (slot == null
          || slot.share.spare().isEmpty()
          || !slot.share.terms().equals(counter.terms())) {
        giveBack(List.of(id));
        wanted.add(id);
      }
    }
  }

  /** Gives back spare capacity with a coming report, so that no earlier reply can refill it. */
  void giveBack(Collection<String> counters) {
    counters.forEach(wanted::remove);
    toGiveBack.addAll(counters);
    unreported.addAll(counters);
  }

  void giveBackAll(String prefix) {
    giveBack(slots.keySet().stream().filter(it -> it.startsWith(prefix)).toList());
  }

  /** Gives back the idle shares, and offers the usage of the provisional ones again. */
  void giveBackIdle(Instant now) {
    for (String counter : List.copyOf(slots.keySet())) {
      Slot slot = Objects.requireNonNull(slots.get(counter));
      Duration maxIdle = QuotaCounterId.isTokenWindow(counter) ? MAX_IDLE_WINDOW : MAX_IDLE;
      boolean isIdle = slot.usedAt.isBefore(now.minus(maxIdle));
      if (isIdle && slot.isProvisional()) {
        slots.remove(counter);
      } else if (isIdle) {
        giveBack(List.of(counter));
      } else if (slot.isProvisional()) {
        unreported.add(counter);
      }
    }
  }

  boolean hasUnreported() {
    return !unreported.isEmpty();
  }

  /** Returns whether half of a share has gone since its last renewal. */
  boolean isRunningLow() {
    return runningLow;
  }

  /** Reports the counters that the requests need, and those that have waited longest. */
  ShareReport report(Set<String> needed, List<ShareReport.Request> requests, List<Bill> unpriced) {
    Map<String, Optional<BudgetShare>> shares = new HashMap<>();
    for (String counter :
        Stream.concat(needed.stream(), unreported.stream().limit(MAX_REPORTED)).toList()) {
      Slot slot = slots.get(counter);
      if (toGiveBack.remove(counter) && slot != null) {
        slot.share = slot.share.withSpare(Optional.empty());
      }
      if (slot != null && slot.isProvisional()) {
        wanted.add(counter);
      }
      shares.put(
          counter, Optional.ofNullable(slot).filter(it -> !it.isProvisional()).map(it -> it.share));
      unreported.remove(counter);
    }
    runningLow = false;
    Set<String> asked = Sets.intersection(shares.keySet(), wanted).immutableCopy();
    wanted.removeAll(asked);
    return new ShareReport(node, ++sequence, shares, asked, requests, unpriced);
  }

  void accept(ShareReport report, QuotaReply.Shares reply, Instant now) {
    hasFailed = false;
    report.shares().keySet().stream()
        .filter(it -> !reply.renewals().containsKey(it))
        .forEach(this::close);
    reply.renewals().forEach((counter, renewal) -> renew(counter, renewal, now));
  }

  /** A provisional share serves no more calls, and keeps its usage until the entity takes it. */
  private void close(String counter) {
    Slot slot = slots.get(counter);
    if (slot != null && slot.isProvisional()) {
      slot.share = slot.share.withSpare(Optional.empty());
    } else {
      slots.remove(counter);
    }
  }

  private void renew(String counter, QuotaReply.Renewal renewal, Instant now) {
    Slot slot = slots.get(counter);
    QuotaCapacity spent = QuotaCapacity.NONE;
    if (slot != null && slot.isProvisional()) {
      // The granted share takes over the usage, which the next report tells the entity at once.
      BudgetShare own = slot.share;
      spent = own.used().plus(own.reserved());
      var recovered = own.recovered();
      slot.share =
          new BudgetShare(
              renewal.id(), own.terms(), own.used(), own.reserved(), Optional.empty(), recovered);
      unreported.add(counter);
      runningLow = true;
    } else if (slot == null || slot.share.id() != renewal.id()) {
      slot = new Slot(BudgetShare.empty(renewal.id(), renewal.terms(), QuotaCapacity.NONE), now);
      slots.put(counter, slot);
    }
    if (renewal.more().isPresent()) {
      slot.share = slot.share.plusSpare(renewal.more().get().without(spent));
    }
    slot.share = slot.share.withTerms(renewal.terms());
    slot.refilledAt = now;
    slot.elsewhere = renewal.elsewhere();
    slot.refillBelow = slot.share.spare().orElse(QuotaCapacity.NONE).dividedBy(2);
  }

  /** Notes that the report had no reply. The next one frees whatever the entity has granted. */
  void fail(ShareReport report) {
    hasFailed = true;
    unreported.addAll(report.shares().keySet());
  }
}
