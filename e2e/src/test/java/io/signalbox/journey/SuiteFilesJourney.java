package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.EMAIL;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.runTrial;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves suites to a gateway without providers or tools, and evaluates them there. */
@Tag("long")
class SuiteFilesJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();
  @RegisterExtension static final TestDatabase EMPTY = new TestDatabase();

  private final Client admin = GATEWAY.client();

  @Test
  void anExportedSuiteReplaysOnAnEmptyGateway(@TempDir Path data) throws Exception {
    GATEWAY.record("moved", "moved-1", "moved-2");
    JsonNode files = admin.post("/v1/suites/moved/export", "{}").expect(200).json().path("files");
    assertThat(files.toString()).doesNotContain(EMAIL, "horse battery").contains("@example.com");
    assertThat(admin.post("/v1/suites/moved/export", "{}").json().path("files")).isEqualTo(files);
    JsonNode named =
        admin.post("/v1/suites/moved/export", "replaceFields: [amount, typo]").expect(200).json();
    assertThat(named.path("replaced").findValuesAsText("value")).contains(EMAIL, "40");
    assertThat(named.toString()).contains("__secret.shop__").doesNotContain("horse battery");
    assertThat(named.path("warnings").toString()).contains("typo").doesNotContain("amount");
    int sent = GATEWAY.outside().received("/").size();

    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
      Client empty = new Client(node.address(), LiveGateway.key(data));
      empty.post("/v1/suites/moved/import", "files: " + files).expect(200);
      assertOutcome(empty, start(empty, "moved", "subject: {kind: recording}"), true);
      String evaluation = start(empty, "moved", "{subject: {kind: external}, model: recorded}");
      assertThat(runTrial(empty, evaluation, 1, 0, "{}").path("status").asText())
          .isEqualTo("passed");
      assertThat(runTrial(empty, evaluation, 2, 1, "{}").path("status").asText())
          .isEqualTo("failed");

      empty
          .post(
              "/v1/suites/parts/import",
              "{more: true, files: [%s, %s]}".formatted(files.get(0), files.get(1)))
          .expect(200);
      assertOutcome(
          empty, start(empty, "parts", "{subject: {kind: recording}, minPassRate: 0.1}"), false);
      empty
          .post("/v1/suites/parts/import", "{append: true, files: [%s]}".formatted(files.get(2)))
          .expect(200);
      assertOutcome(empty, start(empty, "parts", "subject: {kind: recording}"), true);
    }
    assertThat(GATEWAY.outside().received("/")).hasSize(sent);
  }

  @Test
  void anEvaluationIsResumedAfterItsNodeHasRestarted(@TempDir Path data) throws Exception {
    GATEWAY.record("restarted", "restarted-1");
    String evaluation;
    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      client
          .post(
              "/v1/suites/restarted/import",
              "files: " + admin.post("/v1/suites/restarted/export", "{}").json().path("files"))
          .expect(200);
      evaluation =
          start(client, "restarted", "{subject: {kind: recording}, repeats: 30, parallelism: 2}");
    }
    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      assertThat(await(client, evaluation).path("status").asText()).isEqualTo("interrupted");
      client.post(evaluation + "/resume", "{}").expect(200);
      assertOutcome(client, evaluation, true);

      String cancelled =
          start(client, "restarted", "{subject: {kind: recording}, repeats: 100, parallelism: 1}");
      assertThat(
              client
                  .post(cancelled + "/cancel", "{}")
                  .expect(200)
                  .json()
                  .at("/trials/skipped")
                  .asInt())
          .isPositive();
      assertOutcome(client, cancelled, false);
    }
  }
}
