package io.signalbox.runtime.quota;

import com.google.common.collect.Comparators;
import io.signalbox.protocol.quota.QuotaCapacity;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reports the counters of one budget. */
final class QuotaGauges {

  /** A page must fit into one message between nodes. */
  private static final int MAX_PAGE_BYTES = 230_000;

  private static final int BYTES_PER_GAUGE = 190;
  private static final int MAX_GAUGES = Math.ceilDiv(MAX_PAGE_BYTES, BYTES_PER_GAUGE);

  private QuotaGauges() {}

  /** Returns one page of counters, without the unpriced models. */
  static QuotaReply.Gauges of(QuotaState state, QuotaCommand.Show request) {
    List<String> counters =
        state
            .countersOf(request.budget())
            .filter(it -> isWanted(request, it))
            .collect(Comparators.least(MAX_GAUGES + 1, Comparator.<String>naturalOrder()));
    List<QuotaReply.Gauge> page = new ArrayList<>();
    int bytes = 0;
    while (page.size() < counters.size() && bytes < MAX_PAGE_BYTES) {
      page.add(gauge(state, counters.get(page.size())));
      bytes += BYTES_PER_GAUGE + page.getLast().value().getBytes(StandardCharsets.UTF_8).length;
    }
    return new QuotaReply.Gauges(
        page, Optional.empty(), counters.stream().skip(page.size()).findFirst());
  }

  private static QuotaReply.Gauge gauge(QuotaState state, String text) {
    QuotaCounterId id = QuotaCounterId.of(text);
    QuotaCounter counter = state.counter(text);
    QuotaCapacity leased = state.leases().reserved(text);
    return new QuotaReply.Gauge(
        id.value(),
        id.periodStart(),
        counter.used(),
        counter.reserved().plus(leased.amounts()),
        counter.open() + (int) leased.permits());
  }

  private static boolean isWanted(QuotaCommand.Show request, String counter) {
    return counter.compareTo(request.from().orElse("")) >= 0
        && request
            .containing()
            .map(it -> it.stream().anyMatch(QuotaCounterId.of(counter).value()::contains))
            .orElse(true);
  }
}
