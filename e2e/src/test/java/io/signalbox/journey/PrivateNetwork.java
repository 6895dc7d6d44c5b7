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

  private PrivateNetwork() {}

  /** Fails with the reason where this machine lets nobody make namespaces. */
  static PrivateNetwork open() throws IOException {
    PrivateNetwork it = new PrivateNetwork();
    ip("netns add " + it.edge);
    ip("netns add " + it.behind);
    it.join("sbo" + it.number, "", it.outside(), "sbe" + it.number, it.edge, it.address(2));
    it.join("sbi" + it.number, it.edge, it.address(5), "sbb" + it.number, it.behind, it.server());
    ip("-n " + it.edge + " link set lo up");
    // whoever is outside and knows the way still does not get through
    ip("route add " + it.address(4) + "/30 via " + it.address(2));
    return it;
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
    ip("link del sbo" + number); // with its route
    ip("netns del " + edge);
    ip("netns del " + behind);
  }
}
