package io.signalbox.runtime.quota;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.BudgetBalance;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.ShareReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reserves calls from this node's shares of one tenant's budgets, and keeps the quota entity
 * informed with one report at a time. No method blocks, and all are thread-safe.
 */
final class ShareReporter {

  private static final int MAX_WAITING = 10_000;
  private static final int MAX_BILLS_PER_REPORT = 40;
  private static final QuotaReply BUSY = new QuotaReply.Busy(Duration.ofMillis(200));

  private static final QuotaReply TOO_LARGE =
      new QuotaReply.Refused(
          new LimitExceeded("budget", OnLimit.FAIL),
          "The call is too large for this node's share of a budget.",
          Duration.ZERO,
          ErrorCode.BUDGET_EXCEEDED.asField(),
          Optional.of(true));

  /** The reply to an attempt, with its reservation if it was granted. */
  record Result(QuotaReply reply, Optional<NodeShares.Hold> hold) {}

  private record Waiter(
      List<ChargedCounter> counters,
      ShareReport.Request request,
      CompletableFuture<Result> result) {}

  /** The calls that cause the same notices. */
  private record UnpricedUse(Optional<String> model, List<String> budgets) {}

  private final NodeShares shares;
  private final Function<ShareReport, CompletionStage<QuotaReply>> entity;
  private final Supplier<Optional<NodeShares.Outage>> outage;
  private final InstantSource clock;
  private final Queue<Waiter> waiting = new ArrayDeque<>();
  private final Map<UnpricedUse, Bill> unpriced = new LinkedHashMap<>();
  private Optional<CompletableFuture<Boolean>> flush = Optional.empty();
  private boolean reporting;

  /**
   * Creates a reporter without shares.
   *
   * @param outage is present while calls continue without the database
   */
  ShareReporter(
      long node,
      Function<ShareReport, CompletionStage<QuotaReply>> entity,
      Supplier<Optional<NodeShares.Outage>> outage,
      InstantSource clock) {
    this.outage = outage;
    this.shares = new NodeShares(node);
    this.entity = entity;
    this.clock = clock;
  }

  /** Reserves a call. The result is complete at once if the call fits into the shares. */
  synchronized CompletableFuture<Result> reserve(
      List<ChargedCounter> counters, Bill bill, boolean recalled) {
    Waiter waiter =
        new Waiter(counters, new ShareReport.Request(bill, recalled), new CompletableFuture<>());
    if (!tryReserve(waiter)) {
      if (waiting.size() >= MAX_WAITING) {
        return CompletableFuture.completedFuture(new Result(BUSY, Optional.empty()));
      }
      waiting.add(waiter);
    }
    reportIfDue();
    return waiter.result();
  }

  private boolean tryReserve(Waiter waiter) {
    Bill bill = waiter.request().bill();
    outage.get().ifPresent(it -> shares.refill(waiter.counters(), it, clock.instant()));
    Optional<NodeShares.Hold> hold = shares.tryReserve(waiter.counters(), bill, clock.instant());
    if (hold.isPresent()) {
      waiter.result().complete(granted(waiter, hold.get()));
    } else if (bill.needed().isPresent()
        && outage.get().isPresent()
        && shares.fitsEstimate(waiter.counters(), bill)) {
      // A bill with headroom is tried again with a lower output limit, which need not wait.
      waiter.result().complete(new Result(TOO_LARGE, Optional.empty()));
    }
    return waiter.result().isDone();
  }

  private Result granted(Waiter waiter, NodeShares.Hold hold) {
    BudgetBalance balance = shares.balanceBefore(waiter.counters(), hold);
    return new Result(
        new QuotaReply.Granted(waiter.request().bill().key(), Optional.of(balance)),
        Optional.of(hold));
  }

  synchronized void want(List<ChargedCounter> counters) {
    shares.want(counters);
  }

  synchronized void settle(NodeShares.Hold hold, QuotaAmounts actual) {
    shares.settle(hold, actual);
  }

  synchronized void cancel(NodeShares.Hold hold) {
    shares.cancel(hold);
  }

  /** Notes a call of a model without a price, under the money budgets with these names. */
  synchronized void noteUnpriced(Bill bill, List<String> budgets) {
    if (!budgets.isEmpty() && unpriced.size() < MAX_WAITING) {
      unpriced.putIfAbsent(new UnpricedUse(bill.unpricedModel(), budgets), bill);
    }
  }

  /**
   * Gives back the shares that the action selects, and tells whether all usage so far is stored.
   */
  synchronized CompletableFuture<Boolean> flush(Consumer<NodeShares> giveBack) {
    giveBack.accept(shares);
    CompletableFuture<Boolean> result = flush.orElseGet(CompletableFuture::new);
    flush = Optional.of(result);
    reportIfDue();
    return result;
  }

  private void reportIfDue() {
    if (reporting || (waiting.isEmpty() && flush.isEmpty() && !shares.isRunningLow())) {
      return;
    }
    reporting = true;
    List<Waiter> asking = new ArrayList<>();
    Set<String> needed = new HashSet<>();
    while (!waiting.isEmpty()
        && asking.size() < MAX_BILLS_PER_REPORT
        && needed.size() < NodeShares.MAX_REPORTED) {
      Waiter waiter = waiting.remove();
      if (!tryReserve(waiter)) {
        asking.add(waiter);
        waiter.counters().forEach(it -> needed.add(it.id().text()));
      }
    }
    var bills = unpriced.values().stream().limit(MAX_BILLS_PER_REPORT);
    ShareReport report =
        shares.report(needed, asking.stream().map(Waiter::request).toList(), bills.toList());
    Optional<CompletableFuture<Boolean>> flushed = flush.filter(_ -> !shares.hasUnreported());
    flush = flush.filter(_ -> flushed.isEmpty());
    CompletionStage<QuotaReply> reply =
        report.shares().isEmpty() && report.unpriced().isEmpty()
            ? CompletableFuture.completedStage(new QuotaReply.Shares(Map.of(), List.of()))
            : entity.apply(report);
    reply
        .exceptionally(_ -> BUSY)
        .thenAccept(
            it -> {
              onReply(report, asking, it);
              flushed.ifPresent(result -> result.complete(it instanceof QuotaReply.Shares));
            });
  }

  private synchronized void onReply(ShareReport report, List<Waiter> asking, QuotaReply reply) {
    if (reply instanceof QuotaReply.Shares renewed) {
      Instant now = clock.instant();
      shares.accept(report, renewed, now);
      unpriced.values().removeAll(report.unpriced());
      for (int i = 0; i < asking.size(); i++) {
        Bill bill = asking.get(i).request().bill();
        QuotaReply answer = renewed.replies().get(i);
        Result result =
            answer instanceof QuotaReply.Promised it
                ? granted(asking.get(i), shares.start(it.counters(), bill, now))
                : new Result(answer, Optional.empty());
        asking.get(i).result().complete(result);
      }
    } else {
      shares.fail(report);
      asking.forEach(it -> it.result().complete(new Result(reply, Optional.empty())));
      // A flush of several reports would otherwise repeat them without a pause.
      flush.ifPresent(it -> it.complete(false));
      flush = Optional.empty();
    }
    reporting = false;
    reportIfDue();
  }
}
