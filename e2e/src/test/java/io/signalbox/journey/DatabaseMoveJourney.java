package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.bench.kit.PgBouncer;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.database.DatabaseAddress;
import io.signalbox.boot.database.SchemaMigrations;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A gateway moves by logical replication to a server that has lower transaction ids and stands
 * behind PgBouncer. Its nodes have stopped cleanly, so it goes on by itself.
 */
@Tag("long")
class DatabaseMoveJourney {
  private static final Map<String, String> SERVER =
      Map.of("wal_level", "logical", "fsync", "off", "wal_retrieve_retry_interval", "100ms");

  @TempDir private Path data;

  @Test
  void workFromBeforeAndAfterTheMoveIsListedAndAudited() throws Exception {
    assumeTrue(PgBouncer.find().isPresent(), "pgbouncer is not installed");
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
    StubOpenAiModel model = StubOpenAiModel.open();
    model.outside().on("/chat/completions", _ -> StubOpenAiModel.says("Hello"));
    String settings =
        model.settings()
            + "\nsignalbox.agents.tools.datasources.shared { url = gateway, role = signalbox }";
    try (var _ = model.outside();
        BenchPostgres oldServer = BenchPostgres.start(data.resolve("old"), SERVER);
        BenchPostgres newServer = BenchPostgres.start(data.resolve("new"), SERVER);
        PgBouncer pooler = PgBouncer.start(data, newServer.createDatabase("moved"))) {
      DatabaseHandle source = oldServer.createDatabase("moved");
      source.execute(
          "do $$ begin for i in 1..50000 loop perform pg_current_xact_id(); commit; end loop; end $$");
      String before;
      try (GatewayNode node = LiveGateway.start(data, source.gatewayUrl(), settings)) {
        before = work(client(node), "before");
      }
      replicate(source, newServer.database("moved"));

      String url = pooler.database().gatewayUrl();
      try (GatewayNode node = LiveGateway.start(data, url, settings)) {
        Client client = client(node);
        String after = work(client, "after");
        assertThat(items(client, "/v1/approvals", 2).toString()).contains(before, after);
        for (String run : List.of(before, after)) {
          items(client, "/v1/audit?action=run.start&run=" + run, 1);
        }
        items(client, "/v1/model-calls", 2);
        JsonNode verdict = client.get("/v1/audit/verify").expect(200).json();
        assertThat(verdict.path("valid").asBoolean()).as("%s", verdict).isTrue();
        assertThat(pooler.database().queryLongs("select shift from journal_epoch")[0]).isPositive();
      }
    }
  }

  /** Uses the catalog, the call log, a SQL tool and the journal, and returns a waiting run. */
  private static String work(Client client, String name) throws Exception {
    client
        .post("/v1/chat/completions", "{model: openai/m, messages: [{role: user, content: hi}]}")
        .expect(200);
    client
        .put(
            "/v1/tools/" + name,
            "{kind: sql, description: d, risk: read, config: {datasource: shared, query: select 1}}")
        .expect(201);
    client.deploy(
        name,
        """
        do:
          - read: {call: tool, with: {tool: %s, arguments: {}}}
          - sign: {call: approval, with: {title: Go on, approvers: ['role:officer']}}
        """
            .formatted(name));
    String run = client.start(name, "");
    client.waiting(run, "approval");
    return run;
  }

  private static void replicate(DatabaseHandle source, DatabaseHandle target) throws Exception {
    SchemaMigrations.run(new DatabaseAddress(target.url(), target.user(), target.password()));
    target.execute(
        """
        do $$ begin
          execute (select 'truncate ' || string_agg(quote_ident(tablename), ', ') from pg_tables where schemaname = 'public');
        end $$
        """);
    source.execute("create publication move for all tables");
    target.execute(
        "create subscription move connection '%s' publication move".formatted(source.gatewayUrl()));
    String unfinished =
        "select count(*) from pg_subscription_rel where srsubstate not in ('s', 'r')";
    Eventually.get("the copy", () -> target.queryLongs(unfinished)[0], it -> it == 0);
    target.execute("drop subscription move");
  }

  private static JsonNode items(Client client, String path, int count) throws Exception {
    return Eventually.get(
        path, () -> client.get(path).expect(200).json().path("items"), it -> it.size() == count);
  }

  private Client client(GatewayNode node) throws Exception {
    node.ready().toCompletableFuture().get(TestTime.scale(180), TimeUnit.SECONDS);
    return new Client(node.address(), LiveGateway.key(data));
  }
}
