package io.signalbox.bench.governance;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/**
 * Uses a flight recording to show what the server did while its slowest calls waited. For each
 * activity that took at least 3 ms, it reports its share of those calls' time and of the total
 * time. An activity with a much larger share of the former is a cause. Activities may overlap or
 * wait for each other.
 */
final class LatencyAttribution {
  private static final Map<String, String> TRACED =
      Map.of(
          "io.signalbox.boot.database.BatchingJournalDao::write", "a commit",
          "io.signalbox.agents.tool.quota.QuotaAccounting::reserve", "quota reservation",
          "io.signalbox.protocol.journal.JsonSnapshotSerializer::toBinary", "a snapshot",
          "io.signalbox.runtime.view.ViewBatchProcessor::apply", "view projection");

  /** The additional settings that a recording needs. */
  static final String SETTINGS =
      ",jdk.Compilation#threshold=3ms,jdk.MethodTrace#threshold=3ms"
          + ",jdk.MethodTrace#stackTrace=false,jdk.MethodTrace#filter="
          + String.join(";", TRACED.keySet());

  private final Map<String, RangeSet<Instant>> times = new TreeMap<>();

  /** Parts of the time, from 0 to 1. */
  record Share(double ofSlowest, double ofAll) {}

  static LatencyAttribution read(Path recording) throws IOException {
    LatencyAttribution waits = new LatencyAttribution();
    try (RecordingFile file = new RecordingFile(recording)) {
      while (file.hasMoreEvents()) {
        RecordedEvent it = file.readEvent();
        name(it).ifPresent(name -> waits.add(name, it.getStartTime(), it.getEndTime()));
      }
    }
    return waits;
  }

  void add(String activity, Instant from, Instant to) {
    times.computeIfAbsent(activity, _ -> TreeRangeSet.create()).add(Range.closedOpen(from, to));
  }

  private static Optional<String> name(RecordedEvent event) {
    return switch (event.getEventType().getName()) {
      case "jdk.GCPhasePause" -> Optional.of("the collector");
      case "jdk.Compilation" -> Optional.of("the compiler");
      case "jdk.MethodTrace" -> {
        RecordedMethod method = event.getValue("method");
        yield Optional.ofNullable(TRACED.get(method.getType().getName() + "::" + method.getName()));
      }
      default -> Optional.empty();
    };
  }

  /** For the slowest hundredth of these calls, of which there is one at least. */
  Map<String, Share> during(List<Range<Instant>> calls) {
    List<Range<Instant>> slowest =
        calls.stream()
            .sorted(Comparator.comparingLong(LatencyAttribution::nanos).reversed())
            .limit(Math.ceilDiv(calls.size(), 100))
            .toList();
    List<Range<Instant>> all = List.of(calls.stream().reduce(Range::span).orElseThrow());
    Map<String, Share> shares = new TreeMap<>();
    times.forEach(
        (activity, when) -> shares.put(activity, new Share(part(when, slowest), part(when, all))));
    return shares;
  }

  private static double part(RangeSet<Instant> when, List<Range<Instant>> of) {
    double within =
        of.stream()
            .flatMap(it -> when.subRangeSet(it).asRanges().stream())
            .mapToLong(LatencyAttribution::nanos)
            .sum();
    return within / of.stream().mapToLong(LatencyAttribution::nanos).sum();
  }

  private static long nanos(Range<Instant> time) {
    return Duration.between(time.lowerEndpoint(), time.upperEndpoint()).toNanos();
  }
}
