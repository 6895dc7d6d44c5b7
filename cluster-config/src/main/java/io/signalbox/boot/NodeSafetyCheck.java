package io.signalbox.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.boot.cluster.ClusterFormation;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.http.rest.ops.UnsafeState;
import io.signalbox.protocol.audit.GatewayRetention;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the unsafe states of a node's settings and runtime. It never reports a secret's value. */
final class NodeSafetyCheck {
  /** The first release without CVE-2026-114938. */
  private static final Runtime.Version FIXED_JAVA = Runtime.Version.parse("25.0.5.1");

  private static final int MAX_PRICE_AGE_DAYS = 90;
  private static final String JAVA_MITIGATION = "-XX:-UseBASE64Intrinsics";

  /** The secrets that the examples and the manual publish. */
  private static final Set<String> SAMPLE_SECRETS =
      Set.of("it-is-no-secret-in-the-sandbox", "a-secret-for-this-example", "your-client-secret");

  static List<UnsafeState> find(
      Config config, boolean isEncrypted, Runtime.Version java, List<String> javaOptions) {
    List<UnsafeState> states = new ArrayList<>();
    if (!isEncrypted) {
      states.add(
          UnsafeState.of(
              "database_unencrypted",
              "The database is not encrypted, so prompts and results are stored in plain text.",
              "Create a master key with `openssl rand -hex 32 > content.key`, set signalbox.runtime.erasure.key-file to that file on every node, and restart. Earlier content stays unencrypted.",
              List.of()));
    }
    if (hasOpenClusterPort(config)) {
      states.add(
          UnsafeState.of(
              "cluster_unencrypted",
              "The nodes talk without TLS, so anybody who reaches the cluster port can read their traffic and act as a node.",
              "Stop all nodes. Pods of the chart use TLS when they start again. Give other nodes signalbox.cluster.discovery.secret without seeds or discovery.method, or certificates in signalbox.cluster.tls.",
              List.of()));
    }
    List<String> samples = findSamples("signalbox", config.getValue("signalbox")).sorted().toList();
    if (!samples.isEmpty()) {
      states.add(
          UnsafeState.of(
              "sample_secret",
              "These settings hold a sample secret that is published with Signalbox, so anybody can use it.",
              "Set a value of your own, such as the output of `openssl rand -hex 32`, here and in the service that shares it, and restart.",
              samples));
    }
    if (java.compareToIgnoreOptional(FIXED_JAVA) < 0) {
      String mitigation = javaOptions.contains(JAVA_MITIGATION) ? "with" : "without";
      String problem =
          "Java %s is vulnerable to CVE-2026-114938, a heap overflow in Base64 decoding. This node runs %s the workaround %s."
              .formatted(java, mitigation, JAVA_MITIGATION);
      String remedy =
          "Install Java %s or newer on every node, point JAVA_HOME to it, and restart. A distribution ignores JAVA_HOME while it has its runtime folder, so remove that folder."
              .formatted(FIXED_JAVA);
      states.add(UnsafeState.of("java_vulnerable", problem, remedy, List.of()));
    }
    return states;
  }

  /** Only the settings of a running node name its transport. */
  private static boolean hasOpenClusterPort(Config config) {
    if (!config.hasPath(ClusterFormation.USES_TLS)
        || config.getBoolean(ClusterFormation.USES_TLS)) {
      return false;
    }
    String bound = config.getString("signalbox.cluster.bind-host");
    return !ClusterSettings.isLoopback(
        bound.isEmpty() ? config.getString("signalbox.cluster.host") : bound);
  }

  /** Finds the state that arises while a node runs. */
  static Optional<UnsafeState> findOutdatedPrices(Instant now) {
    LocalDate shipped = ModelPriceTable.shippedOn();
    if (!LocalDate.ofInstant(now, ZoneOffset.UTC).isAfter(shipped.plusDays(MAX_PRICE_AGE_DAYS))) {
      return Optional.empty();
    }
    return Optional.of(
        UnsafeState.of(
            "prices_outdated",
            "The shipped model prices date from %s. If a provider has raised one since, budgets allow more than their amount."
                .formatted(shipped),
            "Upgrade Signalbox. Until then, import current prices with `signalbox models prices import`, or set your own.",
            List.of()));
  }

  /** Finds the state of a large database that grows without a retention time. */
  static Optional<UnsafeState> findUnboundedDatabase(GatewayRetention.Growth growth) {
    if (!growth.unbounded()) {
      return Optional.empty();
    }
    boolean isSmall = growth.sizeBytes() < 1_000_000_000L;
    return Optional.of(
        UnsafeState.of(
            "database_unbounded",
            String.format(
                Locale.ROOT,
                "The database holds %,.1f %s and is growing. Finished runs are kept forever, so its disk will fill up.",
                growth.sizeBytes() / (isSmall ? 1e6 : 1e9),
                isSmall ? "MB" : "GB"),
            "Run `signalbox server retention 90d`, or give another time. It first shows what it would delete.",
            List.of()));
  }

  private static Stream<String> findSamples(String path, ConfigValue value) {
    return switch (value) {
      case ConfigObject group ->
          group.entrySet().stream()
              .flatMap(it -> findSamples(path + "." + it.getKey(), it.getValue()));
      case ConfigList list -> list.stream().flatMap(it -> findSamples(path, it)).distinct();
      default ->
          SAMPLE_SECRETS.contains(String.valueOf(value.unwrapped()))
              ? Stream.of(path)
              : Stream.empty();
    };
  }
}
