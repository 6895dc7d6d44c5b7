package io.signalbox.bench.model;

import io.signalbox.bench.kit.ExternalCommand;
import io.signalbox.bench.kit.GatewayProcess;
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

/**
 * A Linux network namespace that has only loopback. The other gateways listen on every interface
 * and fetch catalogs from the internet, so they are started nowhere else.
 */
final class LoopbackNamespace {
  private LoopbackNamespace() {}

  /** Whether loopback is the only interface that this process can use. */
  static boolean isEntered() throws IOException {
    for (NetworkInterface it : NetworkInterface.networkInterfaces().toList()) {
      if (it.isUp() && !it.isLoopback()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the reason why no namespace can be created, if there is one. */
  static Optional<String> findObstacle() throws InterruptedException {
    try {
      ExternalCommand.run(Path.of("/"), Duration.ofSeconds(30), Map.of(), wrap(List.of("true")));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()).strip());
    }
  }

  /** Runs a main class in a new namespace, with this JVM's options, and returns its exit code. */
  static int run(String mainClass, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home", ""), "bin", "java").toString());
    java.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    // A heap that never has to grow keeps the pauses of the load generator rare.
    java.addAll(List.of("-Xms1g", "-Xmx1g", "-cp", GatewayProcess.CURRENT_CLASS_PATH, mainClass));
    java.addAll(arguments);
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
