package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.hooks.SlackSocketClient;
import io.signalbox.http.hooks.WebhookSettings;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks how the Socket Mode client acknowledges envelopes and replaces its connection. */
class SlackSocketClientTest {
  @AutoClose private final SimulatedSlackSocket slack = new SimulatedSlackSocket();
  private final List<JsonNode> received = new CopyOnWriteArrayList<>();

  private SlackSocketClient connect(Duration ping) {
    var mode =
        new WebhookSettings.SocketMode(
            SimulatedSlackSocket.TOKEN, URI.create(slack.api().url() + "/api/"));
    return SlackSocketClient.start(
        new WebhookSettings(
            "slack",
            WebhookSettings.Kind.SLACK,
            WebhookSettings.Kind.SLACK.preset(),
            "",
            "default",
            List.of(),
            Optional.empty(),
            Optional.of(mode)),
        (_, payload, _) -> {
          received.add(payload);
          return payload.has("fails")
              ? CompletableFuture.failedStage(new TimeoutException())
              : CompletableFuture.completedStage(true);
        },
        new SlackSocketClient.Timing(
            ping, new ExponentialBackoff(Duration.ofMillis(10), Duration.ofMillis(50))));
  }

  @Test
  void aRepeatedClickIsHandledOnceAcrossARefreshAndALostConnection() throws Exception {
    try (SlackSocketClient _ = connect(Duration.ofSeconds(10))) {
      JsonNode click = Client.yaml("{type: block_actions, trigger_id: '1'}");
      SimulatedSlackSocket.Link first = slack.nextLink();
      first.announceRefresh();
      SimulatedSlackSocket.Link second = slack.nextLink();
      first.deliver("interactive", click);
      second.drop();
      slack.nextLink().deliver("interactive", click);
      assertThat(received).containsExactly(click);
    }
  }

  @Test
  void anEventThatWasNotStoredIsNotAcknowledged() throws Exception {
    try (SlackSocketClient _ = connect(Duration.ofSeconds(10))) {
      SimulatedSlackSocket.Link link = slack.nextLink();
      String lost = link.send("events_api", Client.yaml("{type: event_callback, fails: true}"));
      link.deliver("events_api", Client.yaml("{type: event_callback}"));
      assertThat(received).hasSize(2);
      assertThat(link.acknowledged()).doesNotContain(lost);
    }
  }

  @Test
  void aSilentConnectionIsReplacedAfterTheWaitThatSlackAsksFor() throws Exception {
    try (SlackSocketClient _ = connect(Duration.ofMillis(200))) {
      SimulatedSlackSocket.Link silent = slack.nextLink();
      List<Instant> requests = new CopyOnWriteArrayList<>();
      slack
          .api()
          .on(
              "/api/apps.connections.open",
              it -> {
                requests.add(Instant.now());
                return requests.size() == 1
                    ? RecordingService.Said.json(429, "{}").with(Map.of("Retry-After", "1"))
                    : slack.open(it);
              });
      silent.stopAnsweringPings();
      slack.nextLink();
      assertThat(requests.get(1)).isAfterOrEqualTo(requests.getFirst().plusSeconds(1));
    }
  }
}
