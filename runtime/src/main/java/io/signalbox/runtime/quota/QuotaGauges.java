package io.signalbox.runtime.quota;

import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply.Gauge;
import java.util.List;
import java.util.Map;

/** Reports the counters of one budget. */
final class QuotaGauges {

  private QuotaGauges() {}

  static List<Gauge> of(QuotaState state, QuotaCommand.Show request) {
    String prefix = QuotaCounterId.prefixOf(request.budget());
    return state.counters().entrySet().stream()
        .filter(it -> it.getKey().startsWith(prefix))
        .filter(it -> isWanted(request, QuotaCounterId.of(it.getKey()).value()))
        .sorted(Map.Entry.comparingByKey())
        .limit(QuotaCommand.Show.MAX_GAUGES + 1)
        .map(
            it -> {
              QuotaCounterId id = QuotaCounterId.of(it.getKey());
              QuotaCounter counter = it.getValue();
              return new Gauge(
                  id.value(), id.periodStart(), counter.used(), counter.reserved(), counter.open());
            })
        .toList();
  }

  private static boolean isWanted(QuotaCommand.Show request, String value) {
    return value.compareTo(request.from().orElse("")) >= 0
        && request.containing().map(it -> it.stream().anyMatch(value::contains)).orElse(true);
  }
}
