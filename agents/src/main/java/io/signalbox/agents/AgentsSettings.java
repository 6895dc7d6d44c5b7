package io.signalbox.agents;

import com.typesafe.config.Config;
import io.signalbox.agents.guardrail.enforcement.GuardrailSettings;
import io.signalbox.agents.model.call.TokenEstimateSettings;
import io.signalbox.agents.model.provider.ModelsSettings;
import io.signalbox.agents.notify.NotificationSettings;
import io.signalbox.agents.session.SessionSettings;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.agents.tool.quota.QuotaTimeouts;
import io.signalbox.agents.tool.sql.GatewayDatabase;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.util.List;
import java.util.Optional;

/** The settings of the agents module, read at startup. Each part validates itself. */
public record AgentsSettings(
    SessionSettings sessions,
    ModelsSettings models,
    ToolSettings tools,
    NotificationSettings notifications,
    QuotaTimeouts quota,
    TokenEstimateSettings estimate,
    GuardrailSettings guardrails) {
  /**
   * Reads {@code signalbox.agents} from the root configuration.
   *
   * @param gateway the gateway's own database, for tools that may read it
   */
  public static AgentsSettings from(
      Config config, Optional<GatewayDatabase> gateway, List<ToolSet> toolSets) {
    Config section = config.getConfig("signalbox.agents");

    return new AgentsSettings(
        SettingsBinder.bind(section.getConfig("sessions"), SessionSettings.class),
        ModelsSettings.from(section.getConfig("models")),
        ToolSettings.from(config, gateway, toolSets),
        SettingsBinder.bind(section.getConfig("notifications"), NotificationSettings.class),
        SettingsBinder.bind(section.getConfig("quota"), QuotaTimeouts.class),
        SettingsBinder.bind(section.getConfig("quota"), TokenEstimateSettings.class),
        SettingsBinder.bind(section.getConfig("guardrails"), GuardrailSettings.class));
  }

  /** Returns these settings for a node whose catalog provides stored secrets and providers. */
  public AgentsSettings withStored(TenantConnectionSource source, UserConnectionStore store) {
    var secrets = tools.secrets().withStored(source, Optional.of(store));
    return new AgentsSettings(
        sessions, models, tools.withSecrets(secrets), notifications, quota, estimate, guardrails);
  }
}
