package io.signalbox.boot.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import kamon.metric.PeriodSnapshot;
import kamon.module.CombinedReporter;
import kamon.trace.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;

/**
 * Exports metrics and spans to an OpenTelemetry collector on a dedicated thread. Data that the
 * collector does not accept in time is dropped, with one warning per outage.
 */
final class OtlpReporter implements CombinedReporter {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpReporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration UNBOUNDED = Duration.ofDays(3650);

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();
  private final PeriodSnapshot.Accumulator total =
      PeriodSnapshot.accumulator(UNBOUNDED, Duration.ZERO, UNBOUNDED);
  private final OtlpSettings settings;
  private volatile boolean failing;

  OtlpReporter(OtlpSettings settings) {
    this.settings = settings;
  }

  /** Exports cumulative values, from which back ends can compute deltas. */
  @Override
  public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
    var _ = total.add(snapshot);
    send("/v1/metrics", OtlpJson.metrics(MetricsSetup.withGauges(total.peek(), snapshot)));
  }

  @Override
  public void reportSpans(Seq<Span.Finished> spans) {
    if (!spans.isEmpty()) {
      send("/v1/traces", OtlpJson.spans(spans));
    }
  }

  private void send(String path, JsonNode body) {
    HttpRequest.Builder request =
        OutboundProxy.newRequest(URI.create(settings.endpoint() + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
    settings.headers().forEach(request::setHeader);
    try {
      int status =
          client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
      recordResult(status < 300 ? "" : "it returned status " + status);
    } catch (IOException e) {
      recordResult(e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void recordResult(String error) {
    if (!error.isEmpty() && !failing) {
      LOG.warn("Telemetry is lost because {} does not accept it: {}", settings.endpoint(), error);
    }
    failing = !error.isEmpty();
  }

  @Override
  public void stop() {
    client.shutdownNow();
  }

  @Override
  public void reconfigure(Config config) {
    // The gateway's settings are fixed at startup.
  }
}
