package io.signalbox.runtime.lifecycle;

import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;

/**
 * Sends events to a sink with the CloudEvents HTTP binding. It blocks, so call it on a virtual
 * thread.
 */
final class LifecycleSinkClient implements AutoCloseable {
  private final HttpClient client = HttpClient.newBuilder().build();

  /**
   * The reason why an event was not accepted. If {@code permanent} is true, a retry would not help.
   */
  record Failure(String reason, boolean permanent) {}

  /** Sends an event and returns nothing if the sink accepted it. */
  Optional<Failure> send(LifecycleSettings.Sink sink, CloudEvent event)
      throws InterruptedException {
    try {
      HttpResponse<Void> response =
          client.send(request(sink, event), HttpResponse.BodyHandlers.discarding());
      int status = response.statusCode();
      boolean retryable = status >= 500 || status == 408 || status == 425 || status == 429;
      return status >= 200 && status < 300
          ? Optional.empty()
          : Optional.of(new Failure("the sink answered " + status, !retryable));
    } catch (IOException e) {
      return Optional.of(new Failure("the sink does not answer: " + e, false));
    }
  }

  private static HttpRequest request(LifecycleSettings.Sink sink, CloudEvent event) {
    HttpRequest.Builder request = OutboundProxy.newRequest(sink.endpoint()).timeout(sink.timeout());
    sink.headers().forEach(request::setHeader);
    if (!sink.binary()) {
      return request
          .setHeader("Content-Type", "application/cloudevents+json")
          .POST(HttpRequest.BodyPublishers.ofString(event.toJson().toString()))
          .build();
    }
    request
        .setHeader("Content-Type", "application/json")
        .setHeader("ce-specversion", "1.0")
        .setHeader("ce-id", event.id())
        .setHeader("ce-source", event.source())
        .setHeader("ce-type", event.type())
        .setHeader("ce-time", event.time().toString());
    event.subject().ifPresent(subject -> request.setHeader("ce-subject", subject));
    return request.POST(HttpRequest.BodyPublishers.ofString(event.data().toString())).build();
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
