package io.signalbox.agents.model;

import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.kit.Setback;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * The HTTP client for a provider. It follows no redirects, so that the API key is not forwarded,
 * and it limits the size and duration of every response.
 */
final class Wire {
  private static final Duration LOOK = Duration.ofMillis(250);

  private final HttpClient http;
  private final Duration timeout;
  private final long maxBytes;
  private final Egress egress;

  Wire(Duration timeout, long maxBytes, Egress egress) {
    this.egress = egress;
    this.timeout = timeout;
    this.maxBytes = maxBytes;
    this.http =
        HttpClient.newBuilder()
            .version(Version.HTTP_1_1)
            .executor(
                Runnable
                    ::run) // Reading a response never blocks, and every thread switch costs time.
            .followRedirects(Redirect.NEVER)
            .connectTimeout(timeout)
            .build();
  }

  /**
   * Posts the JSON and blocks until the response arrives. Interrupting the thread cancels the
   * request.
   */
  HttpResponse<String> post(URI to, Map<String, String> headers, String json)
      throws IOException, Setback {
    long end = System.nanoTime() + timeout.toNanos();
    return post(to, headers, json, BodyHandlers.ofString(), () -> end - System.nanoTime());
  }

  /**
   * Posts the JSON and waits for as long as {@code left} returns a positive number of nanoseconds.
   */
  HttpResponse<String> post(
      URI to, Map<String, String> headers, String json, BodyHandler<String> body, LongSupplier left)
      throws IOException, Setback {
    var request =
        HttpRequest.newBuilder(to)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .POST(BodyPublishers.ofString(json));
    headers.forEach(request::setHeader);
    try (Egress.Pass _ = egress.pass(to)) {
      Future<HttpResponse<String>> answer =
          http.sendAsync(request.build(), BodyHandlers.limiting(body, maxBytes));
      try {
        return awaited(answer, left);
      } finally {
        if (!answer.isDone()) {
          answer.cancel(true);
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException broken ? broken : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    }
  }

  private static HttpResponse<String> awaited(
      Future<HttpResponse<String>> answer, LongSupplier left)
      throws InterruptedException, ExecutionException, HttpTimeoutException {
    while (left.getAsLong() > 0) {
      try {
        return answer.get(Math.min(left.getAsLong(), LOOK.toNanos()), TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) { // Each token extends the deadline, so it is checked again.
      }
    }
    throw new HttpTimeoutException("The provider did not answer in time.");
  }
}
