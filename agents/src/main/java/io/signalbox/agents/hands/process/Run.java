package io.signalbox.agents.hands.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one process to completion. It blocks, so call it on a virtual thread. */
final class Run {
  private static final Logger LOG = LoggerFactory.getLogger(Run.class);
  private static final Duration MOMENT = Duration.ofSeconds(2);

  private final Process process;
  private final List<String> after;
  private final long most;
  private final AtomicBoolean flooding = new AtomicBoolean();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** The reason why the process ended. */
  enum How {
    BY_ITSELF,
    LATE,
    /** The process was killed because the gateway is stopping. */
    STOPPED,
    FLOODING
  }

  /** The result of the process. The output has no trailing newline. */
  record Ended(How how, int code, String stdout, String stderr) {}

  private Run(Process process, List<String> after, long most) {
    this.process = process;
    this.after = after;
    this.most = most;
  }

  static Ended of(ProcessSettings settings, Launch launch, Workplace place, Duration time)
      throws IOException {
    List<String> line = Bounds.around(settings, launch.limits(), launch.command());
    ProcessBuilder builder = new ProcessBuilder(line).directory(place.folder().toFile());
    builder.environment().clear();
    builder.environment().putAll(launch.environment());
    builder.environment().putIfAbsent("PATH", settings.path());
    builder.environment().putIfAbsent("HOME", place.folder().toString());
    builder.environment().putIfAbsent("TMPDIR", place.folder().toString());
    Run run = new Run(builder.start(), launch.after(), settings.limits().output());
    return run.toItsEnd(launch.stdin().orElse(""), time);
  }

  private Ended toItsEnd(String stdin, Duration time) {
    Thread feeding = Thread.startVirtualThread(() -> feed(stdin));
    Thread hearing = Thread.startVirtualThread(() -> read(process.getInputStream(), out));
    Thread heeding = Thread.startVirtualThread(() -> read(process.getErrorStream(), err));
    try {
      boolean ended = process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
      // The group is killed after a normal exit too, so that no descendant survives or keeps the
      // output open.
      kill(!ended);
      process.waitFor(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
      hearing.join(MOMENT);
      heeding.join(MOMENT);
      How how = flooding.get() ? How.FLOODING : ended ? How.BY_ITSELF : How.LATE;
      return new Ended(how, ended ? process.exitValue() : -1, text(out), text(err));
    } catch (InterruptedException _) {
      kill(true);
      Thread.currentThread().interrupt();
      return new Ended(How.STOPPED, -1, text(out), text(err));
    } finally {
      feeding.interrupt();
    }
  }

  private void feed(String stdin) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(stdin.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.debug("Process {} did not read all of its input: {}", process.pid(), e.toString());
    }
  }

  private void read(InputStream from, ByteArrayOutputStream to) {
    byte[] buffer = new byte[8192];
    try (from) {
      for (int n = from.read(buffer); n >= 0; n = from.read(buffer)) {
        synchronized (to) {
          if (to.size() + n > most) {
            flooding.set(true);
            kill(true);
            return;
          }
          to.write(buffer, 0, n);
        }
      }
    } catch (IOException e) {
      LOG.debug("Stopped reading the output of process {}: {}", process.pid(), e.toString());
    }
  }

  private static String text(ByteArrayOutputStream bytes) {
    synchronized (bytes) {
      String text = bytes.toString(StandardCharsets.UTF_8);
      return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
    }
  }

  /** Kills the whole process group, of which the process is the leader. */
  private void kill(boolean hard) {
    try {
      new ProcessBuilder("kill", "-KILL", "--", "-" + process.pid())
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
      if (hard) {
        process.destroyForcibly();
        if (!after.isEmpty()) {
          new ProcessBuilder(after)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (IOException e) {
      LOG.warn("Process group {} may still be running: {}", process.pid(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
