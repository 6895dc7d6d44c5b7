package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server that is configured and monitored with only the old names of settings and metrics. */
class OldNamesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  @Tag("long")
  void theServerAppliesOldKeysWarnsOnceEachAndExportsOldMetrics() throws Exception {
    Path data = TestDataFolders.make("old-names");
    Path file =
        Files.writeString(
            data.resolve("old.conf"),
            """
            signalbox.agents.hands.egress.hosts = ["allowed.invalid"]
            signalbox.http.call-patience = ${signalbox.http.body-patience}
            """);
    try (ServerProcess server =
        ServerProcess.start(
            data,
            Map.of("SIGNALBOX_RUNTIME_RUNS_FACTS_PER_TURN", "500"),
            "--port",
            "0",
            "--db-url",
            LiveGateway.address(DATABASE),
            "--config",
            file.toString())) {
      Client client = server.ready();
      // The default rules would allow this call to the gateway itself.
      client.deploy(
          "probe",
          "do: [{get: {call: http, with: {method: get, endpoint: '%s/health/ready'}}}]"
              .formatted(client.gateway()));
      assertThat(client.ended(client.start("probe", "")).at("/error/detail").asText())
          .contains("signalbox.agents.tools.egress.hosts");

      List<String> names =
          List.of(
              "signalbox_hands_calls_total",
              "signalbox_tool_calls_total",
              "signalbox_jvm_heap_most_bytes",
              "signalbox_jvm_heap_max_bytes");
      Eventually.get(
          "metrics under both names",
          () -> client.get("/metrics").expect(200).response().body(),
          text -> names.stream().allMatch(text::contains));
    }
    assertThat(Files.readAllLines(data.resolve("logs/signalbox.log")))
        .filteredOn(line -> line.contains("is deprecated"))
        .hasSize(4)
        .anyMatch(line -> line.contains("Use signalbox.agents.tools.egress.hosts instead"))
        .anyMatch(line -> line.contains("Use SIGNALBOX_RUNTIME_RUNS_MAX_EVENTS_PER_BATCH instead"));
    TestDataFolders.delete(data);
  }
}
