package io.signalbox.boot.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import kamon.Kamon;
import kamon.metric.MetricRegistry;
import org.junit.jupiter.api.Test;

class OtlpReporterTest {
  private static final String PROTOBUF = "application/x-protobuf";
  private static final String JSON = "application/json";

  /** Returns the types of the requests that two exports make. */
  private static List<String> export(int protobufStatus, int jsonStatus, String answerType)
      throws Exception {
    List<String> types = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            types.add(String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type")));
            exchange.getResponseHeaders().set("Content-Type", answerType);
            exchange.sendResponseHeaders(
                types.getLast().equals(JSON) ? jsonStatus : protobufStatus, -1);
          }
        });
    server.start();
    var reporter =
        new OtlpReporter(
            new OtlpSettings(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()), Map.of()));
    try {
      var metrics = new MetricRegistry(ConfigFactory.defaultReference(), Kamon.clock());
      reporter.reportPeriodSnapshot(metrics.snapshot(true));
      reporter.reportPeriodSnapshot(metrics.snapshot(true));
      return types;
    } finally {
      reporter.stop();
      server.stop(0);
    }
  }

  @Test
  void aReceiverThatReadsProtobufKeepsGettingIt() throws Exception {
    assertThat(export(200, 200, PROTOBUF)).containsExactly(PROTOBUF, PROTOBUF);
    assertThat(export(200, 415, "text/plain")).containsExactly(PROTOBUF, JSON, PROTOBUF);
  }

  @Test
  void aReceiverThatMayReadOnlyJsonLosesNothing() throws Exception {
    assertThat(export(400, 200, JSON)).containsExactly(PROTOBUF, JSON, JSON);
    assertThat(export(200, 200, JSON)).containsExactly(PROTOBUF, JSON, JSON);
  }

  @Test
  void anOutageChoosesNoEncoding() throws Exception {
    assertThat(export(503, 503, JSON)).containsExactly(PROTOBUF, JSON, PROTOBUF, JSON);
  }
}
