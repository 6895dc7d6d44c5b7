package io.signalbox.agents.tool.mcp.stdio;

import io.signalbox.protocol.support.platform.Platform;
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
      trap '' HUP INT TERM
      cat > /dev/null
      sleep "$1"
      for round in 1 2 3 4 5; do
        found=$(marked)
        [ "$found" ] || exit 0
        for it in $found; do kill -KILL "-$it" "$it"; done 2> /dev/null
      done
      """;

  private static final String FIND_IN_PROC =
      """
      marked() { grep -lsF -e "SIGNALBOX_SERVER=$0" /proc/[0-9]*/environ | cut -d / -f 3; }
      """;

  /** The name and the value are joined only inside awk, so that the search does not find itself. */
  private static final String FIND_WITH_PS =
      """
      marked() {
        ps axeww -o pid= -o command= |
          LC_ALL=C awk -v value="$0" 'index($0, "SIGNALBOX_SERVER=" value) { print $1 }'
      }
      """;

  /** The seconds that servers get to exit by themselves after the gateway has stopped. */
  private static final String GRACE_SECONDS = "1";

  private static final File DEV_NULL = new File("/dev/null");
  private static final Duration SWEEP_TIMEOUT = Duration.ofSeconds(5);

  private final Platform platform;
  private final String gatewayId = UUID.randomUUID().toString();
  private final AtomicLong count = new AtomicLong();
  private Optional<Process> watchdog = Optional.empty();

  public OrphanProcessReaper(Platform platform) {
    this.platform = platform;
  }

  /**
   * Adds a marker to the environment of a process that is about to start, and returns the marker.
   */
  synchronized String mark(Map<String, String> environment) throws IOException {
    if (watchdog.filter(Process::isAlive).isEmpty()) {
      watchdog = Optional.of(startSweeper(gatewayId, GRACE_SECONDS, ProcessBuilder.Redirect.PIPE));
    }
    String marker = gatewayId + "." + count.incrementAndGet() + ".";
    environment.put(MARKER_VARIABLE, marker);
    return marker;
  }

  /** Kills all processes that have this marker. This method blocks. */
  void killMarked(String marker) {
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

  /**
   * Starts the script so that it is not killed together with the gateway. It ignores the signals of
   * a terminal, and on Linux it has its own session.
   */
  private Process startSweeper(String marker, String grace, ProcessBuilder.Redirect input)
      throws IOException {
    List<String> line =
        platform.isLinux()
            ? List.of("setsid", "sh", "-c", FIND_IN_PROC + SWEEP_SCRIPT, marker, grace)
            : List.of("sh", "-c", FIND_WITH_PS + SWEEP_SCRIPT, marker, grace);
    return new ProcessBuilder(line)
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
