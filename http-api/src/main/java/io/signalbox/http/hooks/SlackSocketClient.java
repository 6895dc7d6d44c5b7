package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one Socket Mode connection to Slack open, so that a gateway needs no public address
 * (https://docs.slack.dev/apis/events-api/using-socket-mode).
 *
 * <p>Every node that serves the API has a connection, and Slack sends each envelope through one of
 * them. The nodes need no coordination: a repeated event is stored once, and a run accepts one vote
 * from each person.
 */
public final class SlackSocketClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SlackSocketClient.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
  private static final int MAX_RESPONSE_BYTES = 1 << 16;
  private static final int MAX_IN_FLIGHT = 256;
  private static final int MAX_REMEMBERED = 10_000;

  private final WebhookSettings hook;
  private final WebhookSettings.SocketMode settings;
  private final Receiver receiver;
  private final Timing timing;
  private final OutboundClient client = new OutboundClient(TIMEOUT);
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

  /** The clicks and commands that this node has handled, so that no person is answered twice. */
  private final Set<String> handled =
      Collections.newSetFromMap(
          CacheBuilder.newBuilder().maximumSize(MAX_REMEMBERED).<String, Boolean>build().asMap());

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = Thread.ofVirtual().unstarted(this::stayConnected);

  /** Handles a payload, and completes when it is to be acknowledged. */
  @FunctionalInterface
  public interface Receiver {
    CompletionStage<?> receive(WebhookSettings hook, JsonNode payload, String deliveryId);
  }

  /**
   * The intervals of a client.
   *
   * @param ping the time between pings; a connection that is silent for three of them is replaced
   */
  public record Timing(Duration ping, ExponentialBackoff reconnect) {}

  private SlackSocketClient(WebhookSettings hook, Receiver receiver, Timing timing) {
    this.hook = hook;
    this.settings = hook.socketMode().orElseThrow();
    this.receiver = receiver;
    this.timing = timing;
  }

  /** Starts to connect in the background, for a hook that has an app-level token. */
  public static SlackSocketClient start(WebhookSettings hook, SlackInbox inbox) {
    var backoff = new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    return start(hook, inbox::receive, new Timing(Duration.ofSeconds(10), backoff));
  }

  /** Starts a client with other intervals. */
  public static SlackSocketClient start(WebhookSettings hook, Receiver receiver, Timing timing) {
    SlackSocketClient started = new SlackSocketClient(hook, receiver, timing);
    started.thread.start();
    return started;
  }

  private void stayConnected() {
    try {
      int failures = 0;
      Duration pause = Duration.ZERO;
      while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        long begun = System.nanoTime();
        Duration requested = connectAndServe();
        // A connection that has lasted is replaced at once, and one that keeps failing ever more
        // slowly.
        failures =
            System.nanoTime() - begun > timing.reconnect().maxDelay().toNanos() ? 0 : failures + 1;
        Duration backoff = failures == 0 ? Duration.ZERO : timing.reconnect().after(failures);
        pause = Collections.max(List.of(backoff, requested));
      }
    } catch (InterruptedException _) {
      LOG.debug("The Socket Mode client of the hook {} has stopped.", hook.name());
    } finally {
      client.close();
    }
  }

  /** Serves one connection, and returns the time that Slack wants to pass before the next one. */
  private Duration connectAndServe() throws InterruptedException {
    try {
      HttpResponse<String> response = requestAddress();
      if (response.statusCode() != 200) {
        warn("apps.connections.open answered " + response.statusCode());
        var retryAfter =
            response.headers().firstValue("Retry-After").filter(it -> it.matches("\\d{1,9}"));
        long seconds = retryAfter.map(Long::parseLong).orElse(0L);
        return Duration.ofSeconds(Math.min(seconds, MAX_RETRY_AFTER.toSeconds()));
      }
      JsonNode body = UntrustedJson.READER.readTree(response.body());
      String url = body.path("url").asText("");
      if (!body.path("ok").asBoolean()) {
        warn(
            "Slack answered "
                + body.path("error")
                + ". Check that Socket Mode is on and that the app-token has the scope connections:write");
      } else if (url.startsWith("wss://")
          || (url.startsWith("ws://") && settings.apiUrl().getScheme().equals("http"))) {
        serve(URI.create(url));
      } else {
        warn("Slack named no encrypted WebSocket address");
      }
    } catch (RequestNotSentException e) {
      warn("Slack cannot be reached (" + e.getMessage() + ")");
    } catch (ExecutionException | IOException | IllegalArgumentException e) {
      // The messages of these exceptions can contain the address, whose ticket is a credential.
      warn(
          "the connection failed with "
              + Objects.requireNonNullElse(e.getCause(), e).getClass().getSimpleName());
    }
    return Duration.ZERO;
  }

  private HttpResponse<String> requestAddress() throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(settings.apiUrl().resolve("apps.connections.open"))
            .header("Authorization", "Bearer " + settings.appToken())
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse.BodyHandler<String> asText = HttpResponse.BodyHandlers.ofString();
    var bounded = HttpResponse.BodyHandlers.limiting(asText, MAX_RESPONSE_BYTES);
    return client.send(request, bounded, TIMEOUT);
  }

  private void serve(URI address) throws IOException, ExecutionException, InterruptedException {
    SlackSocketConnection connection = new SlackSocketConnection(this::onEnvelope);
    WebSocket socket = client.openWebSocket(address, Optional.empty(), connection);
    LOG.info("The hook {} is connected to Slack in Socket Mode.", hook.name());
    try {
      connection.awaitEnd(socket, timing.ping()).ifPresent(this::warn);
    } finally {
      // Slack announces a refresh in advance, and this connection works until the next one is open.
      CompletableFuture.delayedExecutor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .execute(socket::abort);
    }
  }

  /**
   * Completes with whether the envelope is to be acknowledged. Slack repeats an event that is not.
   */
  private CompletionStage<Boolean> onEnvelope(JsonNode envelope) {
    if (!inFlight.tryAcquire()) {
      LOG.warn(
          "The hook {} has {} envelopes in progress, so it did not accept another.",
          hook.name(),
          MAX_IN_FLIGHT);
      return CompletableFuture.completedStage(false);
    }
    JsonNode payload = envelope.path("payload");
    // A repetition may have another envelope ID, but each action has a trigger ID of its own.
    String id = Sha256.hex(payload.toString());
    boolean isRepeated = !SlackInbox.isEvent(payload) && !handled.add(id);
    return CompletableFuture.completedStage(payload)
        .thenCompose(
            it ->
                isRepeated
                    ? CompletableFuture.completedStage(true)
                    : receiver.receive(hook, it, id).thenApply(_ -> true))
        .exceptionally(
            failure -> {
              String reason = ProblemMapper.toProblem(failure).detail();
              LOG.warn("The hook {} could not store an event from Slack: {}", hook.name(), reason);
              return false;
            })
        .whenComplete((_, _) -> inFlight.release());
  }

  private void warn(String reason) {
    LOG.warn("The hook {} will connect to Slack again, because {}.", hook.name(), reason);
  }

  /** Drops the connection, so that Slack uses those of the other nodes. */
  @Override
  public void close() {
    closed.countDown();
    thread.interrupt();
  }
}
