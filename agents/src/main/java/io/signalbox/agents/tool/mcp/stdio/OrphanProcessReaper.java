package io.signalbox.agents.tool.mcp.stdio;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that a server's child processes do not outlive the server, and that no server outlives
 * this gateway, however it stops. Every process has a marker in its environment, which its children
 * inherit. A process that has left its parent and its process group is therefore found too.
 */
public final class OrphanProcessReaper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanProcessReaper.class);
  private static final String MARKER_VARIABLE = "SIGNALBOX_SERVER";

  /** The script waits for the end of its input, which also occurs when the gateway is killed. */
  private static final String SWEEP_SCRIPT =
      """
      cat > /dev/null
      sleep "$1"
      for round in 1 2 3 4 5; do
        found=$(grep -lsF -e "$0" /proc/[0-9]*/environ | cut -d / -f 3)
        [ "$found" ] || exit 0
        for it in $found; do kill -KILL "-$it" "$it"; done 2> /dev/null
      done
      """;

  /** The seconds that servers get to exit by themselves after the gateway has stopped. */
  private static final String GRACE_SECONDS = "1";

  private static final File DEV_NULL = new File("/dev/null");
  private static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(5);

  private final String gatewayId = UUID.randomUUID().toString();
  private final AtomicLong count = new AtomicLong();
  private Optional<Process> watchdog = Optional.empty();

  /**
   * Adds a marker to the environment of a process that is about to start, and returns the marker.
   */
  synchronized String mark(Map<String, String> environment) throws IOException {
    if (watchdog.filter(Process::isAlive).isEmpty()) {
      watchdog =
          Optional.of(
              startSweeper(
                  MARKER_VARIABLE + "=" + gatewayId, GRACE_SECONDS, ProcessBuilder.Redirect.PIPE));
    }
    String marker = gatewayId + "." + count.incrementAndGet() + ".";
    environment.put(MARKER_VARIABLE, marker);
    return MARKER_VARIABLE + "=" + marker;
  }

  /** Kills all processes that have this marker. This method blocks. */
  static void killMarked(String marker) {
    try {
      Process sweeper = startSweeper(marker, "0", ProcessBuilder.Redirect.from(DEV_NULL));
      if (!sweeper.waitFor(SWEEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("The search for orphaned processes of a stdio server is taking a long time.");
      }
    } catch (IOException e) {
      LOG.warn("Processes of a stdio server may still be running: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The script continues without this thread.
    }
  }

  /** Starts the script in its own session, so that it is not killed together with the gateway. */
  private static Process startSweeper(String marker, String grace, ProcessBuilder.Redirect input)
      throws IOException {
    return new ProcessBuilder(List.of("setsid", "sh", "-c", SWEEP_SCRIPT, marker, grace))
        .redirectInput(input)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Closes the watchdog's input, which makes it kill the remaining processes. */
  @Override
  public synchronized void close() throws IOException {
    if (watchdog.isPresent()) {
      watchdog.get().getOutputStream().close();
      watchdog = Optional.empty();
    }
  }
}
