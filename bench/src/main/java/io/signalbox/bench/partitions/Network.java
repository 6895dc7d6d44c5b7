package io.signalbox.bench.partitions;

import io.signalbox.bench.kit.Command;
import io.signalbox.bench.partitions.Fault.Way;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A private network in which each node has its own namespace and a link to a bridge, and all other
 * hosts are on the bridge. A link is cut by routing its packets to a neighbour that does not exist.
 * They are dropped silently, as on a broken cable, and only routing support is required.
 */
final class Network {
  static final int TABLE = 66;
  private static final String NOWHERE = "10.77.0.254";
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private Network() {}

  /** Creates the network. This process must already have its own network and mount namespaces. */
  static void make() throws IOException, InterruptedException {
    run("mkdir", "-p", "/run/netns");
    run("mount", "-t", "tmpfs", "tmpfs", "/run/netns");
    ip("link set lo up");
    ip("link add bridge type bridge");
    ip("link set bridge up");
    for (Place place : Place.values()) {
      if (place.isNode()) {
        String name = place.text();
        ip("netns add " + name);
        ip("link add " + name + " type veth peer name eth0 netns " + name);
        ip("link set " + name + " master bridge up");
        ip("-n " + name + " link set lo up");
        ip("-n " + name + " link set eth0 up");
        ip("-n " + name + " address add " + place.address() + "/24 dev eth0");
        nowhere("-n " + name + " ", "eth0");
      } else {
        ip("address add " + place.address() + "/24 dev bridge");
      }
    }
    nowhere("", "bridge");
  }

  private static void nowhere(String where, String device)
      throws IOException, InterruptedException {
    ip(where + "neighbour add " + NOWHERE + " lladdr 02:00:00:00:00:fe dev " + device);
    ip(where + "route add default via " + NOWHERE + " dev " + device + " table " + TABLE);
  }

  /**
   * Starts dropping the packets of these links. {@code number} distinguishes this partition from
   * others.
   */
  static void cut(int number, List<Way> ways) throws IOException, InterruptedException {
    for (Way way : ways) {
      ip(rule("add", number, way));
    }
  }

  /** Ends one partition. A link that another partition also cuts stays cut. */
  static void mend(int number, List<Way> ways) throws IOException, InterruptedException {
    for (Way way : ways) {
      ip(rule("delete", number, way));
    }
  }

  /** Returns whether packet loss can be injected, which requires {@code nft} (package nftables). */
  static boolean canLose() throws InterruptedException {
    try {
      run("nft", "--version");
      return true;
    } catch (IOException absent) {
      return false;
    }
  }

  /** Starts dropping this percentage of the packets of these links at their destination. */
  static void lose(int number, List<Way> ways, int percent)
      throws IOException, InterruptedException {
    for (Way way : ways) {
      nft(
          way,
          "table ip %s { chain in { type filter hook input priority 0; ip saddr %s ip daddr %s numgen random mod 100 < %d drop; }; }"
              .formatted(table(number, way), way.from().address(), way.to().address(), percent));
    }
  }

  /** Ends one packet loss fault. */
  static void keep(int number, List<Way> ways) throws IOException, InterruptedException {
    for (Way way : ways) {
      nft(way, "delete table ip " + table(number, way));
    }
  }

  private static String table(int number, Way way) {
    return "loss_%d_%s_%s".formatted(number, way.from().text(), way.to().text());
  }

  private static void nft(Way way, String words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(at(way.to()));
    command.addAll(List.of("nft", words));
    run(command.toArray(String[]::new));
  }

  private static String rule(String verb, int number, Way way) {
    return (way.from().isNode() ? "-n " + way.from().text() + " " : "")
        + "rule %s preference %d from %s to %s lookup %d"
            .formatted(verb, 100 + number, way.from().address(), way.to().address(), TABLE);
  }

  /** Returns the prefix that runs a command on this host. */
  static List<String> at(Place place) {
    return place.isNode() ? List.of("ip", "netns", "exec", place.text()) : List.of();
  }

  private static void ip(String words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(words.split(" ")));
    run(command.toArray(String[]::new));
  }

  static void run(String... command) throws IOException, InterruptedException {
    Command.run(Path.of("/"), PATIENCE, Map.of(), List.of(command));
  }
}
