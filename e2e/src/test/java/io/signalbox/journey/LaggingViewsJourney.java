package io.signalbox.journey;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks what a gateway admits while its views cannot advance. */
class LaggingViewsJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.http.admission { view-lag = 1s, max-queued = 1, burst = 1 }");

  private final Client client = GATEWAY.client();

  @Test
  void newRunsAreSlowedDownUntilTheViewsCatchUp() throws Exception {
    client.deploy("waits", "do: [hear: {listen: {to: {one: {with: {type: go}}}}}]");
    String first;
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      connection.setAutoCommit(false);
      Sql.execute(connection, "select from view_offset for update");
      first = client.start("waits", "");
      Eventually.get("the slowdown", this::readiness, it -> it.contains("slowed down"));

      Eventually.get("a refusal", this::startMany, it -> it.contains("New runs are slowed down"));
      client.get("/v1/runs/" + first).expect(200);
      client.put("/v1/roles/reader", "permissions: ['run:read']").expect(201);
    }
    Eventually.get("the end of the slowdown", this::readiness, it -> !it.contains("slowed down"));
  }

  private String readiness() throws Exception {
    return client.get("/health/ready").expect(200).response().body();
  }

  /** The requests are admitted before they are found invalid, so they start nothing. */
  private String startMany() throws Exception {
    Callable<String> start = () -> client.post("/v1/runs", "{}").response().body();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var responses = threads.invokeAll(Collections.nCopies(20, start));
      return responses.stream().map(Future::resultNow).collect(Collectors.joining());
    }
  }
}
