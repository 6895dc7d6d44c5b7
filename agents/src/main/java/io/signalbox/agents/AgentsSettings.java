package io.signalbox.agents;

import com.typesafe.config.Config;
import io.signalbox.agents.commons.BuiltInMeaning;
import io.signalbox.agents.guard.watch.GuardSettings;
import io.signalbox.agents.hands.HandsSettings;
import io.signalbox.agents.hands.quota.QuotaPatience;
import io.signalbox.agents.hands.sql.GatewayDatabase;
import io.signalbox.agents.model.Embeddings;
import io.signalbox.agents.model.ModelsSettings;
import io.signalbox.agents.notify.CourierSettings;
import io.signalbox.agents.session.EstimateSettings;
import io.signalbox.agents.session.SessionSettings;
import io.signalbox.protocol.memory.Meaning;
import java.util.Optional;

/** The settings of the agents module, read at startup. Each part validates itself. */
public record AgentsSettings(
    SessionSettings sessions,
    ModelsSettings models,
    HandsSettings hands,
    CourierSettings courier,
    QuotaPatience quota,
    EstimateSettings estimate,
    GuardSettings guard,
    Meaning meaning) {
  /**
   * Reads {@code signalbox.agents} from the root configuration.
   *
   * @param gateway the gateway's own database, for tools that may read it
   */
  public static AgentsSettings from(Config config, Optional<GatewayDatabase> gateway) {
    Config room = config.getConfig("signalbox.agents");
    HandsSettings hands = HandsSettings.from(config, gateway);
    return new AgentsSettings(
        SessionSettings.from(room.getConfig("sessions")),
        ModelsSettings.from(room.getConfig("models")),
        hands,
        CourierSettings.from(room.getConfig("courier")),
        QuotaPatience.from(room.getConfig("quota")),
        EstimateSettings.from(room.getConfig("quota")),
        GuardSettings.from(room.getConfig("guard")),
        room.getString("embeddings.model").isEmpty()
            ? new BuiltInMeaning()
            : new Embeddings(room.getConfig("embeddings"), hands.egress()));
  }
}
