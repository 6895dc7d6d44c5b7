package io.signalbox.bench.governance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyAttributionTest {
  private static Instant at(int millis) {
    return Instant.ofEpochMilli(millis);
  }

  @Test
  void overlappingWorkCountsOnceAndOnlyTheSlowestCallsAreExplained() {
    List<Range<Instant>> calls = new ArrayList<>(List.of(Range.closedOpen(at(900), at(1000))));
    for (int i = 0; i < 99; i++) {
      calls.add(Range.closedOpen(at(i), at(i + 1)));
    }
    LatencyAttribution waits = new LatencyAttribution();
    waits.add("a commit", at(850), at(950));
    waits.add("a commit", at(900), at(940));
    waits.add("the compiler", at(0), at(500));
    assertThat(waits.during(calls))
        .containsEntry("a commit", new LatencyAttribution.Share(0.5, 0.1))
        .containsEntry("the compiler", new LatencyAttribution.Share(0, 0.5));
  }
}
