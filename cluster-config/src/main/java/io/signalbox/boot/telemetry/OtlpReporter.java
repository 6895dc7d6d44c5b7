package io.signalbox.boot.telemetry;

import com.google.common.collect.Lists;
import com.typesafe.config.Config;
import io.opentelemetry.exporter.internal.marshal.Marshaler;
import io.opentelemetry.exporter.internal.otlp.metrics.MetricsRequestMarshaler;
import io.opentelemetry.exporter.internal.otlp.traces.TraceRequestMarshaler;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import kamon.metric.PeriodSnapshot;
import kamon.module.CombinedReporter;
import kamon.trace.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Exports metrics and spans to an OpenTelemetry collector on a dedicated thread. Data that the
 * collector does not accept in time is dropped, with one warning per outage.
 */
final class OtlpReporter implements CombinedReporter {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpReporter.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String PROTOBUF = "application/x-protobuf";
  private static final String JSON = "application/json";

  /** Receivers limit the size of a request, and a span with content may have 50 kB. */
  private static final int MAX_SPANS = 256;

  private final OutboundClient client = new OutboundClient(TIMEOUT);
  private final MetricTotals totals = new MetricTotals();
  private final OtlpSettings settings;
  private final OtlpConverter converter = new OtlpConverter();

  // Both are kept by path, because many receivers take only traces.
  private final Map<String, String> acceptedTypes = new HashMap<>();
  private final Set<String> failing = new HashSet<>();

  OtlpReporter(OtlpSettings settings) {
    this.settings = settings;
  }

  /** Exports cumulative values, from which back ends can compute deltas. */
  @Override
  public void reportPeriodSnapshot(PeriodSnapshot snapshot) {
    totals.add(snapshot);
    send("/v1/metrics", MetricsRequestMarshaler.create(converter.toMetrics(totals.get())));
  }

  @Override
  public void reportSpans(Seq<Span.Finished> spans) {
    var all = CollectionConverters.asJava(spans).stream().map(converter::toSpan).toList();
    for (var batch : Lists.partition(all, MAX_SPANS)) {
      if (!send("/v1/traces", TraceRequestMarshaler.create(batch))) {
        return;
      }
    }
  }

  /** Returns whether the receiver has accepted the data. */
  private boolean send(String path, Marshaler data) {
    try {
      String type = acceptedTypes.get(path);
      if (type == null) {
        acceptedTypes.put(path, negotiate(path, data));
      } else {
        post(path, type, data);
      }
      failing.remove(path);
      return true;
    } catch (IOException e) {
      acceptedTypes.remove(path);
      if (failing.add(path)) {
        var endpoint = settings.endpoint();
        LOG.warn(
            "Telemetry is lost because {}{} does not accept it: {}", endpoint, path, e.toString());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /**
   * Sends the data as protobuf, and again as JSON unless the receiver answers in protobuf as OTLP
   * requires. A status alone does not show that it could read the data. Returns the type to keep.
   */
  private String negotiate(String path, Marshaler data) throws IOException, InterruptedException {
    try {
      if (post(path, PROTOBUF, data).contains("protobuf")) {
        return PROTOBUF;
      }
    } catch (HttpTimeoutException | RequestNotSentException e) {
      throw e;
    } catch (IOException _) {
      post(path, JSON, data);
      return JSON;
    }
    try {
      post(path, JSON, data);
      return JSON;
    } catch (IOException _) {
      return PROTOBUF;
    }
  }

  /** Returns the content type of the response, and throws unless that reports success. */
  private String post(String path, String type, Marshaler data)
      throws IOException, InterruptedException {
    var body = new ByteArrayOutputStream();
    if (type.equals(JSON)) {
      data.writeJsonTo(body);
    } else {
      data.writeBinaryTo(body);
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(settings.endpoint() + path))
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body.toByteArray()));
    settings.headers().forEach(request::setHeader);
    request.setHeader("Content-Type", type);

    var response = client.send(request.build(), HttpResponse.BodyHandlers.discarding());
    if (response.statusCode() >= 300) {
      throw new IOException("It returned status " + response.statusCode() + " for " + type + ".");
    }
    return response.headers().firstValue("Content-Type").orElse("");
  }

  @Override
  public void stop() {
    client.close();
  }

  @Override
  public void reconfigure(Config config) {
    // The gateway's settings are fixed at startup.
  }
}
