package io.signalbox.bench.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Inspects a server's heap with {@code jcmd}. */
public record HeapProbe(long pid) {
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");

  /** Returns the size of all reachable objects in bytes. Load on the server does not affect it. */
  public long liveBytes() throws IOException, InterruptedException {
    // Objects that the first collection finds unreachable may still need to be finalized or
    // cleaned.
    jcmd("GC.run");
    LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    // Count during the pause of a second collection. Before jcmd could run again, a busy server
    // would allocate another hundred MiB.
    Matcher total = TOTAL.matcher(jcmd("GC.class_histogram"));
    if (!total.find()) {
      throw new IOException("The output of jcmd contains no heap total.");
    }
    return Long.parseLong(total.group(1));
  }

  /** Waits until no instance of the class remains, and fails on timeout. */
  public void awaitNoInstances(String type) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + MAX_WAIT.toNanos();
    while (jcmd("GC.class_histogram")
        .lines()
        .anyMatch(line -> line.matches(".*\\s" + Pattern.quote(type) + "(\\s.*)?"))) {
      if (System.nanoTime() > deadline) {
        throw new IOException("Timed out while there are still objects of " + type + ".");
      }
      LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
    }
  }

  private String jcmd(String command) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home", ""), "bin", "jcmd").toString();
    return ExternalCommand.run(
        Path.of("."), COMMAND_TIMEOUT, Map.of(), List.of(jcmd, Long.toString(pid), command));
  }
}
