package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.QuotaReply.Gauge;
import java.util.List;

/** Reports the counters of one budget. */
final class QuotaGauges {

  private QuotaGauges() {}

  static List<Gauge> of(QuotaState state, String budget) {
    return state.counters().entrySet().stream()
        .filter(it -> QuotaCounterId.of(it.getKey()).budget().equals(budget))
        .sorted(java.util.Map.Entry.comparingByKey())
        .limit(1000)
        .map(
            it -> {
              QuotaCounterId id = QuotaCounterId.of(it.getKey());
              QuotaCounter counter = it.getValue();
              return new Gauge(
                  id.value(), id.periodStart(), counter.used(), counter.reserved(), counter.open());
            })
        .toList();
  }
}
