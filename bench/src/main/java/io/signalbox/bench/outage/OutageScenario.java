package io.signalbox.bench.outage;

import io.signalbox.bench.kit.BenchmarkUsageException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The faults of the benchmark, in the order in which they run. */
enum OutageScenario {
  /** Kills the node of the tenant's quota entity. */
  KILL_QUOTA,
  /** Kills the first seed, which must then join the living cluster. */
  KILL,
  /** Stops the oldest node until the others have removed it. */
  FREEZE,
  /** Kills the database server, which restarts at once. */
  RESTART,
  /** Stops the database server for a while. */
  PAUSE,
  /** Stops the database under a route that continues, and restarts the first seed meanwhile. */
  CONTINUE;

  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Parses names that are separated by commas. */
  static List<OutageScenario> parse(String names) {
    List<String> known = Stream.of(values()).map(OutageScenario::text).toList();
    List<String> chosen = List.of(names.split(",", -1));
    if (!known.containsAll(chosen)) {
      throw new BenchmarkUsageException(
          "--scenarios takes names of %s, not '%s'.".formatted(known, names));
    }
    return Stream.of(values()).filter(it -> chosen.contains(it.text())).toList();
  }
}
