package io.signalbox.bench.runs;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Measures the cost of one run: by module and kind of work from a flight recording, and rows and
 * statements by table from the database's statistics.
 */
final class RunCostProfiler {
  private static final Pattern MODULE =
      Pattern.compile(
          "io\\.signalbox\\.(runtime\\.run\\.entity|runtime\\.\\w+|boot\\.database|agents|http)\\..*");
  private static final String TABLES =
      """
      select 'rows written to ' || relname, n_tup_ins + n_tup_upd + n_tup_del from pg_stat_user_tables
      union all select 'commits', xact_commit from pg_stat_database where datname = current_database()
      union all select 'bytes of write-ahead log', wal_bytes from pg_stat_wal
      union all select what || coalesce(' on ' || substring(query from '(?:into|update|from) ([a-z]+_[a-z_]+|wake)'), ' on others'),
        cast(sum(amount) as bigint) from pg_stat_statements,
        lateral (values ('statements', calls), ('µs of statements', 1000 * total_exec_time)) it (what, amount) group by 1
      """;

  /** The settings with which the database must be started. */
  static final Map<String, String> SETTINGS =
      Map.of("shared_preload_libraries", "pg_stat_statements");

  private RunCostProfiler() {}

  /** Returns the totals so far. The database reports them up to one second late. */
  static Map<String, Long> ofDatabase(BenchPostgres.DatabaseHandle database) throws IOException {
    try (Connection c = database.connect()) {
      Sql.update(c, "create extension if not exists pg_stat_statements");
      return Sql.query(c, TABLES, row -> Map.entry(row.getString(1), row.getLong(2))).stream()
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    } catch (SQLException e) {
      throw new IOException(e);
    }
  }

  /**
   * Sums the samples in a time interval. Each is attributed to the innermost module on its stack.
   */
  static Map<String, Long> ofServer(Path recording, Instant from, Instant to) throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    MethodCallCounter calls = new MethodCallCounter(from, to);
    try (RecordingFile file = new RecordingFile(recording)) {
      while (file.hasMoreEvents()) {
        RecordedEvent it = file.readEvent();
        if (it.getEventType().getName().equals("jdk.MethodTiming")) {
          calls.add(it);
        } else if (it.getStartTime().isAfter(from) && it.getStartTime().isBefore(to)) {
          switch (it.getEventType().getName()) {
            case "jdk.CPUTimeSample" ->
                counts.merge(
                    "µs in " + moduleOf(it),
                    it.getDuration("samplingPeriod").toNanos() / 1000,
                    Long::sum);
            case "jdk.ObjectAllocationSample" ->
                counts.merge("bytes allocated in " + moduleOf(it), it.getLong("weight"), Long::sum);
            case "jdk.GCPhasePause" ->
                counts.merge("µs in the collector", it.getDuration().toNanos() / 1000, Long::sum);
            default -> {}
          }
        }
      }
    }
    counts.putAll(calls.counts());
    return counts;
  }

  private static String moduleOf(RecordedEvent sample) {
    return Stream.ofNullable(sample.getStackTrace())
        .flatMap(it -> it.getFrames().stream())
        .flatMap(it -> moduleOf(it.getMethod().getType().getName()).stream())
        .findFirst()
        .orElse("actors and threads");
  }

  private static Optional<String> moduleOf(String type) {
    return Optional.of(MODULE.matcher(type))
        .filter(Matcher::matches)
        .map(it -> it.group(1))
        .or(
            () ->
                Map.of(
                        "io.signalbox.protocol.journal.",
                        "serialization",
                        "io.signalbox.protocol.blob.",
                        "weighing values",
                        "kamon.",
                        "metrics",
                        "org.apache.pekko.persistence.",
                        "Pekko Persistence",
                        "org.apache.pekko.stream.",
                        "Pekko HTTP",
                        "org.apache.pekko.cluster.",
                        "Pekko Sharding")
                    .entrySet()
                    .stream()
                    .filter(it -> type.startsWith(it.getKey()))
                    .map(Map.Entry::getValue)
                    .findAny());
  }
}
