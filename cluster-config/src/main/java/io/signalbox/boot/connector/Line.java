package io.signalbox.boot.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.Frame;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.Risk;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a gateway. A call does not outlive the connection on which it arrived. If the
 * connection ends or the gateway goes silent, calls that have not been sent are never sent.
 */
final class Line implements WebSocket.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Line.class);
  private static final Duration BEAT = Frame.SILENCE.dividedBy(4);
  private static final long WORDS = 64L << 20;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Future<?>> underWay = new ConcurrentHashMap<>();
  private final StringBuilder parts = new StringBuilder();
  private final CompletableFuture<Frame.Welcome> welcome = new CompletableFuture<>();
  private final CompletableFuture<String> leaving = new CompletableFuture<>();
  private final CompletableFuture<String> over = new CompletableFuture<>();
  private final HttpClient client;
  private final Work work;
  private final int places;
  private final GatewayClock clock;
  private CompletableFuture<?> said = CompletableFuture.completedFuture(null);
  private volatile Optional<WebSocket> socket = Optional.empty();
  private volatile GatewayClock.Asked asked;
  private volatile GatewayClock.Asked answered;

  Line(HttpClient client, Work work, int places, GatewayClock clock) {
    this.client = client;
    this.work = work;
    this.places = places;
    this.clock = clock;
    this.asked = clock.asked();
    this.answered = asked;
  }

  /** Identifies the connector and waits for the gateway's reply. */
  ConnectorId greet(WebSocket open, Frame.Hello hello, Duration patience)
      throws ExecutionException, TimeoutException, InterruptedException {
    socket = Optional.of(open);
    var _ = over.thenAccept(why -> welcome.completeExceptionally(new IllegalStateException(why)));
    asked = clock.asked();
    say(hello);
    try {
      ConnectorId id = welcome.get(patience.toMillis(), TimeUnit.MILLISECONDS).id();
      threads.execute(this::beat);
      return id;
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      end("the handshake did not complete");
      throw e;
    }
  }

  /** Completes with the reason once no new calls arrive on this connection. */
  CompletableFuture<String> leaving() {
    return leaving;
  }

  /** Completes with the reason once the connection is closed. */
  CompletableFuture<String> over() {
    return over;
  }

  /**
   * Asks the gateway to send no new calls. The gateway closes the connection after the last result.
   */
  void leave(String why) {
    say(new Frame.Leaving(why));
  }

  /**
   * Sends one heartbeat at a time, so that each reply can be matched to the time of its request.
   */
  private void beat() {
    while (!over.isDone()) {
      if (clock.silence(answered).compareTo(Frame.SILENCE) > 0) {
        end("the gateway sent nothing for " + Frame.SILENCE.toSeconds() + " s");
        return;
      }
      if (asked.equals(answered)) {
        asked = clock.asked();
        say(new Frame.Beat());
      }
      try {
        over.get(BEAT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // The connection is still open.
      } catch (InterruptedException | ExecutionException e) {
        return;
      }
    }
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
    parts.append(part);
    if (parts.length() > WORDS) {
      end("the gateway sent a message that exceeds the size limit");
      return null;
    }
    if (last) {
      String text = parts.toString();
      parts.setLength(0);
      try {
        hear(Json.MAPPER.readValue(text, Frame.class));
      } catch (JsonProcessingException e) {
        end("the gateway sent a malformed frame: " + e.getOriginalMessage());
      }
    }
    from.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    end(reason.isEmpty() ? "the gateway closed the connection" : reason);
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable failure) {
    end("the connection broke: " + failure.getMessage());
  }

  private void hear(Frame frame) {
    switch (frame) {
      case Frame.Welcome it -> {
        heard(it.time());
        welcome.complete(it);
      }
      case Frame.Echo it -> heard(it.time());
      case Frame.Carry it -> begin(it);
      case Frame.Abandon it -> abandon(it.call());
      case Frame.Leaving it -> leaving.complete(it.why());
      case Frame.Hello _, Frame.Beat _, Frame.Settled _ ->
          end("the gateway sent a frame that only connectors may send");
    }
  }

  private void heard(Instant gateway) {
    clock.answered(asked, gateway);
    answered = asked;
  }

  private void begin(Frame.Carry it) {
    if (underWay.size() >= places) {
      settle(
          it,
          new Outcome.Failed(
                  "communication",
                  503,
                  "The connector is at its limit of "
                      + places
                      + " concurrent calls, so nothing was sent.",
                  Optional.of(Duration.ofSeconds(1)))
              .withCode(ErrorCode.OVERLOADED));
      return;
    }
    CompletableFuture<Void> noted = new CompletableFuture<>();
    underWay.put(
        it.call(),
        threads.submit(
            () -> {
              noted.join(); // Otherwise the call could finish before it is registered.
              try {
                settle(it, carryOut(it.order()));
              } finally {
                underWay.remove(it.call());
              }
            }));
    noted.complete(null);
    if (over.isDone()) {
      abandon(it.call());
    }
  }

  /**
   * Rejects a call that was read after a long pause of this process, because the gateway no longer
   * waits for it.
   */
  private Outcome carryOut(Perform order) {
    return clock.silence(answered).compareTo(Frame.SILENCE) > 0
        ? new Outcome.Failed(
            "timeout",
            503,
            "The call reached the connector too late, so nothing was sent.",
            Optional.empty())
        : work.carryOut(order);
  }

  private void abandon(String call) {
    Future<?> running = underWay.remove(call);
    if (running != null) {
      running.cancel(true);
    }
  }

  private void settle(Frame.Carry it, Outcome outcome) {
    String text = text(new Frame.Settled(it.call(), outcome));
    long limit = welcome.join().limit();
    if (text.length() <= limit) {
      say(text);
      return;
    }
    boolean writes = it.order().tool().filter(tool -> tool.risk() == Risk.READ).isEmpty();
    var error =
        Setback.error("runtime", 502, "The response is longer than " + limit + " characters.");
    Outcome tooLong = Stake.of(writes, it.order()).outcome(new Ending.Unfit(error));
    say(text(new Frame.Settled(it.call(), tooLong)));
  }

  private static String text(Frame frame) {
    try {
      return Json.MAPPER.writeValueAsString(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Could not serialize a frame.", e);
    }
  }

  private void say(Frame frame) {
    say(text(frame));
  }

  /**
   * Sends messages in sequence, because the socket accepts one only after the previous one has been
   * sent.
   */
  private synchronized void say(String text) {
    WebSocket to = socket.orElseThrow();
    said =
        said.thenCompose(_ -> to.sendText(text, true))
            .whenComplete(
                (_, failure) -> {
                  if (failure != null) {
                    end("the connection broke: " + failure.getMessage());
                  }
                });
  }

  private void end(String why) {
    if (!over.complete(why)) {
      return;
    }
    leaving.complete(why);
    if (!underWay.isEmpty()) {
      LOG.warn("Abandoning {} calls in progress: {}", underWay.size(), why);
    }
    underWay.keySet().forEach(this::abandon);
    socket.ifPresent(WebSocket::abort);
    threads.shutdownNow();
    client.shutdownNow();
  }
}
