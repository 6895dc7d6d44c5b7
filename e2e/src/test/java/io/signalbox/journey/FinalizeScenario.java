package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** Finalizes the upgrade of a gateway that runs on the database of an earlier release. */
record FinalizeScenario(Client client, TestDatabase database, Path data) {
  private static final String UPGRADE = "/v1/cluster/upgrade";

  void run() throws Exception {
    CliSession cli = CliSession.of(client, data.resolve("cli"));
    assertThat(cli.run("status").expect(0)).contains("The upgrade is not finalized");
    awaitMetric("signalbox_upgrade_pending 1");
    client.keyFor("user:tenant-admin", "admin").post(UPGRADE + "/finalize", "{}").problem(403);
    assertThat(finalizeWithAnswer(cli, "").expect(1)).contains("--yes");
    assertThat(finalizeWithAnswer(cli, "n\n").expect(1)).contains("was not finalized");

    try (Connection older = JournalChainReader.open(database)) {
      registerLikeThePreviousRelease(older);
      assertThat(client.get(UPGRADE).expect(200).json().at("/olderNodes/0").asText())
          .isEqualTo("older:1");
      assertThat(client.post(UPGRADE + "/finalize", "{}").problem(409).path("code").asText())
          .isEqualTo("older_nodes_running");
      Sql.execute(older, "select pg_advisory_unlock_all()");
    }
    assertThat(storedLevel()).isEqualTo(7);
    // An earlier release would ignore these, and send the calls that they forbid.
    client.put("/v1/hooks/shop", "{type: github, secret: shop}").problem(409);
    client.put("/v1/reservations/shop", "{tools: [pay]}").problem(409);
    client.put("/v1/policies/direct", "{rules: [{effect: deny, tools: ['run:*']}]}").problem(409);
    client
        .post(
            "/v1/workflows",
            "{document: {dsl: 1.0.3, namespace: default, name: guarded, version: 1.0.0}, do: [{pay: {call: tool, with: {tool: pay, approval: {approvers: ['role:finance']}}}}]}")
        .problem(409);
    String researcher = "{model: scripted/x, script: [{reply: done}], limits: {modelCalls: %d}}";
    client.put("/v1/agents/researcher", researcher.formatted(100)).expect(201);
    client.put("/v1/agents/researcher", researcher.formatted(101)).problem(409);
    client.put("/v1/access-settings", "{defaults: '0.7'}").problem(409);

    assertThat(finalizeWithAnswer(cli, "y\n").expect(0)).contains("is at format level 12");
    assertThat(storedLevel()).isEqualTo(12);
    client.put("/v1/agents/researcher", researcher.formatted(1_000)).expect(201);
    client.put("/v1/agents/researcher", researcher.formatted(1_001)).problem(422);
    client.post(UPGRADE + "/finalize", "{}").expect(200);
    assertThat(Client.yaml(cli.run("upgrade", "finalize", "--yes", "--json").expect(0)))
        .isEqualTo(Client.yaml("{level: 12, newestLevel: 12, finalized: true, olderNodes: []}"));
    assertThat(cli.run("status").expect(0)).doesNotContain("finalize");
    awaitMetric("signalbox_upgrade_pending 0");
    JsonNode audited =
        Eventually.get(
            "the audit entry",
            () -> client.get("/v1/audit?action=upgrade.finalize").expect(200).json().path("items"),
            it -> !it.isEmpty());
    assertThat(audited.valueStream().map(it -> it.path("actor").asText()))
        .containsExactly("user:admin");

    try (Connection connection = JournalChainReader.open(database)) {
      assertThatThrownBy(() -> registerLikeThePreviousRelease(connection))
          .hasMessageContaining("format level 12");
      // A failover to a standby that lags has the same effect.
      Sql.update(connection, "update format_level set level = 7");
    }
    assertThat(client.get(UPGRADE).expect(200).json().path("finalized").asBoolean()).isTrue();
    assertThat(storedLevel()).isEqualTo(12);
  }

  /** A stand-in for a node of release 0.4, which executes the same statements. */
  private static void registerLikeThePreviousRelease(Connection connection) throws SQLException {
    int id =
        Sql.single(
            connection,
            "insert into cluster_node (address, incarnation) values ('older:1', 'older:1#1')"
                + " returning id, pg_try_advisory_lock(7420, id) as locked",
            row -> row.getInt("id"));
    Sql.update(
        connection,
        "update cluster_node set seen_at = now(), admitted = true, joined = true where id = ?",
        id);
  }

  private static CliSession.Outcome finalizeWithAnswer(CliSession cli, String answer)
      throws ReflectiveOperationException {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));
    try {
      return cli.run("upgrade", "finalize");
    } finally {
      System.setIn(original);
    }
  }

  private int storedLevel() throws SQLException {
    try (Connection connection = JournalChainReader.open(database)) {
      return Sql.single(connection, "select level from format_level", row -> row.getInt("level"));
    }
  }

  private void awaitMetric(String sample) throws Exception {
    Eventually.get(
        sample,
        () -> client.get("/metrics").expect(200).response().body(),
        it -> it.contains("\n" + sample));
  }
}
