package io.signalbox.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.signalbox.client.RetryingTransport.Backoff;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads Server-Sent Events and delivers each once. If the connection breaks or falls silent, it
 * continues after the last complete event. One thread reads, and any thread may close the stream.
 */
final class ResumingEventReader extends Spliterators.AbstractSpliterator<String> {
  /** The gateway sends a heartbeat every 15 seconds. */
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  private final RetryingTransport transport;
  private final String path;
  private final Predicate<String> endsAt;
  private String cursor;
  private Backoff backoff;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;

  /** The predicate tells whether a stream that the gateway has ended at a cursor is complete. */
  ResumingEventReader(
      RetryingTransport transport, String path, String cursor, Predicate<String> endsAt) {
    super(Long.MAX_VALUE, ORDERED | NONNULL);
    this.transport = transport;
    this.path = path;
    this.cursor = cursor;
    this.endsAt = endsAt;
    this.backoff = new Backoff(transport);
  }

  <T> Stream<T> stream(Class<T> type) {
    return StreamSupport.stream(this, false)
        .onClose(this::close)
        .map(it -> ClientJson.parse(it, type));
  }

  @Override
  public boolean tryAdvance(Consumer<? super String> action) {
    while (!closed) {
      Connection current = Objects.requireNonNullElseGet(connection, this::connect);
      connection = current;
      try {
        String data = readEvent(current);
        if (data != null) {
          action.accept(data);
          return true;
        }
        if (!closed) {
          onEnd(RetryingTransport.await(current.response));
        }
      } catch (IOException e) {
        disconnect();
        backoff.after(e);
      }
      disconnect();
    }
    return false;
  }

  private Connection connect() {
    var request = transport.prepare("GET", path, null).header("Accept", "text/event-stream");
    return new Connection(transport.http(), request.header("Last-Event-ID", cursor).build());
  }

  private @Nullable String readEvent(Connection from) throws IOException {
    String id = cursor;
    StringBuilder data = new StringBuilder();
    String line;
    while (!closed && (line = from.nextLine()) != null) {
      backoff = new Backoff(transport);
      if (line.startsWith("id:")) {
        id = line.substring("id:".length()).strip();
      } else if (line.startsWith("data:")) {
        data.append(line.substring("data:".length())).append('\n');
      } else if (line.isEmpty() && !data.isEmpty()) {
        cursor = id;
        return data.toString();
      }
    }
    return null;
  }

  private void onEnd(HttpResponse<String> response) throws IOException {
    if (response.statusCode() != 200) {
      backoff.after(response);
    } else if (endsAt.test(cursor)) {
      closed = true;
    } else {
      throw new IOException("The stream ended early.");
    }
  }

  private void close() {
    closed = true;
    disconnect();
  }

  private void disconnect() {
    Connection current = connection;
    connection = null;
    if (current != null) {
      current.response.cancel(true);
      current.onComplete();
    }
  }

  /** Hands over one line at a time, so that a slow reader slows the gateway. */
  private static final class Connection implements Flow.Subscriber<String> {
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private final CompletableFuture<HttpResponse<String>> response;

    /** A wait on a queue would hold a thread of the common pool, which completes all responses. */
    private volatile CompletableFuture<Optional<String>> next = new CompletableFuture<>();

    private volatile boolean ended;

    Connection(HttpClient http, HttpRequest request) {
      var asLines = BodySubscribers.fromLineSubscriber(this, it -> "", UTF_8, null);
      var asText = BodySubscribers.ofString(UTF_8);
      response = http.sendAsync(request, it -> it.statusCode() == 200 ? asLines : asText);
      var unused = response.whenComplete((result, failure) -> onResponse(result));
    }

    /** A stream's response may complete while lines are unread, so its subscriber ends it. */
    private void onResponse(@Nullable HttpResponse<String> result) {
      if (result == null || result.statusCode() != 200) {
        onComplete();
      }
    }

    /** Returns null once the response has ended or failed. */
    @Nullable String nextLine() throws IOException {
      next = new CompletableFuture<>();
      if (ended) {
        return null;
      }
      var unused = subscription.thenAccept(it -> it.request(1));
      try {
        return next.get(MAX_SILENCE.toSeconds(), TimeUnit.SECONDS).orElse(null);
      } catch (ExecutionException | TimeoutException e) {
        throw new IOException("The stream has fallen silent.", e);
      } catch (InterruptedException e) {
        throw RetryingTransport.interrupted();
      }
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
    }

    @Override
    public void onNext(String line) {
      next.complete(Optional.of(line));
    }

    @Override
    public void onError(Throwable failure) {
      onComplete(); // The response reports the failure.
    }

    @Override
    public void onComplete() {
      ended = true;
      next.complete(Optional.empty());
    }
  }
}
