package io.signalbox.bench.kit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The warm-up of a system, which lasts until the JIT compilers of its JVMs and of the benchmark are
 * quiet. It reads their threads' times from Linux. Elsewhere, it lasts until its limit.
 *
 * @param compilerPercent the share of one core that the busiest compiler used at the end
 */
public record CompilerWarmUp(String system, double seconds, boolean quiet, double compilerPercent) {
  /** The shortest time in which a compiler is judged. */
  public static final Duration WINDOW = Duration.ofSeconds(5);

  private static final double MAX_RUNNING_SHARE = 0.05;

  /** A compiler that the load starves uses little time too, but it waits for a processor. */
  private static final double MAX_WAITING_SHARE = 0.5;

  /** Applies every kind of load that will be measured, for a few seconds. */
  public interface LoadPass {
    void run() throws IOException, InterruptedException;
  }

  /** The nanoseconds for which compiler threads have run, and have waited for a processor. */
  record CompilerTime(long running, long waiting) {
    static final CompilerTime NONE = new CompilerTime(0, 0);

    boolean isQuietDuring(long nanos) {
      return running < MAX_RUNNING_SHARE * nanos && waiting < MAX_WAITING_SHARE * nanos;
    }
  }

  /** Repeats the load until the compilers are quiet. No pass begins after the limit. */
  public static CompilerWarmUp run(String system, List<Long> pids, Duration limit, LoadPass load)
      throws IOException, InterruptedException {
    ProgressLog.print(system + ": warming up for at most " + limit.toSeconds() + " s");
    List<Long> jvms = new ArrayList<>(pids);
    jvms.add(ProcessHandle.current().pid());
    long begin = System.nanoTime();
    long end = begin + limit.toNanos();
    CompilerWarmUp result = new CompilerWarmUp(system, 0, false, 0);
    while (!result.quiet() && System.nanoTime() < end) {
      List<CompilerThreads> before = jvms.stream().map(CompilerThreads::read).toList();
      long from = System.nanoTime();
      do {
        load.run();
      } while (System.nanoTime() < Math.min(end, from + WINDOW.toNanos()));
      long window = System.nanoTime() - from;
      List<CompilerTime> used = before.stream().map(CompilerThreads::usedSince).toList();
      boolean judged =
          window >= WINDOW.toNanos() && before.stream().noneMatch(it -> it.times().isEmpty());
      result =
          new CompilerWarmUp(
              system,
              (System.nanoTime() - begin) / 1e9,
              judged && used.stream().allMatch(it -> it.isQuietDuring(window)),
              100.0 * used.stream().mapToLong(CompilerTime::running).max().orElse(0) / window);
      ProgressLog.print(result.describe());
    }
    return result;
  }

  /** Returns the processor time that the living compiler threads of a JVM have used so far. */
  public static Duration compilerTime(long pid) {
    return Duration.ofNanos(new CompilerThreads(pid, Map.of()).usedSince().running());
  }

  public String describe() {
    if (seconds == 0) {
      return system + " was not warmed up.";
    }
    return String.format(
        Locale.ROOT,
        "%s: the compiler was %s after %.0f s of warm-up (%.1f%% of a core).",
        system,
        quiet ? "quiet" : "not yet quiet",
        seconds,
        compilerPercent);
  }

  /** The times are kept by thread, because a JVM ends the compiler threads that it can spare. */
  private record CompilerThreads(long pid, Map<File, CompilerTime> times) {
    static CompilerThreads read(long pid) {
      Map<File, CompilerTime> times = new HashMap<>();
      File[] threads = new File("/proc/" + pid + "/task").listFiles();
      for (File thread : Objects.requireNonNullElse(threads, new File[0])) {
        try {
          if (Files.readString(thread.toPath().resolve("comm")).contains(" CompilerThre")) {
            String[] nanos = Files.readString(thread.toPath().resolve("schedstat")).split(" ", -1);
            times.put(thread, new CompilerTime(Long.parseLong(nanos[0]), Long.parseLong(nanos[1])));
          }
        } catch (IOException _) {
          // The thread has ended.
        }
      }
      return new CompilerThreads(pid, times);
    }

    CompilerTime usedSince() {
      long running = 0;
      long waiting = 0;
      for (var now : read(pid).times().entrySet()) {
        CompilerTime before = times.getOrDefault(now.getKey(), CompilerTime.NONE);
        running += now.getValue().running() - before.running();
        waiting += now.getValue().waiting() - before.waiting();
      }
      return new CompilerTime(running, waiting);
    }
  }
}
