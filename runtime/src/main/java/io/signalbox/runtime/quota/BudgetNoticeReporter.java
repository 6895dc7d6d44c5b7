package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetNotice;
import io.signalbox.runtime.storage.Database;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import kamon.Kamon;
import kamon.metric.Metric;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and logs the notices of one tenant's budgets, one write at a time. Only the quota entity
 * may call it, and no method blocks.
 */
final class BudgetNoticeReporter {
  private static final Logger LOG = LoggerFactory.getLogger(BudgetNoticeReporter.class);
  private static final int MAX_NOTICES_PER_WRITE = 200;
  private static final Metric.Counter UNPRICED_CALLS =
      Kamon.counter(
          "signalbox.budget.unpriced.calls",
          "Number of calls of models without a price under a money budget.");

  private final String tenant;
  private final Database database;
  private final BudgetNoticeTracker tracker;
  private CompletionStage<?> lastWrite = CompletableFuture.completedStage(List.of());
  private boolean writing;

  BudgetNoticeReporter(String tenant, Database database, BudgetNoticeTracker tracker) {
    this.tenant = tenant;
    this.database = database;
    this.tracker = tracker;
  }

  /** Counts the call by provider only, because callers choose the model's name. */
  static void countUnpricedCall(String model) {
    UNPRICED_CALLS.withTag("provider", model.split("/", 2)[0]).increment();
  }

  /**
   * Starts to store pending notices, unless there are none or a write is in progress. Call {@link
   * #writeEnded} when the result is complete.
   */
  Optional<CompletionStage<List<BudgetNoticeTracker.Entry>>> startWrite() {
    if (writing || !hasPending()) {
      return Optional.empty();
    }
    writing = true;
    List<BudgetNoticeTracker.Entry> entries =
        tracker.pending().limit(MAX_NOTICES_PER_WRITE).toList();
    CompletionStage<List<BudgetNoticeTracker.Entry>> write =
        afterLastWrite(connection -> BudgetNoticeTable.insert(connection, tenant, entries))
            .thenApply(
                inserted -> {
                  inserted.forEach(it -> LOG.warn("Tenant {}: {}", tenant, it.notice().message()));
                  return entries;
                });
    lastWrite = write;
    return Optional.of(write);
  }

  /** Ends a write. The list is empty if it failed. */
  void writeEnded(List<BudgetNoticeTracker.Entry> stored) {
    writing = false;
    tracker.markStored(stored);
  }

  boolean hasPending() {
    return tracker.hasPending();
  }

  /** Returns the unpriced models that were called under the budget in its current period. */
  CompletionStage<List<String>> unpricedModels(Budget budget, Instant now) {
    String period = QuotaCounterId.periodOf(budget, now);
    List<String> unwritten =
        tracker
            .pending()
            .map(BudgetNoticeTracker.Entry::key)
            .filter(it -> it.kind() == BudgetNotice.Kind.UNPRICED)
            .filter(it -> it.budget().equals(budget.name()))
            .filter(it -> it.period().replace(BudgetNoticeTracker.SILENT, "").equals(period))
            .map(BudgetNoticeTracker.Key::subject)
            .toList();
    return database
        .call(it -> BudgetNoticeTable.unpricedModels(it, tenant, budget.name(), period))
        .thenApply(
            stored ->
                Stream.concat(stored.stream(), unwritten.stream())
                    .distinct()
                    .limit(BudgetNoticeTable.MAX_UNPRICED_MODELS)
                    .sorted()
                    .toList());
  }

  /** Deletes the notices of a deleted budget. */
  CompletionStage<?> delete(String budget) {
    tracker.forget(budget);
    lastWrite = afterLastWrite(connection -> BudgetNoticeTable.delete(connection, tenant, budget));
    return lastWrite;
  }

  private <T> CompletionStage<T> afterLastWrite(Database.Work<T> work) {
    return lastWrite.handle((_, _) -> work).thenCompose(database::call);
  }
}
