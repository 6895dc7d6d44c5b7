package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Damages the journals of a tenant's audit log entities, and restores them. */
@Tag("long")
class UnreadableAuditLogJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.runtime.audit.log.idle-timeout = 200ms");

  private static final String ROWS = " where persistence_id ~ '^gate\\|default\\|[0-3]$'";

  private final Client client = GATEWAY.client();
  private final UnreadableDataScenarios database = new UnreadableDataScenarios(GATEWAY);
  private final ErasureScenarios rows = new ErasureScenarios(GATEWAY);
  private int changes;

  @Test
  void entriesGoToASubstituteAndTheChainIsWholeAfterTheRepair() throws Exception {
    for (int i = 0; i < 8; i++) {
      makeAuditedChange();
    }
    database.execute(
        "create table backup as select persistence_id as id, sequence_number as seq,"
            + " event_payload as payload from event_journal_live"
            + ROWS
            + "; update event_journal_live set event_payload = 'damaged'"
            + ROWS);
    Eventually.get(
        "an audit log is set aside",
        () -> {
          makeAuditedChange();
          return client.get("/v1/audit/unreadable").expect(200).json();
        },
        it -> it.findValuesAsText("kind").contains("audit-log"));
    assertThat(rows.count("event_journal where persistence_id ~ '^gate\\|default\\|[4-7]$'"))
        .isPositive();
    client.get("/health/ready").expect(200);

    database.execute(
        "update event_journal_live set event_payload = payload from backup"
            + " where persistence_id = id and sequence_number = seq");
    Eventually.get(
        "no audit log is set aside",
        () -> {
          makeAuditedChange();
          return database.unreadable();
        },
        List::isEmpty);
    JsonNode verdict = client.get("/v1/audit/verify").expect(200).json();
    assertThat(verdict.path("valid").asBoolean()).as(verdict.toString()).isTrue();
  }

  /** Makes an administrative change, and waits until a search finds its entry. */
  private void makeAuditedChange() throws Exception {
    String agent = "agent-" + ++changes + "-x";
    client.put("/v1/agents/" + agent, "{model: openai/parrot}").expect(201);
    Eventually.get(
        "the entry of " + agent,
        () -> client.get("/v1/audit?limit=20").expect(200).response().body(),
        it -> it.contains(agent));
  }
}
