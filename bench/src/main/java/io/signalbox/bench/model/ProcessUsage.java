package io.signalbox.bench.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The CPU time and the resident memory of a process, as Linux reports them. */
public record ProcessUsage(double cpuMs, double residentMiB) {
  private static final int MILLIS_PER_TICK = 10;

  /** Reads the usage of a process and its children. The CPU time includes those that ended. */
  public static ProcessUsage of(long pid) {
    List<ProcessHandle> family =
        ProcessHandle.of(pid).stream()
            .flatMap(it -> Stream.concat(Stream.of(it), it.descendants()))
            .toList();
    long ticks = family.stream().mapToLong(it -> ticks(read(it.pid(), "stat"))).sum();
    double residentKiB =
        family.stream()
            .flatMap(it -> read(it.pid(), "status").lines())
            .filter(it -> it.startsWith("VmRSS:"))
            .mapToDouble(it -> Double.parseDouble(it.replaceAll("\\D", "")))
            .sum();
    return new ProcessUsage((double) ticks * MILLIS_PER_TICK, residentKiB / 1024);
  }

  /** Adds the fields utime, stime, cutime and cstime. */
  private static long ticks(String stat) {
    return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" "))
        .skip(11)
        .limit(4)
        .mapToLong(Long::parseLong)
        .sum();
  }

  /** Returns a file of the process, or an empty text if the process has ended. */
  private static String read(long pid, String file) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), file));
    } catch (IOException _) {
      return "";
    }
  }
}
