package io.signalbox.bench.partitions;

import io.signalbox.bench.Benchmark;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.kit.ScratchDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Runs three nodes under load for half an hour while seeded faults occur: network partitions,
 * including one-way ones, killed and stopped nodes, clock jumps and database crashes. Afterwards
 * every run must have ended, no acknowledged event may be lost, and no effect may have occurred
 * twice except after an unknown outcome. The exit code is 1 if a guarantee is violated. It needs
 * root to create its network.
 */
public final class PartitionsBench implements Benchmark {
  @Override
  public Set<String> options() {
    return Set.of("minutes", "seconds", "seed", "callers", "keep");
  }

  @Override
  public int run(BenchmarkOptions options) throws IOException, InterruptedException {
    requireRoot();
    long seed = seed(options);
    int minutes = options.number("minutes", options.quick() ? 3 : 30);
    int seconds = options.number("seconds", minutes * 60);
    int callers = options.number("callers", options.quick() ? 8 : 16);
    ProgressLog.print("seed " + seed);
    if (options.text("keep").isPresent()) {
      Path folder = Path.of(options.text("keep").get()).toAbsolutePath();
      Files.createDirectories(folder);
      return runInNamespaces(folder, seed, seconds, callers, options.json());
    }
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      return runInNamespaces(scratch.folder(), seed, seconds, callers, options.json());
    }
  }

  private static void requireRoot() throws IOException {
    if ((int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") != 0) {
      throw new IOException(
          "The partitions benchmark needs a network of its own, which only root can create.");
    }
  }

  /** Runs the test in its own namespaces, so that nothing remains when this process ends. */
  private static int runInNamespaces(Path folder, long seed, int seconds, int callers, boolean json)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
    command.addAll(
        List.of("unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"));
    // The first process must reap orphaned processes, which Java does not do.
    command.addAll(List.of("sh", "-c", "\"$@\"; exit $?", "sh"));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-Xmx2g",
            "-cp",
            System.getProperty("java.class.path", ""),
            PartitionTestRunner.class.getName(),
            folder.toString(),
            Long.toString(seed),
            Integer.toString(seconds),
            Integer.toString(callers),
            json ? "json" : "text"));
    Process process = new ProcessBuilder(command).start();
    Thread errors =
        Thread.ofVirtual().start(() -> process.errorReader().lines().forEach(System.err::println));
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      output.lines().forEach(System.out::println);
      errors.join();
      return process.waitFor();
    } finally {
      process.destroyForcibly();
    }
  }

  private static long seed(BenchmarkOptions options) {
    try {
      return options.text("seed").map(Long::parseLong).orElseGet(System::nanoTime);
    } catch (NumberFormatException e) {
      throw new BenchmarkUsageException("--seed takes a number");
    }
  }
}
