package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.audit.OfflineAuditVerifier;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that ended runs are deleted on request or by retention, and that the deletion is recorded.
 */
class DeletionJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.retention {
            namespaces { brief { completed = 1 s } }
            check-every = 1 s
            batch = 3
          }
          """
              + LiveGateway.masterKey());

  private final Client client = GATEWAY.client();

  private static long count(String sql) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("select count(*) from " + sql)) {
      row.next();
      return row.getLong(1);
    }
  }

  private static List<EntityChainCheck.Row> rows(String run) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        PreparedStatement statement =
            connection.prepareStatement(
                "select sequence_number, event_payload from event_journal"
                    + " where persistence_id = ? order by sequence_number")) {
      statement.setString(1, "run|default|" + run);
      List<EntityChainCheck.Row> rows = new ArrayList<>();
      try (ResultSet found = statement.executeQuery()) {
        while (found.next()) {
          rows.add(new EntityChainCheck.Row(found.getLong(1), found.getBytes(2)));
        }
      }
      return rows;
    }
  }

  @Test
  void anEndedRunIsDeletedAndOneRowSaysByWhomAndWhy() throws Exception {
    client.deploy(
        "mortal",
        """
        do:
          - hold: {listen: {to: {one: {with: {type: journey.mortal}}}}}
          - pass: {call: tool, with: {tool: echo, arguments: '${ $workflow.input }'}}
        """);
    ObjectNode order = Json.object().put("id", "mortal-1");
    order.putObject("workflow").put("namespace", "journey").put("name", "mortal");
    order.putObject("input").put("text", "x".repeat(100_000));
    client
        .send("POST", "/v1/runs", order.toString(), "Content-Type", "application/json")
        .expect(201);
    client.waiting("mortal-1", "event");
    client.send("DELETE", "/v1/runs/mortal-1", "").problem(409);
    client
        .send(
            "POST",
            "/v1/events",
            "{\"specversion\":\"1.0\",\"id\":\"m\",\"source\":\"/j\",\"type\":\"journey.mortal\"}",
            "Content-Type",
            "application/cloudevents+json")
        .expect(202);
    client.completed("mortal-1");
    Eventually.get(
        "the value is referred to",
        () -> count("blob_reference where persistence_id = 'run|default|mortal-1'"),
        found -> found == 1);
    int turns = rows("mortal-1").size();
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(
          "insert into pseudonym (tenant, run, pseudonym, kind, digest, value)"
              + " values ('default', 'mortal-1', '[EMAIL_1]', 'email', '\\x00', 'a@example.com')");
    }
    client.keyFor("user:bob", "officer").send("DELETE", "/v1/runs/mortal-1", "").problem(403);

    client.send("DELETE", "/v1/runs/mortal-1?reason=asked+to", "").expect(204);

    client.get("/v1/runs/mortal-1").problem(404);
    client.get("/v1/runs/mortal-1/history").problem(404);
    client.send("DELETE", "/v1/runs/mortal-1", "").problem(404);
    client
        .send("POST", "/v1/runs", order.toString(), "Content-Type", "application/json")
        .problem(409);
    Eventually.get("its rows go", () -> rows("mortal-1").size(), left -> left == 1);
    assertThat(EntityChainCheck.check(rows("mortal-1"), Optional.of(head("mortal-1"))))
        .isInstanceOfSatisfying(
            EntityChainCheck.Result.Deleted.class,
            told -> {
              assertThat(told.rows()).isEqualTo(turns);
              assertThat(told.by()).isEqualTo("user:admin");
              assertThat(told.reason()).contains("asked to");
            });
    assertThat(count("run_view where id = 'mortal-1'")).isZero();
    assertThat(count("snapshot where persistence_id = 'run|default|mortal-1'")).isZero();
    assertThat(count("blob_reference where persistence_id = 'run|default|mortal-1'")).isZero();
    assertThat(count("pseudonym where run = 'mortal-1'")).isZero();
    assertThat(count("wake where entity_id = 'default|mortal-1'")).isZero();
    assertThat(client.get("/v1/runs?workflow=mortal").json().path("items")).isEmpty();
  }

  private static String head(String run) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "select digest from chain_head where persistence_id = 'run|default|" + run + "'")) {
      row.next();
      return row.getString(1);
    }
  }

  @Test
  void anUnknownRunCannotBeDeleted() throws Exception {
    client.send("DELETE", "/v1/runs/nobody-knows", "").problem(404);
  }

  @Test
  void onlyEndedRunsAreDeletedAfterTheirRetentionPeriod() throws Exception {
    brief("ended", "do: [{pass: {set: {a: 1}}}]");
    brief(
        "failing",
        "do: [{fail: {raise: {error: {type: 'https://example.com/no', status: 500, title: No}}}}]");
    brief("waiting", "do: [{hold: {wait: {hours: 1}}}]");
    client.deploy("lasting", "do: [{pass: {set: {a: 1}}}]");
    for (int i = 0; i < 7; i++) {
      begin("brief", "ended", "brief-" + i);
    }
    begin("brief", "failing", "brief-failed");
    begin("brief", "waiting", "brief-waiting");
    client.start("lasting", "id: lasting-1");
    Eventually.get(
        "all seven go",
        () -> count("deletion_record where persistence_id like '%|brief-_'"),
        gone -> gone == 7);
    for (int i = 0; i < 7; i++) {
      client.get("/v1/runs/brief-" + i).problem(404);
      assertThat(rows("brief-" + i)).hasSize(1);
    }
    assertThat(client.run("brief-failed").path("status").asText()).isEqualTo("faulted");
    assertThat(client.run("brief-waiting").path("status").asText()).isEqualTo("waiting");
    assertThat(client.run("lasting-1").path("status").asText()).isEqualTo("completed");
    for (String filter :
        List.of("run=brief-0", "target=brief-0&actor=system:retention&action=run")) {
      JsonNode entries = client.get("/v1/audit?" + filter).expect(200).json().path("items");
      assertThat(entries).as(filter).hasSize(1);
      assertThat(entries.at("/0/action").asText()).isEqualTo("run.deleted");
      assertThat(entries.at("/0/detail/reason").asText()).startsWith("completed runs of brief");
    }
    Eventually.get(
        "the feed has the deletion",
        () -> client.get("/v1/audit/feed?run=brief-0&limit=100").expect(200).json().path("items"),
        it -> it.findValuesAsText("action").contains("run.deleted"));
  }

  @Test
  void oneRowOfAnExpiredRunKeepsItsIdAndCannotBeChangedUnnoticed(@TempDir Path folder)
      throws Exception {
    brief("last", "do: [{pass: {call: tool, with: {tool: echo, arguments: {a: 1}}}}]");
    client.put("/v1/audit/holds/export", "{run: expired, reason: export}").expect(200);
    begin("brief", "last", "expired");
    client.completed("expired");
    Eventually.get("a checkpoint exists", () -> count("audit_checkpoint"), it -> it > 0);
    Path earlier = folder.resolve("checkpoint");
    Files.writeString(
        earlier,
        Eventually.get(
            "a checkpoint covers the run",
            () -> client.get("/v1/audit/checkpoint?with=heads").response().body(),
            it -> it.contains("|expired")));
    client.send("DELETE", "/v1/audit/holds/export", "").expect(204);
    String its = " where persistence_id = 'run|default|expired'";
    Eventually.get("it is compacted", () -> count("deletion_record" + its), it -> it == 1);
    assertThat(count("event_journal j" + its + " and pg_column_size(j.*) < 500")).isOne();
    Eventually.get(
        "no other table names it",
        () ->
            Maps.filterValues(
                    DatabaseDump.everything(GATEWAY.database()),
                    it -> it.contains("default|expired"))
                .keySet(),
        tables -> tables.stream().allMatch(it -> it.startsWith("event_journal")));
    client.post("/v1/runs", "{workflow: {namespace: brief, name: last}, id: expired}").problem(409);

    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      Sql.execute(connection, "create temp table kept as select * from event_journal" + its);
      for (String change :
          List.of(
              "update event_journal set event_payload = event_payload || ' '",
              "update event_journal set writer = 'user:mallory'",
              "update event_journal set meta_ser_manifest = split_part(meta_ser_manifest, ' ', 1) || ' 1'",
              "update event_journal set meta_payload = sha256('')",
              "delete from event_journal")) {
        Sql.execute(connection, change + its);
        JsonNode result = client.get("/v1/audit/verify").expect(200).json();
        Sql.execute(
            connection,
            "delete from event_journal" + its + "; insert into event_journal select * from kept");
        assertThat(result.path("valid").asBoolean()).as(change).isFalse();
      }
      // A checkpoint may have been signed while the row was changed, so another one must follow.
      begin("brief", "last", "later");
      Eventually.get(
          "the log is valid again",
          () -> client.get("/v1/audit/verify").json(),
          it -> it.path("valid").asBoolean());
      connection.setAutoCommit(false);
      assertThat(
              OfflineAuditVerifier.verifyInTransaction(earlier, Optional.empty(), connection)
                  .path("broken"))
          .isEmpty();
      Sql.execute(connection, "delete from event_journal" + its);
      assertThat(
              OfflineAuditVerifier.verifyInTransaction(earlier, Optional.empty(), connection)
                  .at("/firstBroken/id")
                  .asText())
          .isEqualTo("run|default|expired");
      connection.rollback();
    }
  }

  private void brief(String name, String tasks) throws Exception {
    client
        .send(
            "POST",
            "/v1/workflows",
            "document: {dsl: '1.0.3', namespace: brief, name: "
                + name
                + ", version: '1.0.0'}\n"
                + tasks,
            "Content-Type",
            "application/yaml")
        .expect(201);
  }

  private void begin(String namespace, String name, String id) throws Exception {
    JsonNode run =
        client
            .post(
                "/v1/runs",
                "{workflow: {namespace: %s, name: %s}, id: %s}".formatted(namespace, name, id))
            .expect(201)
            .json();
    assertThat(run.path("id").asText()).isEqualTo(id);
  }
}
