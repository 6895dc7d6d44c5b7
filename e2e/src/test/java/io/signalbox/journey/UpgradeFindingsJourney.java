package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stores programs that the releases 0.7 and 0.8 change, each beside one that they do not, and runs
 * the upgrade check at the level of each release.
 */
@Tag("slow")
class UpgradeFindingsJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String SETTINGS =
      """
      signalbox.agents.tools.http.http2-hosts = [H2.test]
      signalbox.runtime.notifications.public-url = "https://gateway.test"
      signalbox.http.hooks.jira { type = jira, secret = hidden }
      signalbox.telemetry { endpoint = "http://127.0.0.1:1", headers = "a=hidden+b" }
      """;
  private static final Map<String, String> ENVIRONMENT = Map.of("OTEL_SERVICE_NAME", "shop");

  private static final String OF_07 =
      """
      format_level_rises: format level 9 becomes 12
      decision_unread: task 'sign' of workflow 'journey/blind'
      workflow_sends_real_values: workflow 'journey/forward', which asks agent 'summary'
      workflow_sends_real_values: workflow 'journey/forward-named', which asks agent 'named'
      reply_has_real_values: agent 'named', under guardrail 'elsewhere'
      reply_has_real_values: agent 'scoped', under guardrail 'elsewhere'
      reply_has_real_values: agent 'summary', under guardrail 'private'
      input_check_covers_results: agent 'clerk', under guardrail 'watch'
      pseudonym_must_resolve: guardrail 'private'
      trusted_replies_pass: taint rule 'ask'
      trusted_replies_pass: taint rule 'deny'
      confirmation_follows_object: taint rule 'ask'
      job_key_names_one_write: jobs of user:admin, with the tool 'search'
      writes_take_turns: tool 'search'
      repair_skips_equal_writes: workflow 'journey/order'
      retry_asks_about_change: task 'each' of workflow 'journey/again'
      retry_asks_about_change: task 'once' of workflow 'journey/again'
      edit_unread: 'amount' in task 'sign' of workflow 'journey/edit'
      events_kept_longer: task 'next' of workflow 'journey/reply'
      hook_remembers_longer: hook 'linear'
      hook_remembers_longer: hook 'strict'
      hook_remembers_longer: signalbox.http.hooks.jira
      http1_is_default: bank.test of tool 'pay'
      http1_is_default: crm.test of workflow 'journey/forward'
      http1_is_default: shop.test of OpenAPI service 'shop'
      get_write_not_resent: tool 'search'
      route_asks_for_stream: model route 'slow'
      link_needs_assets: channel 'open'
      link_needs_assets: channel 'terse'
      review_has_holes: workflow 'journey/review'
      telemetry_variables_apply: OTEL_SERVICE_NAME
      telemetry_header_keeps_plus: signalbox.telemetry.headers
      model_calls_queue_longer: signalbox.http.admission.model-queue-timeout
      """;

  private static final String OF_08 =
      """
      write_in_flight_undone: task 'charge' of workflow 'journey/saga'
      crew_trusts_input: crew 'filled'
      crew_trusts_input: crew 'managed'
      crew_trusts_input: workflow 'journey/delegate'
      idle_job_unfinished: jobs of user:admin, with the function 'ship'
      local_decision_binds_thread: rule 'push' of policy 'shell'
      rules_see_revealed_values: guardrail 'private'
      yaml_tag_refused: workflow 'journey/order'
      codex_script_uncovered: rule 'push' of policy 'shell'
      fact_outage_delays: policy 'orders'
      retry_finds_moved_writes: task 'each' of workflow 'journey/again'
      stopped_crew_answers_differently: crew 'managed'
      crew_fills_placeholders: crew 'filled'
      loops_not_stopped: agent 'clerk'
      loops_not_stopped: crew 'filled'
      slack_cannot_approve: task 'sign' of workflow 'journey/edit'
      escalation_stays_in_team: tool 'wire'
      hook_keeps_replays: hook 'linear'
      hook_keeps_replays: signalbox.http.hooks.jira
      linear_tolerance_rises: hook 'linear'
      """;

  @TempDir static Path data;
  private static String finalization = "";

  @BeforeAll
  static void storeProgramsAndFinalize() throws Exception {
    DATABASE.keepLastReleasesLevel();
    try (GatewayNode gateway =
        LiveGateway.start(data, LiveGateway.address(DATABASE), LiveGateway.masterKey())) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client admin = new Client(gateway.address(), LiveGateway.key(data));
      Path programs = Path.of("src/test/resources/released/programs-0.7.yaml");
      for (var it : Client.yaml(Files.readString(programs)).properties()) {
        if (it.getKey().contains("/")) {
          admin.put("/v1/" + it.getKey(), it.getValue().toString()).expect(201);
        } else {
          admin.deploy(it.getKey(), "do: " + it.getValue().path("do"));
        }
      }
      runPrograms(admin);
      admin.put("/v1/access-settings", "{defaults: '0.7'}").expect(200);
      CliSession cli = CliSession.of(admin, data.resolve("cli"));
      finalization = cli.run("server", "upgrade", "finalize", "--yes").expect(0);
    }
    // This release stores no such file.
    sql("update resource set source = 'do: [a: {if: ! .done, set: {}}]' where name = 'order'");
    sql(
        "update resource set source = 'do: [a: {if: ''! .done'', set: {}}]' where name = 'fine-order'");
    sql("update definition_owner set principal = 'user:mia' where (kind, name) = ('tool', 'wire')");
  }

  /** Some findings need faulted runs, the writes of jobs, or a model call. */
  private static void runPrograms(Client admin) throws Exception {
    for (String workflow : List.of("order", "order", "fine-order", "fine-order")) {
      admin.ended(admin.start(workflow, ""));
    }
    admin.put("/jobs/shop", "actions: [ship]").expect(200);
    for (String order : List.of("A", "B")) {
      write(admin, "shop", "{name: search, arguments: {order: %s}}".formatted(order));
    }
    write(admin, "shop", "{name: ship, arguments: {order: A}, _meta: {io.signalbox/action: {}}}");
    Eventually.get(
        "the writes are listed",
        () -> admin.get("/v1/actions").json().findValuesAsText("tool"),
        it -> it.contains("ship") && it.contains("search"));
    Eventually.get(
        "the faulted runs are listed",
        () -> admin.get("/v1/runs?status=faulted").json().path("items"),
        it -> it.size() == 4);
    admin.post("/v1/chat/completions", "{model: scripted/x, messages: [{role: user, content: a}]}");
    Eventually.get(
        "the model call is listed",
        () -> admin.get("/v1/model-calls").json().path("items"),
        it -> !it.isEmpty());
  }

  private static void write(Client admin, String job, String params) throws Exception {
    String call =
        "{jsonrpc: '2.0', id: %d, method: tools/call, params: %s}"
            .formatted(params.hashCode(), params);
    JsonNode reply =
        admin
            .post("/jobs/" + job + "/mcp?hold=1", call, "Signalbox-Process", "a")
            .expect(200)
            .json();
    assertThat(reply.has("result")).as(reply.toString()).isTrue();
  }

  @Test
  void aDatabaseOf06GetsTheChangesOfBothReleases() throws Exception {
    assertThat(findingsAt(9, SETTINGS)).containsExactlyElementsOf((OF_07 + OF_08).lines().toList());
  }

  @Test
  void aDatabaseOf07GetsOnlyTheChangesOf08() throws Exception {
    assertThat(findingsAt(12, SETTINGS)).containsExactlyElementsOf(OF_08.lines().toList());
  }

  @Test
  void aFinalizedDatabaseGetsNone() throws Exception {
    assertThat(findingsAt(13, SETTINGS)).isEmpty();
  }

  @Test
  void realValuesThatAreSentAlreadyAreNamedWithoutFailingTheCheck() throws Exception {
    sql("update format_level set level = 13");

    assertThat(new UpgradeCheckSession(DATABASE, data, ENVIRONMENT).check(SETTINGS).expect(0))
        .containsSubsequence("Already in effect: ", "workflow 'journey/forward'");
  }

  @Test
  void settingsThatKeepTheirMeaningAreNotNamed() throws Exception {
    assertThat(findingsAt(9, "signalbox.http.admission.model-queue-timeout = 400ms"))
        .noneMatch(it -> it.matches("(telemetry|link_needs|model_calls_queue).*"));
  }

  @Test
  void finalizingShowsItsChangesFirst() {
    assertThat(finalization)
        .containsSubsequence(
            "Finalizing changes these tasks",
            "task 'charge' of workflow 'journey/saga'",
            "Remedy: Before you finalize",
            "The upgrade is finalized");
  }

  private static List<String> findingsAt(int level, String settings) throws Exception {
    sql("update format_level set level = " + level);
    return new UpgradeCheckSession(DATABASE, data, ENVIRONMENT).findings(settings);
  }

  private static void sql(String text) throws Exception {
    try (Connection connection = JournalChainReader.open(DATABASE)) {
      Sql.execute(connection, text);
    }
  }
}
