package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the kinds of damage that cannot be removed from a gateway that other tests share. */
@Tag("long")
class UnreadableEntityJourney {

  @RegisterExtension
  static final LiveGateway GATEWAY = new LiveGateway("signalbox.runtime.runs.snapshot-every = 1");

  private final Client client = GATEWAY.client();
  private final UnreadableDataScenarios database = new UnreadableDataScenarios(GATEWAY);

  @Test
  void anUnreadableQuotaRefusesTheCallsThatABudgetCovers() throws Exception {
    database.addRow("quota|default", "quota-turn", "{\"facts\": 7}");
    client.put("/v1/budgets/all", "{scope: tenant, limits: {calls: 100}}").expect(201);
    assertThat(client.post("/v1/tools/echo/call", "{arguments: {}}").response().body())
        .contains("The quota of tenant default is set aside");
    Eventually.get("it is listed", database::unreadable, it -> it.contains("default"));
  }

  @Test
  void aRunWithAnUnreadableSnapshotIsReplayedFromItsJournal() throws Exception {
    client.deploy("rests", "do: [{rest: {wait: {milliseconds: 10}}}, {done: {set: {n: 1}}}]");
    String run = client.start("rests", "");
    client.completed(run);
    database.execute("update snapshot set snapshot_payload = 'damaged'");
    ErasureScenarios rows = new ErasureScenarios(GATEWAY);
    assertThat(rows.count("snapshot where persistence_id like '%" + run + "'")).isPositive();
    Eventually.get(
        "the run is read", () -> client.get("/v1/runs/" + run).status(), it -> it == 200);
    assertThat(client.run(run).at("/output/n").asInt()).isEqualTo(1);
  }

  @Test
  void anUnreadableNotificationBecomesADeadLetterAfterItsLastAttempt() throws Exception {
    database.execute(
        """
        insert into notification (tenant, run, approval, channel, what, notice, attempts)
        values ('default', '', 'a', 'last', 'budget', '[]', 1000),
               ('default', '', 'b', 'first', 'budget', '[]', 0)
        """);
    String letters =
        Eventually.get(
            "a dead letter is listed",
            () -> client.get("/v1/dead-letters").expect(200).response().body(),
            it -> it.contains("its channel cannot be read"));
    assertThat(letters).contains("\"last\"").doesNotContain("\"first\"");
  }
}
