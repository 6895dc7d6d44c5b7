package io.signalbox.boot.telemetry;

import static io.signalbox.boot.telemetry.OtlpSettings.JSON;
import static io.signalbox.boot.telemetry.OtlpSettings.PROTOBUF;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.opentelemetry.exporter.internal.otlp.traces.TraceRequestMarshaler;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import kamon.Kamon;
import kamon.metric.MetricRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OtlpExportQueueTest {
  private static final String TIMEOUT = "OTEL_EXPORTER_OTLP_TIMEOUT";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  /** The name in each request, or "empty", and its encoding. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private final List<OtlpExportQueue> queues = new ArrayList<>();
  private volatile ToIntFunction<String> statusOfType = _ -> 200;
  private volatile Map<String, String> answer = Map.of("Content-Type", PROTOBUF);
  private Instant now = Instant.EPOCH;

  OtlpExportQueueTest() throws IOException {
    server.createContext("/", this::receive);
    server.start();
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean isCompressed = exchange.getRequestHeaders().containsKey("Content-Encoding");
      var body =
          isCompressed ? new GZIPInputStream(exchange.getRequestBody()) : exchange.getRequestBody();
      var name = Pattern.compile("name-[a-z]").matcher(new String(body.readAllBytes(), ISO_8859_1));
      String type = String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"));
      requests.add(
          (name.find() ? name.group().substring(5) : "empty")
              + (type.equals(JSON) ? " json" : "")
              + (isCompressed ? " gzip" : ""));
      answer.forEach(exchange.getResponseHeaders()::set);
      if (statusOfType.applyAsInt(type) > 0) {
        exchange.sendResponseHeaders(statusOfType.applyAsInt(type), -1);
      }
    }
  }

  @AfterEach
  void stop() {
    queues.forEach(OtlpExportQueue::close);
    server.stop(0);
  }

  private OtlpSettings settings(Map<String, String> variables) {
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    var config = ConfigFactory.parseMap(Map.of("endpoint", url, "headers", "", "sample-ratio", 1));
    return OtlpSettings.from(config, variables).orElseThrow();
  }

  private OtlpExportQueue open(String variable, String value) {
    var variables = Map.of("OTEL_EXPORTER_OTLP_" + variable, value, TIMEOUT, "120000");
    queues.add(new OtlpExportQueue(settings(variables).traces().orElseThrow(), () -> now));
    return queues.getLast();
  }

  private static void export(OtlpExportQueue queue, String... names) {
    var processor = SimpleSpanProcessor.create(SpanExporter.composite());
    var tracer = SdkTracerProvider.builder().addSpanProcessor(processor).build().get("test");
    for (String name : names) {
      var span = tracer.spanBuilder("name-" + name).startSpan();
      span.end();
      queue.add(TraceRequestMarshaler.create(List.of(((ReadableSpan) span).toSpanData())));
    }
    queue.flush();
  }

  @Test
  void aReceiverThatAnswersInProtobufGetsIt() {
    export(open("COMPRESSION", "gzip"), "a", "b");
    assertThat(requests).containsExactly("empty gzip", "a gzip", "b gzip");
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 400, 0})
  void aReceiverThatAnswersInJsonGetsEachBatchOnce(int protobufStatus) {
    answer = Map.of("Content-Type", JSON);
    statusOfType = type -> type.equals(JSON) ? 200 : protobufStatus;
    export(open("PROTOCOL", ""), "a", "b");
    assertThat(requests).containsExactly("empty", "a json", "b json");
  }

  @Test
  void aReceiverThatRefusesJsonGetsProtobuf() {
    answer = Map.of();
    statusOfType = type -> type.equals(JSON) ? 415 : 200;
    export(open("PROTOCOL", ""), "a", "b");
    assertThat(requests).containsExactly("empty", "a json", "a", "b");
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 502, 503, 504, 0})
  void aBatchOutlastsAnOutageAndWaitsBetweenAttempts(int status) {
    var queue = open("PROTOCOL", "http/protobuf");
    statusOfType = _ -> status;
    export(queue, "a");
    statusOfType = _ -> 200;
    export(queue, "b");
    assertThat(requests).containsExactly("a");
    now = now.plusSeconds(2);
    export(queue);
    export(queue);
    assertThat(requests).containsExactly("a", "a", "b");
  }

  @Test
  void anOutageChoosesNoEncodingAndRetryAfterIsHonoured() {
    var queue = open("PROTOCOL", "");
    answer = Map.of("Retry-After", "90");
    statusOfType = _ -> 503;
    export(queue, "a");
    answer = Map.of("Content-Type", PROTOBUF);
    statusOfType = _ -> 200;
    now = now.plusSeconds(89);
    export(queue);
    assertThat(requests).containsExactly("empty");
    now = now.plusSeconds(1);
    export(queue);
    assertThat(requests).containsExactly("empty", "empty", "a");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 413, 500})
  void otherFailuresAreNotRepeated(int status) {
    var queue = open("PROTOCOL", "http/json");
    statusOfType = _ -> status;
    export(queue, "a");
    now = now.plusSeconds(60);
    export(queue, "b");
    assertThat(requests).containsExactly("a json", "b json");
  }

  @Test
  void theOldestBatchesGiveWayAtTheLimitsOfAgeAndSize() {
    var queue = open("PROTOCOL", "http/protobuf");
    statusOfType = _ -> 503;
    export(queue, "a");
    now = now.plusSeconds(601);
    export(queue);
    String large = "!".repeat(9 << 20);
    export(queue, "b" + large, "c" + large);
    statusOfType = _ -> 200;
    now = now.plusSeconds(60);
    export(queue);
    assertThat(requests).containsExactly("a", "a", "c");

    statusOfType = _ -> 503;
    export(queue, "d");
    now = now.plusSeconds(601);
    export(queue);
    statusOfType = _ -> 200;
    now = now.plusSeconds(60);
    export(queue, "e");
    assertThat(requests).endsWith("d", "d", "e");
  }

  @Test
  void theServicesNameReachesTheReceiver() {
    var reporter =
        new OtlpReporter(settings(Map.of("OTEL_SERVICE_NAME", "name-s", TIMEOUT, "120000")));
    var metrics = new MetricRegistry(ConfigFactory.defaultReference(), Kamon.clock());
    var none = scala.Option.<String>empty();
    metrics
        .counter("calls", none, scala.Option.empty(), scala.Option.empty())
        .withoutTags()
        .increment();
    reporter.reportPeriodSnapshot(metrics.snapshot(true));
    reporter.stop();
    assertThat(requests).containsExactly("empty", "s");
  }
}
