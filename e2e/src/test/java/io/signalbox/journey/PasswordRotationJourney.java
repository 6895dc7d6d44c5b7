package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the database's password under a running gateway, and ends all its connections. */
@Tag("long")
class PasswordRotationJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String CHAT = "{model: openai/m, messages: [{role: user, content: hi}]}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"filed | password-file = \"%s\"", "commanded | password-command = [cat, \"%s\"]"})
  void everyConnectionGetsTheNewPassword(String role, String source, @TempDir Path data)
      throws Exception {
    administer(
        """
        create role %1$s login password 'first'; create schema %1$s authorization %1$s;
        create role %1$s_reader login password 'reader'
        """
            .formatted(role));
    Path file = Files.writeString(data.resolve("password"), "first\n");
    StubOpenAiModel model = StubOpenAiModel.open();
    try (var _ = model.outside();
        GatewayNode gateway =
            LiveGateway.start(
                data,
                DATABASE.url(),
                """
                signalbox.database { url = "%1$s", user = %2$s, schema = %2$s, %3$s }
                signalbox.agents.tools.datasources {
                  shared { url = gateway, role = %2$s }
                  own { url = gateway, user = %2$s_reader, password = reader }
                }
                %4$s
                """
                    .formatted(DATABASE.url(), role, source.formatted(file), model.settings()))) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
      Client client = new Client(gateway.address(), LiveGateway.key(data));
      model.outside().on("/chat/completions", _ -> StubOpenAiModel.says("Hello"));
      client.deploy("steady", "do: [{a: {set: {n: 1}}}]");
      String tool =
          "{kind: sql, description: d, risk: read, config: {datasource: %s, query: select session_user}}";
      client.put("/v1/tools/shared", tool.formatted("shared")).expect(201);
      client.put("/v1/tools/own", tool.formatted("own")).expect(201);
      assertWorks(client, role);

      // The file changes last, so the node is locked out for a while.
      administer("alter role %s password 'second'".formatted(role));
      administer(
          "select pg_terminate_backend(pid) from pg_stat_activity where usename = '%s'"
              .formatted(role));
      Eventually.get("the outage", () -> client.get("/health/ready").status(), it -> it == 503);
      Files.writeString(file, "\uFEFFsecond\r\n");
      Eventually.get("the recovery", () -> client.get("/health/ready").status(), it -> it == 200);

      assertWorks(client, role);
      Eventually.get("the node's registration", () -> connectedNodes(role), it -> it > 0);
      assertThat(verify(client, data)).contains("The journal is intact.");
    }
  }

  /** Uses the journal, the call log, the views and the pools of SQL tools. */
  private static void assertWorks(Client client, String role) throws Exception {
    client.completed(client.startInCluster("steady", ""));
    Eventually.get(
        "a model call", () -> client.post("/v1/chat/completions", CHAT).status(), it -> it == 200);
    for (String tool : List.of("shared", "own")) {
      String user = '"' + role + (tool.equals("own") ? "_reader" : "") + '"';
      Eventually.get(
          "a query as " + user,
          () -> client.post("/v1/tools/" + tool + "/call", "{arguments: {}}").response().body(),
          it -> it.contains(user));
    }
  }

  private static String verify(Client client, Path data) throws Exception {
    Client.Reply checkpoint =
        Eventually.get(
            "a checkpoint",
            () -> client.get("/v1/audit/checkpoint?with=heads"),
            it -> it.status() == 200);
    Path file = Files.writeString(data.resolve("checkpoint.json"), checkpoint.response().body());
    List<String> command = new ArrayList<>(ChildJvm.command("io.signalbox.boot.VerifyAudit", 256));
    command.addAll(List.of(file.toString(), "--config", data.resolve("settings.conf").toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  private static long connectedNodes(String role) throws SQLException {
    try (Connection connection = connect()) {
      return Sql.single(
          connection,
          """
          select count(*) as nodes from %1$s.cluster_node join pg_stat_activity on pid = backend
          where usename = '%1$s'
          """
              .formatted(role),
          row -> row.getLong("nodes"));
    }
  }

  private static void administer(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("set scram_iterations = 1; " + sql);
    }
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
  }
}
