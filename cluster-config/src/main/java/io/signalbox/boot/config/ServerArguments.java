package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The server's command line. With several nodes on one machine, the given ports are those of the
 * first node, and node I adds I-1 to them.
 *
 * @param node the index of this local node, starting at 1
 */
public record ServerArguments(
    Optional<Path> config,
    Optional<String> host,
    Optional<Integer> port,
    Optional<String> data,
    Optional<String> databaseUrl,
    int node,
    int nodes,
    Optional<Integer> clusterPort,
    boolean foreground) {
  private static final int DEFAULT_PORT = 8080;

  /** Parses a command line and reports all errors at once. */
  public static ServerArguments parse(List<String> args) throws InvalidConfigurationException {
    Map<String, String> values = new HashMap<>();
    List<String> errors = new ArrayList<>();
    boolean foreground = false;
    for (int i = 0; i < args.size(); i++) {
      String arg = args.get(i);
      switch (arg) {
        case "--foreground" -> foreground = true;
        case "--port",
            "--host",
            "--data",
            "--db-url",
            "--config",
            "--nodes",
            "--node-index",
            "--cluster-port" -> {
          if (i + 1 < args.size()) {
            values.put(arg, args.get(++i));
          } else {
            errors.add(arg + ": a value must follow");
          }
        }
        default -> errors.add(arg + ": unknown option");
      }
    }
    Optional<Integer> port = number(values, "--port", 0, 65_535, errors);
    Optional<Integer> clusterPort = number(values, "--cluster-port", 0, 65_535, errors);
    int nodes = number(values, "--nodes", 1, 9, errors).orElse(1);
    int node = number(values, "--node-index", 1, 9, errors).orElse(1);
    if (node > nodes) {
      errors.add("--node-index: must be at most --nodes (" + nodes + ")");
    }
    if (!errors.isEmpty()) {
      throw new InvalidConfigurationException(errors);
    }
    return new ServerArguments(
        text(values, "--config").map(Path::of),
        text(values, "--host"),
        port,
        text(values, "--data"),
        text(values, "--db-url"),
        node,
        nodes,
        clusterPort,
        foreground);
  }

  /**
   * Returns the settings from the command line, which override all files and the environment.
   *
   * @param connectorPort the connector port of the first node
   */
  Config toConfig(int configuredPort, int connectorPort) {
    Map<String, Object> overrides = new HashMap<>();
    data.ifPresent(value -> overrides.put("signalbox.data", value));
    databaseUrl.ifPresent(value -> overrides.put("signalbox.database.url", value));
    host.ifPresent(value -> overrides.put("signalbox.http.host", value));
    port.ifPresent(value -> overrides.put("signalbox.http.port", value));
    if (nodes > 1) {
      int firstPort = port.orElse(configuredPort == 0 ? DEFAULT_PORT : configuredPort);
      int firstClusterPort =
          clusterPort.orElse(firstPort < 50_000 ? firstPort + 10_000 : firstPort - 10_000);
      List<String> seeds =
          IntStream.range(0, nodes).mapToObj(i -> "127.0.0.1:" + (firstClusterPort + i)).toList();
      overrides.put("signalbox.http.port", firstPort + node - 1);
      overrides.put("signalbox.http.connectors.port", connectorPort + node - 1);
      overrides.put("signalbox.cluster.port", firstClusterPort + node - 1);
      overrides.put("signalbox.cluster.seeds", seeds);
    } else {
      clusterPort.ifPresent(value -> overrides.put("signalbox.cluster.port", value));
    }
    return ConfigFactory.parseMap(overrides, "the command line");
  }

  private static Optional<String> text(Map<String, String> values, String name) {
    return Optional.ofNullable(values.get(name));
  }

  private static Optional<Integer> number(
      Map<String, String> values, String name, int min, int max, List<String> errors) {
    return text(values, name)
        .flatMap(
            text -> {
              if (text.matches("[0-9]{1,5}")) {
                int number = Integer.parseInt(text);
                if (number >= min && number <= max) {
                  return Optional.of(number);
                }
              }
              errors.add(name + ": " + text + " is not a whole number from " + min + " to " + max);
              return Optional.empty();
            });
  }
}
