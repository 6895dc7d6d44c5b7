package io.signalbox.boot.postgres;

import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running database server, as identified by its pid file. */
record Postmaster(ProcessHandle process, int port) {
  private static final Logger log = LoggerFactory.getLogger(Postmaster.class);

  /** The pid file's start time is rounded down to a second. */
  private static final Duration TOLERANCE = Duration.ofSeconds(2);

  /**
   * Returns the running server of this cluster folder, if any. A reused process id is not mistaken
   * for it.
   */
  static Optional<Postmaster> find(Path cluster) throws IOException {
    return find(cluster, Platform.current());
  }

  static Optional<Postmaster> find(Path cluster, Platform platform) throws IOException {
    List<String> lines;
    try {
      lines = Files.readAllLines(cluster.resolve("postmaster.pid"));
    } catch (NoSuchFileException e) {
      log.debug("There is no pid file in {}.", cluster, e);
      return Optional.empty();
    }
    if (lines.size() < 4) {
      return Optional.empty();
    }
    long pid = Long.parseLong(lines.get(0).strip());
    int port = Integer.parseInt(lines.get(3).strip());
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(
            it ->
                platform.isLinux()
                    ? hasWorkingDirectory(pid, cluster)
                    : wrotePidFile(it, cluster, lines))
        .map(process -> new Postmaster(process, port));
  }

  /**
   * Identifies the server on a system without {@code /proc}. The pid file holds the server's folder
   * and start time. A process that reuses the id started later, and a copied file names another
   * folder.
   */
  private static boolean wrotePidFile(ProcessHandle process, Path cluster, List<String> lines) {
    Instant latest = Instant.ofEpochSecond(Long.parseLong(lines.get(2).strip())).plus(TOLERANCE);
    ProcessHandle.Info info = process.info();
    try {
      return info.command().filter(it -> it.endsWith("/postgres")).isPresent()
          && info.startInstant().filter(it -> !it.isAfter(latest)).isPresent()
          && Files.isSameFile(Path.of(lines.get(1)), cluster);
    } catch (IOException e) {
      log.debug("The pid file in {} names a folder that cannot be read.", cluster, e);
      return false;
    }
  }

  private static boolean hasWorkingDirectory(long pid, Path cluster) {
    try {
      return Path.of("/proc", Long.toString(pid), "cwd").toRealPath().equals(cluster.toRealPath());
    } catch (IOException e) {
      log.debug("Process {} cannot be inspected, so it is not this gateway's database.", pid, e);
      return false;
    }
  }
}
