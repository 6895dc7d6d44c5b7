package io.signalbox.agents.tool;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.agents.tool.auth.OAuthTokenSettings;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.OutboundHttpSettings;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.ToolCredential;
import io.signalbox.agents.tool.mcp.McpSettings;
import io.signalbox.agents.tool.process.ProcessSettings;
import io.signalbox.agents.tool.resilience.ToolResilienceSettings;
import io.signalbox.agents.tool.secrets.SecretsSettings;
import io.signalbox.agents.tool.sql.DatasourceSettings;
import io.signalbox.agents.tool.sql.GatewayDatabase;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings of the tool executors, read at startup.
 *
 * @param toolSets the built-in tools of the extensions
 * @param gateway the gateway's own database, for datasources whose url is {@code gateway}
 */
public record ToolSettings(
    int maxInFlight,
    OutboundHttpSettings http,
    EgressSettings egress,
    Map<String, ToolCredential> credentials,
    List<ToolSet> toolSets,
    Map<String, DatasourceSettings> datasources,
    SecretsSettings secrets,
    OAuthTokenSettings tokens,
    Optional<GatewayDatabase> gateway,
    ProcessSettings processes,
    McpSettings mcp,
    ToolResilienceSettings circuitBreaker) {
  public ToolSettings {
    credentials = Map.copyOf(credentials);
    toolSets = List.copyOf(toolSets);
    datasources = Map.copyOf(datasources);
    checkArgument(maxInFlight >= 1, "max-in-flight must be at least 1");
  }

  /**
   * Returns these settings for executors that a remote gateway controls. They may reach the hosts
   * listed in {@code egress} and the origins of their own credentials, but not the addresses of the
   * built-in integrations.
   */
  public ToolSettings forRemoteControl() {
    Set<String> trusted = new TreeSet<>();
    credentials.values().forEach(it -> trusted.add(EgressSettings.hostAndPort(it.origin())));
    return with(egress.trusting(trusted), secrets);
  }

  /** Returns these settings with other sources of secrets. */
  public ToolSettings withSecrets(SecretsSettings sources) {
    return with(egress, sources);
  }

  private ToolSettings with(EgressSettings rules, SecretsSettings sources) {
    return new ToolSettings(
        maxInFlight,
        http,
        rules,
        credentials,
        toolSets,
        datasources,
        sources,
        tokens,
        gateway,
        processes,
        mcp,
        circuitBreaker);
  }

  /** Opens a transport under the egress rules, which the caller must close. */
  public OutboundHttpTransport openTransport() {
    return new OutboundHttpTransport(http, egress, NodeClock.SOURCE);
  }

  /** Returns whether the gateway accepts connections only from this machine. */
  private static boolean listensOnLoopback(Config config) {
    return !config.hasPath("signalbox.http.host")
        || Set.of("127.0.0.1", "localhost", "::1")
            .contains(config.getString("signalbox.http.host"));
  }

  /** Reads the tool settings from the root configuration. */
  public static ToolSettings from(
      Config config, Optional<GatewayDatabase> gateway, List<ToolSet> toolSets) {
    var section = config.getConfig("signalbox.agents.tools");
    var datasources =
        SettingsBinder.sections(section.getConfig("datasources"), DatasourceSettings::from);
    var credentials =
        SettingsBinder.sections(section.getConfig("credentials"), ToolCredential::from);
    var trusted = new TreeSet<String>();
    toolSets.forEach(
        it -> it.trustedOrigin().map(EgressSettings::hostAndPort).ifPresent(trusted::add));
    credentials.values().forEach(it -> trusted.add(EgressSettings.hostAndPort(it.origin())));
    return new ToolSettings(
        section.getInt("max-in-flight"),
        SettingsBinder.bind(section.getConfig("http"), OutboundHttpSettings.class),
        EgressSettings.from(section.getConfig("egress"), listensOnLoopback(config), trusted),
        credentials,
        toolSets,
        datasources,
        SecretsSettings.from(section.getConfig("secrets"), System.getenv()),
        SettingsBinder.bind(section.getConfig("tokens"), OAuthTokenSettings.class),
        gateway,
        ProcessSettings.from(section.getConfig("processes")),
        SettingsBinder.bind(section.getConfig("mcp"), McpSettings.class),
        SettingsBinder.bind(section.getConfig("circuit-breaker"), ToolResilienceSettings.class));
  }
}
