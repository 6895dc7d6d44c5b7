package io.signalbox.boot.postgres;

import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The operating system user that runs the database. This is the gateway's own user, unless that is
 * root, which PostgreSQL refuses. On Linux, {@code setpriv} then switches to an unprivileged id,
 * which needs no user namespaces.
 *
 * @param uid the numeric user id, or -1 for the gateway's own user
 */
record PostgresAccount(int uid) {
  static final int UNPRIVILEGED_UID = 65534;
  private static final Path SELF = Path.of("/proc/self");
  private static final List<Path> SETPRIV =
      List.of(Path.of("/usr/bin/setpriv"), Path.of("/bin/setpriv"));

  /** The bits of CHOWN, DAC_OVERRIDE, SETGID and SETUID. */
  private static final long CAPABILITIES = 0b1100_0011;

  static PostgresAccount current(Platform platform) throws IOException {
    // In a container, user 0 need not have a name.
    boolean root =
        platform.isLinux()
            ? (int) Files.getAttribute(SELF, "unix:uid") == 0
            : "root".equals(System.getProperty("user.name"));
    if (root && platform.isLinux()) {
      requireCapabilities(Files.readAllLines(SELF.resolve("status"), StandardCharsets.ISO_8859_1));
    }
    return select(platform, root);
  }

  /** Fails if root cannot hand the database to another user, as in a restricted container. */
  static void requireCapabilities(List<String> processStatus) throws IOException {
    for (String line : processStatus) {
      if (line.startsWith("CapEff:")
          && (Long.parseUnsignedLong(line.replace("CapEff:", "").strip(), 16) & CAPABILITIES)
              != CAPABILITIES) {
        throw new IOException(
            "PostgreSQL does not run as root, and switching to another user needs the capabilities"
                + " CHOWN, DAC_OVERRIDE, SETGID and SETUID. Grant them, start as an ordinary user,"
                + " or specify --db-url.");
      }
    }
  }

  static PostgresAccount select(Platform platform, boolean root) throws IOException {
    if (!platform.isSupported()) {
      throw new IOException(
          ("The embedded PostgreSQL runs on Linux and macOS with an x86-64 or ARM processor, but"
                  + " this machine is %s. Specify an external database with --db-url. On Windows,"
                  + " run Signalbox in WSL.")
              .formatted(platform.id()));
    }
    if (root && !platform.isLinux()) {
      throw new IOException(
          "PostgreSQL does not run as root. Start Signalbox without sudo, or specify --db-url.");
    }
    return new PostgresAccount(root ? UNPRIVILEGED_UID : -1);
  }

  /** Lets root work on another user's database as that user, so that the owner keeps it. */
  PostgresAccount forFolder(Path folder) throws IOException {
    int owner = Files.exists(folder) ? (int) Files.getAttribute(folder, "unix:uid") : 0;
    return isSeparateUser() && owner > 0 ? new PostgresAccount(owner) : this;
  }

  /** Returns the user for whom root creates files in a folder, or else the gateway's own user. */
  PostgresAccount ownerOf(Path folder) throws IOException {
    int owner = (int) Files.getAttribute(folder, "unix:uid");
    return new PostgresAccount(isSeparateUser() && owner > 0 ? owner : -1);
  }

  boolean isSeparateUser() {
    return uid >= 0;
  }

  void takeOwnership(Path path) throws IOException {
    if (isSeparateUser()) {
      Files.setAttribute(path, "unix:uid", uid);
      Files.setAttribute(path, "unix:gid", uid);
    }
  }

  /**
   * Runs a command and returns its output. If the command fails, the exception contains the output.
   */
  String run(Duration timeout, String... command) throws IOException {
    return runWithInput("", timeout, command);
  }

  /** Runs a command with a short text as its standard input, which other users cannot see. */
  String runWithInput(String input, Duration timeout, String... command) throws IOException {
    Path output = Files.createTempFile("signalbox-postgres", ".out");
    try {
      ProcessBuilder builder = new ProcessBuilder(asThisUser(List.of(command)));
      Map<String, String> environment = builder.environment();
      environment.keySet().removeIf(name -> name.startsWith("PG") || name.startsWith("LC_"));
      environment.put("LC_ALL", "C");
      Process process =
          builder
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try (OutputStream stdin = process.getOutputStream()) {
        stdin.write(input.getBytes(StandardCharsets.UTF_8));
      }
      if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
        throw new IOException(command[0] + " took longer than " + timeout + ".");
      }
      String printed = Files.readString(output, StandardCharsets.UTF_8).strip();
      if (process.exitValue() != 0) {
        throw new IOException(command[0] + " failed (" + process.exitValue() + "): " + printed);
      }
      return printed;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "The thread was interrupted while waiting for " + command[0] + ".");
    } finally {
      Files.deleteIfExists(output);
    }
  }

  private List<String> asThisUser(List<String> command) throws IOException {
    if (!isSeparateUser()) {
      return command;
    }
    String missing =
        "PostgreSQL does not run as root, and setpriv (util-linux) is not"
            + " installed. Install it, start as an ordinary user, or specify"
            + " --db-url.";
    Optional<Path> installed = SETPRIV.stream().filter(Files::isExecutable).findFirst();
    Path setpriv = installed.orElseThrow(() -> new IOException(missing));
    List<String> fullCommand = new ArrayList<>();
    fullCommand.addAll(
        List.of(setpriv.toString(), "--reuid=" + uid, "--regid=" + uid, "--clear-groups", "--"));
    fullCommand.addAll(command);
    return fullCommand;
  }
}
