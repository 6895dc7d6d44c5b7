package io.signalbox.bench.kit;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A Linux network namespace that has only loopback. Other systems listen on every interface or
 * contact the internet, so they are started nowhere else.
 */
public final class LoopbackNamespace {
  private static final String MAIN_CLASS = "io.signalbox.bench.Main";

  private LoopbackNamespace() {}

  /**
   * Installs the peers, runs the benchmark again in a new namespace, and returns its exit code. The
   * result is empty if the caller has to do the work: it is in a namespace already, or none can be
   * created.
   */
  public static OptionalInt rerunInside(
      String benchmark, BenchmarkOptions options, List<PeerInstallation> peers)
      throws IOException, InterruptedException {
    if (isEntered()) {
      return OptionalInt.empty();
    }
    Optional<String> obstacle = findObstacle();
    if (obstacle.isPresent()) {
      ProgressLog.print(
          "Network namespaces are not available, so other products are skipped. Install"
              + " util-linux and iproute2, and run as root or allow user namespaces. "
              + obstacle.get());
      return OptionalInt.empty();
    }
    for (PeerInstallation peer : peers) {
      try {
        peer.install();
      } catch (IOException e) {
        ProgressLog.print(peer.id() + " cannot be installed and is skipped: " + e.getMessage());
      }
    }
    return OptionalInt.of(run(benchmark, options));
  }

  /** Whether loopback is the only interface that this process can use. */
  public static boolean isEntered() throws IOException {
    for (NetworkInterface it : NetworkInterface.networkInterfaces().toList()) {
      if (it.isUp() && !it.isLoopback()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the reason why no namespace can be created, if there is one. */
  private static Optional<String> findObstacle() throws InterruptedException {
    try {
      ExternalCommand.run(Path.of("/"), Duration.ofSeconds(30), Map.of(), wrap(List.of("true")));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()).strip());
    }
  }

  /** Runs the benchmark in a new namespace, with this JVM's options, and returns its exit code. */
  private static int run(String benchmark, BenchmarkOptions options)
      throws IOException, InterruptedException {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
    java.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    // A heap that never has to grow keeps the pauses of the load generator rare.
    java.addAll(List.of("-Xms1g", "-Xmx1g", "-cp", GatewayProcess.CURRENT_CLASS_PATH, MAIN_CLASS));
    java.add(benchmark);
    if (options.quick()) {
      java.add("--quick");
    }
    if (options.json()) {
      java.add("--json");
    }
    options.values().forEach((name, value) -> java.addAll(List.of("--" + name, value)));
    Process process = new ProcessBuilder(wrap(java)).inheritIO().start();
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(process::destroy));
    return process.waitFor();
  }

  private static List<String> wrap(List<String> command) throws IOException {
    List<String> wrapped = new ArrayList<>(List.of("unshare", "--net"));
    if ((int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") != 0) {
      // The user keeps its id, because PostgreSQL refuses to run as root.
      wrapped.addAll(List.of("--user", "--map-current-user", "--keep-caps"));
    }
    wrapped.addAll(
        List.of("sh", "-c", "PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec \"$@\"", "sh"));
    wrapped.addAll(command);
    return wrapped;
  }
}
