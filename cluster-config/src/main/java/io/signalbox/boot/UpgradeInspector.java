package io.signalbox.boot;

import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import com.typesafe.config.Config;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.database.StoredFormatCheck;
import io.signalbox.boot.telemetry.OtlpSettings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.cluster.UpgradeReport;
import io.signalbox.protocol.support.net.OutboundNetwork;
import io.signalbox.protocol.support.net.ProxyBypassList;
import io.signalbox.runtime.catalog.UpgradeCheck;
import io.signalbox.runtime.catalog.UpgradeFinding;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the upgrade report from a database and a node's settings, both for the command and for a
 * running node. The format level tells which changes are new to the database.
 */
final class UpgradeInspector {
  private static final String HOOKS = "signalbox.http.hooks";

  private static final List<String> UNSEEN =
      List.of(
          "What your programs send and expect. Compare them with the notes in docs/releases.",
          "Earlier versions of workflows, and the runs that still use them.",
          "The settings of other nodes, and any that this process was not given.",
          "Agents, tools and hosts that a workflow computes, and jobs that have not written in the last %d days."
              .formatted(UpgradeCheck.RECENT_DAYS));

  private static final List<String> UNSEEN_FROM_05 =
      List.of(
          "The proxy variables on the machines of commands and connectors.",
          "Whether a provider can stream, and which amounts, end users and MCP sessions your programs use, unless the recorded calls of the last %d days show it."
              .formatted(UpgradeCheck.RECENT_DAYS),
          "Secrets, sessions and approvers that a workflow computes.",
          "People who approve runs that their own events start, and calls that taint tracking or a guardrail will hold.");

  private UpgradeInspector() {}

  /**
   * Reads in a transaction in which the server refuses every change. Close the connection after it.
   */
  static UpgradeReport inspect(
      Connection connection, Config config, Map<String, String> environment)
      throws IOException, SQLException {
    connection.setAutoCommit(false);
    Sql.execute(connection, "set transaction read only");
    // Definitions are compiled between the statements.
    Sql.execute(connection, "set local idle_in_transaction_session_timeout = 0");
    if (!StoredFormatCheck.hasColumn(connection, "resource", "digest")) {
      throw new IOException("The database has no tables of Signalbox. Check its name and schema.");
    }
    StoredFormatCheck.requireReadable(connection);
    SetMultimap<UpgradeFinding, String> found = TreeMultimap.create();
    OutboundNetwork network = OutboundNetwork.from(config::getString);
    boolean hasProxy = network.httpProxy().isPresent() || network.httpsProxy().isPresent();
    int level = StoredFormatCheck.readLevel(connection);
    found.putAll(
        UpgradeFinding.OLDER_NODES_RUNNING, StoredFormatCheck.findOutdatedNodes(connection));
    if (level < FormatLevel.OLDEST) {
      found.put(
          UpgradeFinding.FORMAT_LEVEL_RISES,
          "format level %d becomes %d".formatted(level, FormatLevel.OLDEST));
    }
    if (StoredFormatCheck.hasColumn(connection, "person", "former_groups")) {
      var http2Hosts = config.getStringList("signalbox.agents.tools.http.http2-hosts");
      var settings = new UpgradeCheck.Settings(hasProxy, hasPublicUrl(config), http2Hosts);
      UpgradeCheck.run(connection, level, settings, found::put);
    } else {
      found.put(UpgradeFinding.DATABASE_TOO_OLD, "all definitions and keys");
    }
    List<String> unseen = new ArrayList<>(UNSEEN);
    if (level < UpgradeCheck.LEVEL_OF_06) {
      checkSettingsFor06(config, network, found);
      unseen.addAll(UNSEEN_FROM_05);
    }
    if (level < UpgradeCheck.LEVEL_OF_07) {
      checkSettingsFor07(connection, config, environment, found);
    }
    for (var hook : Json.tree(config.getObject(HOOKS).unwrapped()).properties()) {
      String setting = HOOKS + "." + hook.getKey();
      if (level < UpgradeCheck.LEVEL_OF_07) {
        found.put(UpgradeFinding.HOOK_REMEMBERS_LONGER, setting);
      }
      if (level < UpgradeCheck.LEVEL_OF_08) {
        UpgradeCheck.findChangesOfHookIn08(hook.getValue()).forEach(it -> found.put(it, setting));
      }
    }
    // The check of release 0.7 did not name these workflows, so their operators may not know.
    Map<Boolean, List<UpgradeReport.Item>> byIsInEffect =
        found.keySet().stream()
            .collect(
                Collectors.partitioningBy(
                    it ->
                        it == UpgradeFinding.WORKFLOW_SENDS_REAL_VALUES
                            && level >= UpgradeCheck.LEVEL_OF_07,
                    Collectors.mapping(
                        it -> it.toItem(List.copyOf(found.get(it))), Collectors.toList())));
    return new UpgradeReport(
        byIsInEffect.getOrDefault(false, List.of()),
        byIsInEffect.getOrDefault(true, List.of()),
        unseen);
  }

