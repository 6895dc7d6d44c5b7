package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Streams a run's history from start to end. After a lost connection it reconnects and resumes
 * after the last event received.
 */
public final class HistoryStreamReader {
  static final Duration RECONNECT_DELAY = Duration.ofMillis(300);

  private final GatewayClient client;
  private final String runId;
  private final Duration maxOutage;
  private long lastSeq;
  private boolean ended;

  /**
   * Creates a reader. {@code maxOutage} is the longest time for which the server may be
   * continuously unreachable.
   */
  public HistoryStreamReader(GatewayClient client, String runId, Duration maxOutage) {
    this.client = client;
    this.runId = runId;
    this.maxOutage = maxOutage;
  }

  /** Passes every event to the consumer once, in order, and returns when the run has ended. */
  public void follow(Consumer<CliHistoryEvent> consumer) throws CliException {
    long lastContactNanos = System.nanoTime();
    Exception cause = new IOException("the stream ended");
    while (!ended) {
      long previousSeq = lastSeq;
      try (Stream<JsonNode> events =
          client.stream("/v1/runs/" + runId + "/history", Long.toString(lastSeq))) {
        events.forEach(it -> accept(CliHistoryEvent.fromJson(it), consumer));
        lastContactNanos = System.nanoTime();
        ended = ended || hasRunEnded(client, runId);
      } catch (IOException | UncheckedIOException disconnected) {
        cause = disconnected;
        lastContactNanos = lastSeq > previousSeq ? System.nanoTime() : lastContactNanos;
      } catch (CliException failure) {
        if (failure.status() < 500) {
          throw failure;
        }
        cause = failure;
      }
      if (System.nanoTime() - lastContactNanos > maxOutage.toNanos()) {
        throw client.unreachable(cause);
      }
      if (!ended) {
        PollDelay.sleep(RECONNECT_DELAY);
      }
    }
  }

  /** Checks the run's status, because a stream also closes normally when the server shuts down. */
  static boolean hasRunEnded(GatewayClient client, String runId) throws CliException {
    return switch (client.get("/v1/runs/" + runId).path("status").asText()) {
      case "completed", "faulted", "cancelled" -> true;
      default -> false;
    };
  }

  private void accept(CliHistoryEvent event, Consumer<CliHistoryEvent> consumer) {
    if (event.seq() > lastSeq) {
      lastSeq = event.seq();
      ended = event.isTerminal();
      consumer.accept(event);
    }
  }
}
