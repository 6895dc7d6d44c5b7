package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Responses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The routes that describe the gateway itself: the OpenAPI document, the metrics and the front
 * page.
 */
final class SiteRoutes {
  private static final ContentType PROMETHEUS =
      ContentTypes.create(MediaTypes.text("plain"), HttpCharsets.UTF_8);
  private static final RawHeader STRICT =
      RawHeader.create("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");

  private final Supplier<String> prometheus;
  private final boolean openMetrics;
  private final byte[] document;
  private final byte[] front;
  private final ConsoleRoute console;

  SiteRoutes(Supplier<String> prometheus, boolean openMetrics, ConsoleRoute console) {
    this.prometheus = prometheus;
    this.openMetrics = openMetrics;
    this.document = document();
    this.front = front(console.isThere());
    this.console = console;
  }

  List<Endpoint> endpoints() {
    Endpoint metrics = Endpoint.get("/metrics", this::metrics);
    return List.of(
        openMetrics ? metrics.open() : metrics,
        Endpoint.get("/openapi.json", _ -> bytes(ContentTypes.APPLICATION_JSON, document)).open(),
        Endpoint.get("/", this::front).open());
  }

  private CompletionStage<Answer> front(Call call) {
    return console
        .front(call.request())
        .<CompletionStage<Answer>>map(page -> completedStage(new Answer.Other(page)))
        .orElseGet(() -> bytes(ContentTypes.TEXT_HTML_UTF8, front));
  }

  /**
   * Builds the front page. Programs always receive it, and browsers receive it if the console is
   * not bundled.
   */
  private static byte[] front(boolean hasConsole) {
    String word =
        hasConsole
            ? "Open this address in a browser for its console."
            : "It was built without its console, which needs Node.js 20 or newer; everything can be"
                + " done through its HTTP API.";
    return new String(resource("/io/signalbox/http/front.html"), StandardCharsets.UTF_8)
        .replace("{{console}}", word)
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Serves the metrics. They aggregate all tenants, so an authenticated caller must be an operator.
   */
  private CompletionStage<Answer> metrics(Call call) {
    if (call.principal().filter(it -> !it.operator()).isPresent()) {
      throw Problem.notOperator();
    }
    return text(PROMETHEUS, prometheus.get());
  }

  /** Returns the OpenAPI document, which is written in YAML and served as JSON. */
  static byte[] document() {
    try {
      return Responses.bytes(
          new YAMLMapper().readTree(resource("/io/signalbox/http/openapi.yaml")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] resource(String name) {
    try (InputStream in = SiteRoutes.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("The resource " + name + " is missing from the build.");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompletionStage<Answer> text(ContentType type, String text) {
    return bytes(type, text.getBytes(StandardCharsets.UTF_8));
  }

  private static CompletionStage<Answer> bytes(ContentType type, byte[] bytes) {
    HttpResponse response = HttpResponse.create().withEntity(type, bytes).addHeader(STRICT);
    return completedStage(new Answer.Other(response));
  }
}
