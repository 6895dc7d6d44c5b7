package io.signalbox.bench.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Another system, in the version that its folder under {@code bench/peers} pins.
 *
 * @param pinFile the file in that folder that names the versions
 * @param output the subfolder that the command fills
 */
public record PeerInstallation(String id, String pinFile, String output, List<String> command) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  public static PeerInstallation ofNpm(String id) {
    List<String> command = List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund");
    return new PeerInstallation(id, "package-lock.json", "node_modules", command);
  }

  /** Describes a virtual environment that has only the pinned packages. */
  public static PeerInstallation ofPip(String id) {
    String script =
        "python3 -m venv --clear --without-pip target/venv && python3 -m pip --python target/venv"
            + " install -q --no-deps -r requirements.txt";
    return new PeerInstallation(id, "requirements.txt", "target/venv", List.of("sh", "-c", script));
  }

  public static PeerInstallation ofMaven(String id) {
    // Without "clean", the jars of earlier versions would stay on the class path.
    List<String> command =
        List.of(System.getProperty("signalbox.mvn", "mvn"), "-q", "clean", "package");
    return new PeerInstallation(id, "pom.xml", "target", command);
  }

  public Path folder() {
    return Path.of(System.getProperty("signalbox.home", "."), "bench", "peers", id)
        .toAbsolutePath();
  }

  public Path packages() {
    return folder().resolve(output);
  }

  /** The copy of the pin file marks a complete installation of those versions. */
  private boolean isInstalled() throws IOException {
    Path copy = packages().resolve(".installed");
    return Files.exists(copy) && Files.mismatch(copy, folder().resolve(pinFile)) < 0;
  }

  /** Installs the peer from its registry, unless it is installed already. */
  void install() throws IOException, InterruptedException {
    if (isInstalled()) {
      return;
    }
    ProgressLog.print("installing " + id);
    ExternalCommand.run(
        folder(), TIMEOUT, Map.of("JAVA_HOME", System.getProperty("java.home", "")), command);
    Files.write(packages().resolve(".installed"), Files.readAllBytes(folder().resolve(pinFile)));
  }

  /**
   * Returns the builder for the peer's process. Its environment has only the path, because a peer
   * would pick up the user's keys.
   *
   * @throws IOException if the peer is not installed or could reach a network
   */
  public ProcessBuilder isolatedProcess() throws IOException {
    if (!LoopbackNamespace.isEntered()) {
      throw new IOException("It runs only in a network namespace that has only loopback.");
    }
    if (!isInstalled()) {
      throw new IOException("It is not installed in " + packages() + ".");
    }
    ProcessBuilder builder = new ProcessBuilder();
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder;
  }
}
