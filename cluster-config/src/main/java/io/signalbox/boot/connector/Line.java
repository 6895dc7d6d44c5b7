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
 * One connection to a gateway. A call lives no longer than the connection that it came by: what is
 * not sent when that ends, or when nothing is heard of the gateway any more, stays unsent.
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

  /** Says who calls, and waits until the gateway has answered. */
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
      end("it was not welcomed");
      throw e;
    }
  }

  /** Completes, with the reason, once no new calls come by it. */
  CompletableFuture<String> leaving() {
    return leaving;
  }

  /** Completes, with the reason, once it is closed. */
  CompletableFuture<String> over() {
    return over;
  }

  /** Asks the gateway for no new calls; it closes the connection after the last answer. */
  void leave(String why) {
    say(new Frame.Leaving(why));
  }

  /** One question at a time, so that every answer tells when it was asked. */
  private void beat() {
    while (!over.isDone()) {
      if (clock.silence(answered).compareTo(Frame.SILENCE) > 0) {
        end("nothing was heard of the gateway for " + Frame.SILENCE.toSeconds() + " s");
        return;
      }
      if (asked.equals(answered)) {
        asked = clock.asked();
        say(new Frame.Beat());
      }
      try {
        over.get(BEAT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // still there
      } catch (InterruptedException | ExecutionException e) {
        return;
      }
    }
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
    parts.append(part);
    if (parts.length() > WORDS) {
      end("the gateway sent a message without end");
      return null;
    }
    if (last) {
      String text = parts.toString();
      parts.setLength(0);
      try {
        hear(Json.MAPPER.readValue(text, Frame.class));
      } catch (JsonProcessingException e) {
        end("the gateway said what nobody understands: " + e.getOriginalMessage());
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
          end("the gateway said what only connectors say");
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
                  "nothing was sent: " + places + " calls are under way at the connector",
                  Optional.of(Duration.ofSeconds(1)))
              .withCode(ErrorCode.OVERLOADED));
      return;
    }
    CompletableFuture<Void> noted = new CompletableFuture<>();
    underWay.put(
        it.call(),
        threads.submit(
            () -> {
              noted.join(); // else it might be done before it is noted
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
   * What was read after a long pause of this process is an order that nobody stands by any more.
   */
  private Outcome carryOut(Perform order) {
    return clock.silence(answered).compareTo(Frame.SILENCE) > 0
        ? new Outcome.Failed("timeout", 503, "nothing was sent: it came too late", Optional.empty())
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
    var error = Setback.error("runtime", 502, "the answer is longer than " + limit + " characters");
    Outcome tooLong = Stake.of(writes, it.order()).outcome(new Ending.Unfit(error));
    say(text(new Frame.Settled(it.call(), tooLong)));
  }

  private static String text(Frame frame) {
    try {
      return Json.MAPPER.writeValueAsString(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a frame can be written", e);
    }
  }

  private void say(Frame frame) {
    say(text(frame));
  }

  /** One after the other: the socket takes a message only when the one before has left. */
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
      LOG.warn("gives up {} calls under way: {}", underWay.size(), why);
    }
    underWay.keySet().forEach(this::abandon);
    socket.ifPresent(WebSocket::abort);
    threads.shutdownNow();
    client.shutdownNow();
  }
}
