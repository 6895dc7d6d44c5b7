package io.signalbox.journey;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates two network namespaces. The edge reaches this machine and has no listener. The inner
 * network has a web server that is reachable only from the edge.
 */
final class PrivateNetwork implements AutoCloseable {
  static final int PORT = 8000;

  private final int number = ThreadLocalRandom.current().nextInt(256);
  private final String edge = "sb-edge-" + number;
  private final String behind = "sb-behind-" + number;

  private boolean isOpen;

  /**
   * Fails with the reason if this machine allows no namespaces. It adds an address to this machine,
   * at which Chromium aborts all its requests, so it must not run beside the console's journeys.
   */
  void open() throws IOException {
    ip("netns add " + edge);
    ip("netns add " + behind);
    join("sbo" + number, "", outside(), "sbe" + number, edge, address(2));
    join("sbi" + number, edge, address(5), "sbb" + number, behind, server());
    ip("-n " + edge + " link set lo up");
    // whoever is outside and knows the way still does not get through
    ip("route add " + address(4) + "/30 via " + address(2));
    isOpen = true;
  }

  private void join(String one, String in, String at, String two, String other, String there)
      throws IOException {
    String where = in.isEmpty() ? "" : "-n " + in + " ";
    ip(where + "link add " + one + " type veth peer name " + two + " netns " + other);
    ip(where + "addr add " + at + "/30 dev " + one);
    ip(where + "link set " + one + " up");
    ip("-n " + other + " addr add " + there + "/30 dev " + two);
    ip("-n " + other + " link set " + two + " up");
  }

  private String address(int last) {
    return "10.213." + number + "." + last;
  }

  /** This machine, as it is seen from the edge. */
  String outside() {
    return address(1);
  }

  /** The web server, behind the edge. */
  String server() {
    return address(6);
  }

  String network() {
    return address(4) + "/30";
  }

  /** What runs a program at the edge. */
  List<String> atEdge() {
    return List.of("ip", "netns", "exec", edge);
  }

  /** Serves a folder behind the edge. */
  Process serve(Path folder) throws IOException {
    return new ProcessBuilder(
            "ip",
            "netns",
            "exec",
            behind,
            Path.of(System.getProperty("java.home", ""), "bin", "jwebserver").toString(),
            "--bind-address",
            server(),
            "--port",
            Integer.toString(PORT),
            "--directory",
            folder.toString())
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  /** Sockets that listen at the edge, as the kernel lists them. */
  List<String> listening() throws IOException {
    String all = run("ip", "netns", "exec", edge, "cat", "/proc/net/tcp", "/proc/net/tcp6");
    return all.lines().filter(line -> line.strip().split("\\s+", -1)[3].equals("0A")).toList();
  }

  private static void ip(String words) throws IOException {
    run(("ip " + words).split(" ", -1));
  }

  private static String run(String... line) throws IOException {
    Path output = Files.createTempFile("ip", ".out");
    try {
      Process process =
          new ProcessBuilder(line)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      int code = process.onExit().join().exitValue();
      String said = Files.readString(output, StandardCharsets.UTF_8);
      if (code != 0) {
        throw new IOException(String.join(" ", line) + ": " + said.strip());
      }
      return said;
    } finally {
      Files.delete(output);
    }
  }

  @Override
  public void close() throws IOException {
    if (isOpen) {
      ip("link del sbo" + number); // with its route
      ip("netns del " + edge);
      ip("netns del " + behind);
    }
  }
}
