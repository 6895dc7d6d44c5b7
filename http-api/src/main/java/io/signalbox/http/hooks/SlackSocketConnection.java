package io.signalbox.http.hooks;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One Socket Mode connection. It passes envelopes on, acknowledges them, and notices its end. */
final class SlackSocketConnection implements WebSocket.Listener {
  private static final int MAX_MESSAGE_LENGTH = 4 << 20;
  private static final int MAX_SILENT_PINGS = 3;

  /** The reasons for which Slack replaces a healthy connection every few hours. */
  private static final Set<String> ROUTINE_REASONS = Set.of("warning", "refresh_requested");

  private final Function<JsonNode, CompletionStage<Boolean>> onEnvelope;
  private final StringBuilder message = new StringBuilder();
  private final AtomicInteger silentPings = new AtomicInteger();
  private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();

  /** A WebSocket sends one message at a time, so each waits for the one before it. */
  private CompletionStage<?> lastSent = CompletableFuture.completedStage(true);

  /** Creates a connection whose handler says whether to acknowledge an envelope. */
  SlackSocketConnection(Function<JsonNode, CompletionStage<Boolean>> onEnvelope) {
    this.onEnvelope = onEnvelope;
  }

  /** Blocks until the connection must be replaced, and returns the reason unless it is routine. */
  Optional<String> awaitEnd(WebSocket socket, Duration pingInterval)
      throws InterruptedException, ExecutionException {
    while (silentPings.getAndIncrement() < MAX_SILENT_PINGS) {
      try {
        return ended.get(pingInterval.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        send(() -> socket.sendPing(ByteBuffer.allocate(0)));
      }
    }
    socket.abort();
    return Optional.of("Slack has not answered its pings");
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
    silentPings.set(0);
    if (message.append(part).length() > MAX_MESSAGE_LENGTH) {
      socket.abort();
      ended.complete(
          Optional.of("a message was longer than " + MAX_MESSAGE_LENGTH + " characters"));
      return null;
    }
    if (last) {
      onMessage(socket, message.toString());
      message.setLength(0);
    }
    socket.request(1);
    return null;
  }

  private void onMessage(WebSocket socket, String text) {
    JsonNode received;
    try {
      received = UntrustedJson.READER.readTree(text);
    } catch (JsonProcessingException _) {
      ended.complete(Optional.of("a message was not valid JSON"));
      return;
    }
    if (received.path("envelope_id").isTextual() && received.path("payload").isObject()) {
      String acknowledgement =
          Json.object().set("envelope_id", received.get("envelope_id")).toString();
      var handled = onEnvelope.apply(received);
      handled.thenAccept(
          accepted -> {
            if (accepted) {
              send(() -> socket.sendText(acknowledgement, true));
            }
          });
    } else if (received.path("type").asText().equals("disconnect")) {
      JsonNode reason = received.path("reason");
      ended.complete(
          Optional.of("Slack ended the connection with " + reason)
              .filter(_ -> !ROUTINE_REASONS.contains(reason.asText())));
    }
  }

  private synchronized void send(Supplier<CompletionStage<WebSocket>> next) {
    var sent = lastSent.thenCompose(_ -> next.get());
    lastSent =
        sent.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                ended.complete(Optional.of("a message could not be sent"));
              }
            });
  }

  @Override
  public @Nullable CompletionStage<?> onPong(WebSocket socket, ByteBuffer data) {
    silentPings.set(0);
    socket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
    ended.complete(Optional.of("the connection was closed with the status " + status));
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable failure) {
    ended.complete(Optional.of("the connection failed with " + failure.getClass().getSimpleName()));
  }
}
