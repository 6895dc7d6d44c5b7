package io.signalbox.agents.tool.process;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.platform.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one process to completion. It blocks, so call it on a virtual thread. */
final class ProcessRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessRunner.class);
  private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(2);

  private final Platform platform;
  private final Process process;
  private final List<String> cleanupCommand;
  private final long maxOutputBytes;
  private final AtomicBoolean outputExceeded = new AtomicBoolean();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /** The reason why the process ended. */
  enum Termination {
    BY_ITSELF,
    LATE,
    /** The process was killed because the gateway is stopping. */
    STOPPED,
    FLOODING
  }

  /** The result of the process. The output has no trailing newline. */
  record Result(Termination termination, int code, String stdout, String stderr) {}

  private ProcessRunner(
      Platform platform, Process process, List<String> cleanupCommand, long maxOutputBytes) {
    this.platform = platform;
    this.process = process;
    this.cleanupCommand = cleanupCommand;
    this.maxOutputBytes = maxOutputBytes;
  }

  static Result execute(
      Platform platform,
      ProcessSettings settings,
      ProcessSpec spec,
      ProcessDirectory directory,
      Duration timeout)
      throws IOException, CallException {
    List<String> line = SandboxCommandLine.wrap(platform, settings, spec.limits(), spec.command());
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.folder().toFile());
    builder.environment().clear();
    builder.environment().putAll(spec.environment());
    builder.environment().putIfAbsent("PATH", settings.path());
    builder.environment().putIfAbsent("HOME", directory.folder().toString());
    builder.environment().putIfAbsent("TMPDIR", directory.folder().toString());
    ProcessRunner runner =
        new ProcessRunner(
            platform, builder.start(), spec.cleanupCommand(), settings.limits().output());
    return runner.awaitExit(spec.stdin().orElse(""), timeout);
  }

  private Result awaitExit(String stdin, Duration timeout) {
    Thread stdinWriter = Thread.startVirtualThread(() -> writeInput(stdin));
    Thread stdoutReader =
        Thread.startVirtualThread(() -> readOutput(process.getInputStream(), out));
    Thread stderrReader =
        Thread.startVirtualThread(() -> readOutput(process.getErrorStream(), err));
    try {
      boolean ended = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
      // The group is killed after a normal exit too, so that no descendant survives or keeps the
      // output open.
      kill(!ended);
      process.waitFor(CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      stdoutReader.join(CLEANUP_TIMEOUT);
      stderrReader.join(CLEANUP_TIMEOUT);
      Termination termination =
          outputExceeded.get()
              ? Termination.FLOODING
              : ended ? Termination.BY_ITSELF : Termination.LATE;
      return new Result(termination, ended ? process.exitValue() : -1, text(out), text(err));
    } catch (InterruptedException _) {
      kill(true);
      Thread.currentThread().interrupt();
      return new Result(Termination.STOPPED, -1, text(out), text(err));
    } finally {
      stdinWriter.interrupt();
    }
  }

  private void writeInput(String stdin) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(stdin.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.debug("Process {} did not read all of its input: {}", process.pid(), e.toString());
    }
  }

  private void readOutput(InputStream from, ByteArrayOutputStream to) {
    byte[] buffer = new byte[8192];
    try (from) {
      for (int n = from.read(buffer); n >= 0; n = from.read(buffer)) {
        synchronized (to) {
          if (to.size() + n > maxOutputBytes) {
            outputExceeded.set(true);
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

  /** Kills the process's descendants. Only on Linux is the process the leader of its own group. */
  private void kill(boolean force) {
    try {
      if (platform.isLinux()) {
        // Minimal systems have kill only as a command of the shell.
        new ProcessBuilder("sh", "-c", "kill -KILL -" + process.pid())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor(CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } else {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
      }
      if (force) {
        process.destroyForcibly();
        if (!cleanupCommand.isEmpty()) {
          new ProcessBuilder(cleanupCommand)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor(CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (IOException e) {
      LOG.warn("Process group {} may still be running: {}", process.pid(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Builds the command line that runs a process in its own process group and within its limits.
   * This class is pure.
   */
  static final class SandboxCommandLine {
    /**
     * Wraps the command. {@code setsid} makes it the leader of a group that can be killed together,
     * {@code prlimit} limits its resources, {@code unshare} removes network access, and {@code
     * setpriv} drops privileges.
     *
     * @throws CallException if the platform cannot enforce the limits
     */
    static List<String> wrap(
        Platform platform,
        ProcessSettings settings,
        ProcessSpec.LimitScope limitScope,
        List<String> command)
        throws CallException {
      if (!platform.isLinux()) {
        if (limitScope == ProcessSpec.LimitScope.NONE) {
          return command;
        }
        String detail =
            ("Shell commands and scripts cannot run on %s, because only Linux can enforce their"
                    + " memory, privilege and network limits. Use `run: container`, or run this"
                    + " node on Linux.")
                .formatted(platform.id());
        throw CallException.failed("configuration", 403, detail).withCode(ErrorCode.PROCESS_FAILED);
      }
      List<String> line = new ArrayList<>(List.of("setsid"));
      if (limitScope == ProcessSpec.LimitScope.NONE) {
        line.addAll(command);
        return List.copyOf(line);
      }
      ProcessSettings.ResourceLimits limits = settings.limits();
      if (!settings.network()) {
        line.add("unshare");
        line.add("--net");
        // An unprivileged user may create a network namespace only as root of its own user
        // namespace.
        if (settings.user().isEmpty()) {
          line.add("--map-root-user");
        }
      }
      line.add("prlimit");
      if (limitScope == ProcessSpec.LimitScope.ALL) {
        line.add("--as=" + limits.memory());
      }
      line.add("--cpu=" + limits.cpu().toSeconds());
      line.add("--nofile=" + limits.files());
      line.add("--fsize=" + limits.fileSize());
      // The process limit is counted per user, so it is usable only with a dedicated user.
      settings.user().ifPresent(_ -> line.add("--nproc=" + limits.processes()));
      line.add("--core=0");
      line.addAll(List.of("setpriv", "--no-new-privs"));
      if (settings.user().isPresent()) {
        String[] user = settings.user().get().split(":", 2);
        line.addAll(List.of("--reuid=" + user[0], "--regid=" + user[1], "--clear-groups"));
      }
      line.add("--");
      line.addAll(command);
      return List.copyOf(line);
    }
  }
}
