package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Streams the words of a crew's members until the run ends, and resumes after a lost connection.
 */
final class CrewWordsReader {
  private static final Duration RECONNECT_DELAY = Duration.ofMillis(300);
  private final GatewayClient client;
  private final String runId;
  private final Duration maxOutage;
  private String cursor = "0";

  CrewWordsReader(GatewayClient client, String runId, Duration maxOutage) {
    this.client = client;
    this.runId = runId;
    this.maxOutage = maxOutage;
  }

  void follow(Consumer<JsonNode> consumer) throws CliException {
    long lastContactNanos = System.nanoTime();
    // A stream also closes when its server shuts down, so only one that began after the end of the
    // run is known to be complete.
    boolean ended = false;
    while (System.nanoTime() - lastContactNanos < maxOutage.toNanos()) {
      boolean connected = false;
      try (Stream<JsonNode> events = client.stream("/v1/runs/" + runId + "/words", cursor)) {
        connected = true;
        events.forEach(it -> accept(it, consumer));
        if (ended) {
          return;
        }
        ended = HistoryStreamReader.hasRunEnded(client, runId);
      } catch (IOException | UncheckedIOException disconnected) {
        ended = false;
      } catch (CliException failure) {
        if (failure.status() < 500 && !connected) {
          throw failure;
        }
      }
      lastContactNanos = connected ? System.nanoTime() : lastContactNanos;
      if (!ended) {
        PollDelay.sleep(RECONNECT_DELAY);
      }
    }
    throw client.unreachable();
  }

  private void accept(JsonNode event, Consumer<JsonNode> consumer) {
    if (event.has("id")) {
      cursor = event.get("id").asText();
      consumer.accept(event);
    }
  }
}
