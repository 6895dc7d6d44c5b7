package io.signalbox.boot.telemetry;

import static io.signalbox.boot.telemetry.OtlpSettings.JSON;
import static io.signalbox.boot.telemetry.OtlpSettings.PROTOBUF;

import com.google.common.collect.Comparators;
import io.opentelemetry.exporter.internal.marshal.Marshaler;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the batches of one signal in order. After a failure that OTLP calls retryable, a batch
 * stays for a later flush, within limits of size and age. Lost data causes one warning per outage.
 * It is not thread-safe.
 */
final class OtlpExportQueue {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpExportQueue.class);
  private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);
  private static final Duration MAX_AGE = Duration.ofMinutes(10);
  private static final long MAX_BYTES = 16 << 20;

  private record Batch(Marshaler data, Instant at) {}

  private final OtlpSettings.Receiver receiver;
  private final OutboundClient client;
  private final InstantSource clock;
  private final Deque<Batch> batches = new ArrayDeque<>();
  private Optional<String> acceptedType = Optional.empty();
  private Instant nextTry = Instant.MIN;
  private int failures;
  private String lastFailure = "";
  private boolean hasWarned;

  OtlpExportQueue(OtlpSettings.Receiver receiver, InstantSource clock) {
    this.receiver = receiver;
    this.client = new OutboundClient(receiver.timeout());
    this.clock = clock;
  }

  void add(Marshaler data) {
    batches.add(new Batch(data, clock.instant()));
  }

  /** Adds a batch that makes the waiting ones unnecessary. */
  void replace(Marshaler data) {
    Instant since = batches.isEmpty() ? clock.instant() : batches.remove().at;
    batches.add(new Batch(data, since));
  }

  /** Sends the waiting batches, unless the pause after a failure still lasts. */
  void flush() {
    try {
      while (!batches.isEmpty() && !clock.instant().isBefore(nextTry)) {
        sendFirst();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    long bytes = batches.stream().mapToLong(it -> it.data.getBinarySerializedSize()).sum();
    Instant oldest = clock.instant().minus(MAX_AGE);
    while (!batches.isEmpty() && (bytes > MAX_BYTES || batches.element().at.isBefore(oldest))) {
      bytes -= dropFirst().data.getBinarySerializedSize();
    }
  }

  private void sendFirst() throws InterruptedException {
    try {
      HttpResponse<Void> response = send(batches.element().data);
      int status = response.statusCode();
      if (RETRYABLE.contains(status)) {
        pause(
            "It returned status " + status + ".",
            RetryAfterHeader.of(response.headers(), clock.instant()));
      } else if (status >= 300) {
        lastFailure = "It returned status " + status + ".";
        dropFirst();
      } else { // A partial success must not be repeated either.
        batches.remove();
        failures = 0;
        hasWarned = false;
      }
    } catch (IOException e) {
      pause(e.toString(), Optional.empty());
    } catch (IllegalArgumentException _) {
      lastFailure = "One of the configured headers cannot be sent."; // The JDK would quote it.
      dropFirst();
    }
  }

  private void pause(String reason, Optional<Duration> requested) {
    if (failures == 0) {
      LOG.warn("Telemetry waits, because {} does not accept it: {}", receiver.url(), reason);
    }
    long longest = 2_000L << Math.min(failures++, 5);
    var backoff = Duration.ofMillis(ThreadLocalRandom.current().nextLong(longest / 2, longest));
    Duration wait = Comparators.max(requested.orElse(backoff), Duration.ofSeconds(1));
    nextTry = clock.instant().plus(Comparators.min(wait, MAX_AGE));
    lastFailure = reason;
  }

  private Batch dropFirst() {
    if (!hasWarned) {
      LOG.warn("Telemetry is lost because {} does not accept it: {}", receiver.url(), lastFailure);
    }
    hasWarned = true;
    return batches.remove();
  }

  private HttpResponse<Void> send(Marshaler data) throws IOException, InterruptedException {
    Optional<String> known = receiver.contentType().or(() -> acceptedType);
    acceptedType = Optional.empty();
    String type = known.orElse(JSON);
    if (known.isEmpty()) {
      // A status does not show that a receiver can read protobuf, but an answer in protobuf does.
      // The question carries no data, so that nothing is lost or sent twice.
      try {
        HttpResponse<Void> answer = post(PROTOBUF, Optional.empty());
        if (RETRYABLE.contains(answer.statusCode())) {
          return answer;
        }
        boolean isProtobuf =
            answer.headers().firstValue("Content-Type").orElse("").contains("protobuf");
        type = isProtobuf ? PROTOBUF : JSON;
      } catch (HttpTimeoutException | RequestNotSentException e) {
        throw e;
      } catch (IOException _) {
        type = JSON;
      }
    }
    HttpResponse<Void> response = post(type, Optional.of(data));
    int status = response.statusCode();
    if (known.isEmpty() && type.equals(JSON) && status >= 400 && !RETRYABLE.contains(status)) {
      type = PROTOBUF;
      response = post(type, Optional.of(data));
    }
    acceptedType = response.statusCode() < 300 ? Optional.of(type) : Optional.empty();
    return response;
  }

  private HttpResponse<Void> post(String type, Optional<Marshaler> data)
      throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    try (OutputStream out = receiver.compresses() ? new GZIPOutputStream(body) : body) {
      if (data.isPresent() && type.equals(JSON)) {
        data.get().writeJsonTo(out);
      } else if (data.isPresent()) {
        data.get().writeBinaryTo(out);
      }
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(receiver.url())
            .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
    receiver.headers().forEach(request::setHeader);
    request.setHeader("Content-Type", type);
    if (receiver.compresses()) {
      request.setHeader("Content-Encoding", "gzip");
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.discarding(), receiver.timeout());
  }

  void close() {
    client.close();
  }
}
