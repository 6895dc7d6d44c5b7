package io.signalbox.bench.soak;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.HeapProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The resources that a server holds at one moment. The heap is measured after a full collection.
 */
record ResourceUsage(double heapMiB, long threads, long connections, long files) {
  private static final double MEBIBYTE = 1 << 20;

  static ResourceUsage of(GatewayProcess server, BenchPostgres.DatabaseHandle database)
      throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(server.pid()));
    return new ResourceUsage(
        new HeapProbe(server.pid()).liveBytes() / MEBIBYTE,
        count(process.resolve("task")),
        database
            .queryLongs("select count(*) from pg_stat_activity where datname = current_database()")[
            0],
        count(process.resolve("fd")));
  }

  private static long count(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.count();
    }
  }
}
