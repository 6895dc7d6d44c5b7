package io.signalbox.boot.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running database server, as identified by its pid file. */
record Postmaster(ProcessHandle process, int port) {
  private static final Logger log = LoggerFactory.getLogger(Postmaster.class);

  /**
   * Returns the running server of this cluster folder, if any. A reused process id is not mistaken
   * for it.
   */
  static Optional<Postmaster> find(Path cluster) throws IOException {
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
        .filter(_ -> hasWorkingDirectory(pid, cluster))
        .map(process -> new Postmaster(process, port));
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
