package io.signalbox.bench.soak;

import io.signalbox.bench.kit.Heap;
import io.signalbox.bench.kit.Postgres;
import io.signalbox.bench.kit.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The resources that a server holds at one moment. The heap is measured after a full collection.
 */
record Vitals(double heapMiB, long threads, long connections, long files) {
  private static final double MEBIBYTE = 1 << 20;

  static Vitals of(Server server, Postgres.Base base) throws IOException, InterruptedException {
    Path process = Path.of("/proc", Long.toString(server.pid()));
    return new Vitals(
        new Heap(server.pid()).used() / MEBIBYTE,
        count(process.resolve("task")),
        base.numbers("select count(*) from pg_stat_activity where datname = current_database()")[0],
        count(process.resolve("fd")));
  }

  private static long count(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.count();
    }
  }
}
