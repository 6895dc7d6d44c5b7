package io.signalbox.bench.outage;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.RetryingClusterClient;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import java.io.IOException;

/** The provider's bill beside the gateway's counts. Amounts are millionths of a US dollar. */
record BillComparison(
    long billedCalls, long loggedCalls, long lostCalls, long billed, long usage, long budget) {
  /** No call of this benchmark costs more. */
  private static final long MAX_CALL_COST = 2_000;

  /** A lost call counts its input and 1,000 output tokens. */
  private static final long MAX_LOST_COST = 11_000;

  static BillComparison read(StandInModelServer model, RetryingClusterClient admin)
      throws IOException {
    JsonNode usage = admin.get("/v1/usage?by=model").path("items");
    JsonNode lost = admin.get("/v1/model-calls?limit=500&status=598").path("items");
    return new BillComparison(
        model.calls(),
        sum(usage, "calls") - lost.size(),
        lost.size(),
        model.billedMicros(),
        sum(usage, "costMicros") - sum(lost, "costMicros"),
        Math.round(BudgetedModelAccess.spent(admin) * 1e6));
  }

  private static long sum(JsonNode items, String field) {
    return items.valueStream().mapToLong(it -> it.path(field).asLong()).sum();
  }

  BillComparison since(BillComparison start) {
    return new BillComparison(
        billedCalls - start.billedCalls,
        loggedCalls - start.loggedCalls,
        lostCalls - start.lostCalls,
        billed - start.billed,
        usage - start.usage,
        budget - start.budget);
  }

  /** Returns whether lost calls and the rounding of each price explain every difference. */
  boolean agrees() {
    long unlogged = billedCalls - loggedCalls;
    return unlogged >= 0
        && unlogged <= lostCalls
        && Math.abs(billed - usage) <= billedCalls + unlogged * MAX_CALL_COST
        && budget >= usage
        && budget - usage <= lostCalls * MAX_LOST_COST;
  }
}
