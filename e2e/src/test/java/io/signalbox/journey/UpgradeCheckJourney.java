package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.runtime.catalog.UpgradeFinding;
import io.signalbox.testing.TestTime;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the upgrade check on the databases of earlier releases, before and after their migration.
 */
@Tag("slow")
class UpgradeCheckJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final Path RELEASED = Path.of("src/test/resources/released");

  private static final String RISES_FROM_8 = "format_level_rises: format level 8 becomes 12";
  private static final String RISES_FROM_9 = "format_level_rises: format level 9 becomes 12";

  private static final String PROXY =
      "signalbox.outbound.http-proxy = \"http://me:hidden@127.0.0.1:1\"\n";
  private static final String CHANGED_SETTINGS =
      PROXY
          + """
          signalbox.agents.guardrails.request-timeout = 30s
          signalbox.runtime.notifications.max-concurrent = 4
          signalbox.telemetry.content = true
          """;

  @TempDir Path data;

  @Test
  void settingsThat06ChangesAreNamed() throws Exception {
    restore("format-8");

    assertThat(session().check("").expect(1))
        .contains("no way back", "format level 8 becomes 12", "cannot see");
    assertThat(findingsUpTo06(CHANGED_SETTINGS))
        .containsExactly(
            RISES_FROM_8,
            "proxy_applies_to_commands: HTTP_PROXY is 127.0.0.1:1",
            "guardrail_connect_timeout: signalbox.agents.tools.http.connect-timeout",
            "notification_limit_shared: signalbox.runtime.notifications.max-concurrent",
            "telemetry_exports_more: signalbox.telemetry.content");
    String exempt =
        """
        signalbox.outbound.no-proxy = gateway.test
        signalbox.runtime.notifications.public-url = "http://gateway.test"
        """;
    assertThat(findingsUpTo06(PROXY + exempt)).containsExactly(RISES_FROM_8);
    assertThat(findingsUpTo06("signalbox.http.prot = 1"))
        .singleElement()
        .asString()
        .startsWith("setting_invalid: signalbox.http.prot");
  }

  @Test
  void theProgramsOf05AreNamedBeforeTheUpgrade() throws Exception {
    restore("format-8");
    sql(Files.readString(RELEASED.resolve("programs-0.5.sql")));
    Map<String, String> before = DatabaseDump.everything(DATABASE);

    assertThat(findingsUpTo06(PROXY))
        .containsExactly(
            """
            format_level_rises: format level 8 becomes 12
            credential_needs_permission: tool 'crm' by user:mia uses 'crm'
            credential_needs_permission: workflow 'shop/export' by service:ci uses 'crm'
            schedule_author_approves: workflow 'shop/delegated' of user:lena
            schedule_author_approves: workflow 'shop/payroll' of user:lena
            schedule_uses_own_grant: workflow 'shop/rent' of user:ada, with the grant 'rent'
            schedule_spends_allowance: workflow 'shop/delegated' of user:lena
            schedule_spends_allowance: workflow 'shop/digest' of user:mia
            key_issuer_approves: key key_app of service:shop/app, from user:lena
            key_sums_end_users: keys of user:mia, with the tool 'credit'
            amount_invalid: tool 'credit'
            decision_unread: task 'veto' of workflow 'shop/notice'
            quorum_expires: task 'veto' of workflow 'shop/board'
            listen_gets_earlier_events: task 'next' of workflow 'shop/reply'
            first_token_limits_answer: p/whole in model route 'whole'
            mcp_repeat_unrecognized: tool 'search'
            trusted_fields_narrowed: tool 'people'
            tool_access_ignored: tool 'bank'
            scan_has_more_policies: workflow 'shop/review'
            channel_gets_problems: channel 'money' of team 'shop'
            proxy_applies_to_commands: HTTP_PROXY is 127.0.0.1:1
            proxy_applies_to_stdio: MCP server 'files'
            """
                .lines()
                .toArray(String[]::new));
    assertThat(DatabaseDump.everything(DATABASE)).isEqualTo(before);

    sql("delete from mcp_server");
    try (GatewayNode gateway = LiveGateway.start(data, LiveGateway.address(DATABASE), "")) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client admin = new Client(gateway.address(), LiveGateway.key(data));
      // A frozen copy stops all requests of its process, in which the CLI runs too.
      admin.send("DELETE", "/v1/freezes/database-copy", "").expect(204);
      CliSession cli = CliSession.of(admin, data.resolve("cli"));

      assertThat(session().check("").expect(0)).contains("No definition, key or setting");
      assertThat(admin.get("/v1/cluster/upgrade?check=true").expect(200).json().path("check"))
          .isEqualTo(Client.yaml(session().check("", "--json").expect(0)));
      admin.keyFor("user:ada", "admin").get("/v1/cluster/upgrade?check=true").problem(403);
      assertThat(cli.run("server", "status").expect(0)).doesNotContain("Attention");

      assertThat(findSuspect(admin, "soon")).isEqualTo("release 0.5");
      sql("update release_change set at = at - interval '2 days'");
      assertThat(findSuspect(admin, "later")).isBlank();
    }
  }

  @Test
  void aDatabaseOf06GetsLaterChangesAndItsUnreadableDefinitions() throws Exception {
    restore("format-9");
    assertThat(session().findings("")).contains("writes_take_turns: tool 'tip'");
    sql(Files.readString(RELEASED.resolve("programs-0.5.sql")));
    assertThat(findingsUpTo06(CHANGED_SETTINGS)).containsExactly(RISES_FROM_9);

    sql(
        """
        update resource set body = '{"do": 1}', tenant = 'other' where name = 'notice';
        update resource set body = replace(body::text, 'history.sum', 'gone')::json where name = 'day';
        update resource set body = (body::jsonb - 'config')::json where (kind, name) = ('tool', 'tip')
        """);
    assertThat(findingsUpTo06(""))
        .containsExactly(
            RISES_FROM_9,
            "definition_unreadable: policy 'day'",
            "definition_unreadable: tool 'tip'",
            "definition_unreadable: workflow 'shop/notice' in tenant other");
  }

  @Test
  void aRunningOldNodeIsNamed() throws Exception {
    restore("format-9");
    try (Connection old = JournalChainReader.open(DATABASE);
        Statement statement = old.createStatement()) {
      statement.execute(
          "insert into cluster_node (address, newest_level, seen_at) values ('old:1', 9, now() + interval '1 hour') returning pg_advisory_lock(7420, id)");
      assertThat(findingsUpTo06("")).containsExactly("older_nodes_running: old:1", RISES_FROM_9);
    }
  }

  @Test
  void aDatabaseThatCannotBeCheckedNeverPasses() throws Exception {
    restore("format-1");
    assertThat(findingsUpTo06(""))
        .containsExactly(
            "format_level_rises: format level 7 becomes 12",
            "database_too_old: all definitions and keys");

    sql("drop schema public cascade; create schema public");
    assertThat(session().check("").expect(1)).contains("no tables of Signalbox");
    assertThat(DatabaseDump.everything(DATABASE)).isEmpty();

    Path missing = data.resolve("missing");
    assertThat(session().run(List.of("--data=" + missing)).expect(1)).contains("has no database");
    assertThat(missing).doesNotExist();
    assertThat(session().run(List.of("--fix")).expect(2)).contains("--fix: unknown option");
  }

  @Test
  void anEmbeddedDatabaseIsLeftRunningOrStoppedAsItWas() throws Exception {
    List<String> args = List.of("--data", data.toString());
    Files.createFile(data.resolve("node-1.lock"));
    try {
      try (RunningPostgres it = EmbeddedPostgres.start(data, Map.of("fsync", "off"));
          Connection connection = DriverManager.getConnection(it.url(), it.user(), it.password());
          Statement statement = connection.createStatement()) {
        statement.execute(readDump("format-13"));
        session().run(args).expect(0);
        assertThat(connection.isValid(0)).isTrue();
      }
      session().run(args).expect(0);
      assertThat(EmbeddedPostgres.find(data)).isEmpty();
    } finally {
      EmbeddedPostgres.delete(data);
    }
  }

  /** Lets a new workflow fail, and returns the kind and the previous version of its suspect. */
  private static String findSuspect(Client admin, String name) throws Exception {
    String workflow =
        "{document: {dsl: 1.0.3, namespace: default, name: %s, version: 1.0.0}, do: [{add: {set: '${ 1 + {} }'}}]}"
            .formatted(name);
    admin.post("/v1/workflows", workflow).expect(201);
    admin.post(
        "/v1/runs", "{id: %1$s, workflow: {namespace: default, name: %1$s}}".formatted(name));
    JsonNode suspect =
        Eventually.get(
                "the problem",
                () -> admin.get("/v1/problems?workflow=default/" + name).json().path("items"),
                it -> !it.isEmpty())
            .at("/0/suspect");
    return suspect.path("kind").asText() + " " + suspect.path("previousVersion").asText();
  }

  /** {@link UpgradeFindingsJourney} tests the findings of later releases. */
  private List<String> findingsUpTo06(String settings) throws Exception {
    var later = UpgradeFinding.WORKFLOW_SENDS_REAL_VALUES;
    return session().findings(settings).stream()
        .filter(
            it ->
                UpgradeFinding.valueOf(it.substring(0, it.indexOf(':')).toUpperCase(Locale.ROOT))
                        .compareTo(later)
                    < 0)
        .toList();
  }

  private UpgradeCheckSession session() {
    return new UpgradeCheckSession(DATABASE, data, Map.of());
  }

  private static void restore(String name) throws Exception {
    sql("drop schema public cascade; create schema public;" + readDump(name));
  }

  private static String readDump(String name) throws Exception {
    try (InputStream dump =
        new GZIPInputStream(Files.newInputStream(RELEASED.resolve(name + ".sql.gz")))) {
      return new String(dump.readAllBytes(), UTF_8);
    }
  }

  private static void sql(String text) throws Exception {
    try (Connection connection = JournalChainReader.open(DATABASE);
        Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }
}
