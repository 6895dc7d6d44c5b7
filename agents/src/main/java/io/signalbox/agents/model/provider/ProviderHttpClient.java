package io.signalbox.agents.model.provider;

import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.support.CallException;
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
final class ProviderHttpClient {
  private static final Duration DEADLINE_CHECK_INTERVAL = Duration.ofMillis(250);

  private final HttpClient http;
  private final Duration timeout;
  private final long maxBytes;
  private final EgressGuard egress;

  ProviderHttpClient(Duration timeout, long maxBytes, EgressGuard egress) {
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
  HttpResponse<String> post(URI target, Map<String, String> headers, String json)
      throws IOException, CallException {
    long deadline = System.nanoTime() + timeout.toNanos();
    return post(target, headers, json, BodyHandlers.ofString(), () -> deadline - System.nanoTime());
  }

  /**
   * Posts the JSON and waits for as long as {@code remainingNanos} returns a positive number of
   * nanoseconds.
   */
  HttpResponse<String> post(
      URI target,
      Map<String, String> headers,
      String json,
      BodyHandler<String> body,
      LongSupplier remainingNanos)
      throws IOException, CallException {
    var request =
        HttpRequest.newBuilder(target)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .POST(BodyPublishers.ofString(json));
    headers.forEach(request::setHeader);
    try (EgressGuard.Permit _ = egress.permit(target)) {
      Future<HttpResponse<String>> response =
          http.sendAsync(request.build(), BodyHandlers.limiting(body, maxBytes));
      try {
        return await(response, remainingNanos);
      } finally {
        if (!response.isDone()) {
          response.cancel(true);
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    }
  }

  private static HttpResponse<String> await(
      Future<HttpResponse<String>> response, LongSupplier remainingNanos)
      throws InterruptedException, ExecutionException, HttpTimeoutException {
    while (remainingNanos.getAsLong() > 0) {
      try {
        return response.get(
            Math.min(remainingNanos.getAsLong(), DEADLINE_CHECK_INTERVAL.toNanos()),
            TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) { // Each token extends the deadline, so it is checked again.
      }
    }
    throw new HttpTimeoutException("The provider did not answer in time.");
  }
}
