package io.signalbox.bench.runs;

import io.signalbox.bench.kit.ProgressLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts a process's instructions and context switches with Linux {@code perf}. Many virtual
 * machines cannot count instructions. A missing counter is reported and omitted.
 */
final class LinuxPerfCounters {
  static final LinuxPerfCounters NONE = new LinuxPerfCounters(Optional.empty());

  private final Optional<Process> perf;

  private LinuxPerfCounters(Optional<Process> perf) {
    this.perf = perf;
  }

  /** Counts from now on. */
  static LinuxPerfCounters start(long pid) {
    // perf counts for as long as its command runs, and the command ends when its input is closed.
    String command = "perf stat -x , -e instructions,context-switches -p " + pid + " cat";
    try {
      return new LinuxPerfCounters(Optional.of(new ProcessBuilder(command.split(" ")).start()));
    } catch (IOException missing) {
      ProgressLog.print("no instructions are counted: perf is not installed");
      return NONE;
    }
  }

  /** Stops counting. */
  Map<String, Long> counts() throws IOException {
    Map<String, Long> counts = new HashMap<>();
    if (perf.isPresent()) {
      perf.get().getOutputStream().close();
      for (String line : perf.get().errorReader(StandardCharsets.UTF_8).lines().toList()) {
        String[] fields = line.split(",", -1);
        if (fields.length > 2 && fields[0].matches("\\d+")) {
          counts.put(fields[2] + " of the server", Long.valueOf(fields[0]));
        } else {
          ProgressLog.print("perf does not count all: " + line);
        }
      }
    }
    return counts;
  }
}
