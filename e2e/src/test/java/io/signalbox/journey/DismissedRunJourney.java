package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a run that a failover lost stays protected after its entry is dismissed. */
@Tag("long")
class DismissedRunJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway("");

  private final Client client = GATEWAY.client();

  @Test
  void aDismissedRunBeginsSuspendedAndIsListedAgain() throws Exception {
    client.deploy("order", "do: [{pay: {call: tool, with: {tool: echo, arguments: {}}}}]");
    new UnreadableDataScenarios(GATEWAY)
        .execute(
            """
            insert into affected_run (id, tenant, run, cause, stored_rows, lost_rows, complete, pending)
            values ('a', 'default', 'lost', 'lost-commits', 0, 2, true, true)
            """);
    client.post("/v1/affected-runs/dismiss", "{runs: [lost]}").expect(200);
    assertThat(listed()).isEmpty();
    awaitReload();

    client.begin("order", "id: lost").expect(201);
    assertThat(client.run("lost").path("status").asText()).isEqualTo("suspended");
    Eventually.get("the run is listed again", this::listed, it -> it.contains("lost"));

    assertThat(client.post("/v1/runs/lost/resume", "{}").status()).isIn(200, 202);
    client.completed("lost");
    Eventually.get("the entry is closed", this::listed, List::isEmpty);
  }

  /**
   * Waits until the node has loaded the entries again, which shows in a later entry's effect. That
   * entry's calls are unreadable, which must not keep its run from being suspended.
   */
  private void awaitReload() throws Exception {
    client.deploy("waits", "do: [{rest: {wait: {hours: 1}}}]");
    client.begin("waits", "id: later").expect(201);
    new UnreadableDataScenarios(GATEWAY)
        .execute(
            """
            insert into affected_run (id, tenant, run, cause, stored_rows, lost_rows, complete, pending, calls)
            values ('b', 'default', 'later', 'lost-commits', 1, 1, true, true, '7')
            """);
    Eventually.get(
        "the later run is suspended",
        () -> client.run("later").path("status").asText(),
        "suspended"::equals);
    assertThat(client.get("/v1/affected-runs").expect(200).json().at("/items/0/complete"))
        .hasToString("false");
    assertThat(client.post("/v1/runs/later/resume", "{}").status()).isIn(200, 202);
  }

  private List<String> listed() throws Exception {
    return client.get("/v1/affected-runs").expect(200).json().findValuesAsText("run");
  }
}