  private static URI publicUrl(Config config) {
    return URI.create(config.getString("signalbox.runtime.notifications.public-url"));
  }

  private static boolean hasPublicUrl(Config config) {
    URI gateway = publicUrl(config);
    return gateway.getHost() != null && !ProxyBypassList.parse("", "NO_PROXY").contains(gateway);
  }

  private static void checkSettingsFor07(
      Connection connection,
      Config config,
      Map<String, String> environment,
      SetMultimap<UpgradeFinding, String> found)
      throws SQLException {
    Config telemetry = config.getConfig("signalbox.telemetry");
    Set<String> known = Set.of("OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_HEADERS");
    var former = OtlpSettings.from(telemetry, Maps.filterKeys(environment, known::contains));
    if (!former.equals(OtlpSettings.from(telemetry, environment))) {
      environment.keySet().stream()
          .filter(it -> it.startsWith("OTEL_") && !known.contains(it))
          .forEach(it -> found.put(UpgradeFinding.TELEMETRY_VARIABLES_APPLY, it));
    }
    if (former.isPresent() && telemetry.getString("headers").contains("+")) {
      found.put(UpgradeFinding.TELEMETRY_HEADER_KEEPS_PLUS, "signalbox.telemetry.headers");
    }
    String timeout = "signalbox.http.admission.model-queue-timeout";
    if (config.getString(timeout).isBlank()
        && StoredFormatCheck.hasColumn(connection, "model_call", "api")
        && Sql.exists(connection, "select from model_call limit 1")) {
      found.put(UpgradeFinding.MODEL_CALLS_QUEUE_LONGER, timeout);
    }
  }

  private static void checkSettingsFor06(
      Config config, OutboundNetwork network, SetMultimap<UpgradeFinding, String> found) {
    // This machine's variables are the only sign of those on the others.
    if (!(hasPublicUrl(config) && network.noProxy().contains(publicUrl(config)))) {
      var finding = UpgradeFinding.PROXY_APPLIES_TO_COMMANDS;
      network.httpProxy().ifPresent(it -> found.put(finding, "HTTP_PROXY is " + it));
      network.httpsProxy().ifPresent(it -> found.put(finding, "HTTPS_PROXY is " + it));
    }
    String connectTimeout = "signalbox.agents.tools.http.connect-timeout";
    var former = config.getDuration("signalbox.agents.guardrails.request-timeout");
    if (config.getDuration(connectTimeout).compareTo(former) < 0) {
      found.put(UpgradeFinding.GUARDRAIL_CONNECT_TIMEOUT, connectTimeout);
    }
    if (ConfigLoader.hasNetworkDefaults(config)) {
      found.put(UpgradeFinding.CLUSTER_PORT_OPENS, "signalbox.cluster.discovery.secret");
    }
    String limit = "signalbox.runtime.notifications.max-concurrent";
    if (config.getValue(limit).origin().resource() == null) {
      found.put(UpgradeFinding.NOTIFICATION_LIMIT_SHARED, limit);
    }
    if (config.getBoolean("signalbox.telemetry.content")) {
      found.put(UpgradeFinding.TELEMETRY_EXPORTS_MORE, "signalbox.telemetry.content");
    }
  }
}
