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
public record Heap(long pid) {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration LONGEST = Duration.ofMinutes(5);
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");

  /** Returns the size of all reachable objects in bytes. Load on the server does not affect it. */
  public long used() throws IOException, InterruptedException {
    // Objects that the first collection finds unreachable may still need to be finalized or
    // cleaned.
    ask("GC.run");
    LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
    // Count during the pause of a second collection. Before jcmd could run again, a busy server
    // would allocate another hundred MiB.
    Matcher total = TOTAL.matcher(ask("GC.class_histogram"));
    if (!total.find()) {
      throw new IOException("The output of jcmd contains no heap total.");
    }
    return Long.parseLong(total.group(1));
  }

  /** Waits until no instance of the class remains, and fails on timeout. */
  public void without(String type) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LONGEST.toNanos();
    while (ask("GC.class_histogram")
        .lines()
        .anyMatch(line -> line.matches(".*\\s" + Pattern.quote(type) + "(\\s.*)?"))) {
      if (System.nanoTime() > deadline) {
        throw new IOException("Timed out while there are still objects of " + type + ".");
      }
      LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
    }
  }

  private String ask(String command) throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home", ""), "bin", "jcmd").toString();
    return Command.run(
        Path.of("."), PATIENCE, Map.of(), List.of(jcmd, Long.toString(pid), command));
  }
}
