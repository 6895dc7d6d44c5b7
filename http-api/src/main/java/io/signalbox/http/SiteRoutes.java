package io.signalbox.http;

import static com.google.common.base.Preconditions.checkState;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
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
  static final String METRICS = "/metrics";

  private static final ContentType PROMETHEUS =
      ContentTypes.create(MediaTypes.text("plain"), HttpCharsets.UTF_8);
  private static final RawHeader CONTENT_SECURITY_POLICY =
      RawHeader.create("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
  private static final byte[] OPEN_API_DOCUMENT = openApiDocument();

  private final Supplier<String> prometheus;
  private final boolean openMetrics;
  private final String frontPage;
  private final ConsoleRoute console;

  SiteRoutes(Supplier<String> prometheus, boolean openMetrics, ConsoleRoute console) {
    this.prometheus = prometheus;
    this.openMetrics = openMetrics;
    this.frontPage = frontPage(console.isAvailable());
    this.console = console;
  }

  List<HttpEndpoint> endpoints() {
    var metrics = HttpEndpoint.get(METRICS, this::metrics);
    return List.of(
        openMetrics ? metrics.unauthenticated() : metrics.requires("metric:read", OwnerRule.NONE),
        HttpEndpoint.getAsync("/openapi.json", this::openApi).unauthenticated(),
        HttpEndpoint.getAsync("/", this::frontPage).unauthenticated());
  }

  /** Adds {@code servers} under a path prefix. The document is too large to parse per request. */
  private CompletionStage<ApiResponse> openApi(ApiCall call) {
    String prefix = PathPrefix.of(call.request());
    if (prefix.isEmpty()) {
      return completedStage(bytes(ContentTypes.APPLICATION_JSON, OPEN_API_DOCUMENT));
    }
    String members = new String(OPEN_API_DOCUMENT, StandardCharsets.UTF_8).substring(1);
    String document = "{\"servers\":[{\"url\":\"" + prefix + "\"}]," + members;
    return completedStage(text(ContentTypes.APPLICATION_JSON, document));
  }

  private CompletionStage<ApiResponse> frontPage(ApiCall call) {
    Optional<HttpResponse> index = console.indexForBrowser(call.request());
    if (index.isPresent()) {
      return completedStage(new ApiResponse.RawResponse(index.get()));
    }
    String page = PathPrefix.prefixLinks(frontPage, PathPrefix.of(call.request()));
    return completedStage(text(ContentTypes.TEXT_HTML_UTF8, page));
  }

  /**
   * Builds the front page. Programs always receive it, and browsers receive it if the console is
   * not bundled.
   */
  private static String frontPage(boolean hasConsole) {
    String consoleNote =
        hasConsole
            ? "Open this address in a browser for its console."
            : "It was built without its console, which needs Node.js 26 or newer; everything can be"
                + " done through its HTTP API.";
    return new String(resource("/io/signalbox/http/front.html"), StandardCharsets.UTF_8)
        .replace("{{console}}", consoleNote);
  }

  /**
   * Serves the metrics. They aggregate all tenants, so an authenticated caller must be an operator.
   */
  private ApiResponse metrics(ApiCall call) {
    if (call.principal().filter(it -> !it.operator()).isPresent()) {
      throw ProblemException.notOperator();
    }
    return text(PROMETHEUS, prometheus.get());
  }

  /** Returns the OpenAPI document, which is written in YAML and served as JSON. */
  static byte[] openApiDocument() {
    try {
      JsonNode document = new YAMLMapper().readTree(resource("/io/signalbox/http/openapi.yaml"));
      adaptToGenerators(document, document);
      return ResponseRenderer.toJsonBytes(document);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Makes the clients of openapi-generator leave optional fields unset. They would send every
   * default and an empty value for every list and map, which can be invalid or mean something else:
   * a key with empty scopes may do nothing.
   */
  private static void adaptToGenerators(JsonNode node, JsonNode document) {
    node.forEach(child -> adaptToGenerators(child, document));
    List<String> required = node.path("required").valueStream().map(JsonNode::asText).toList();
    for (var property : node.path("properties").properties()) {
      String ref = property.getValue().path("$ref").asText();
      JsonNode target = ref.isEmpty() ? property.getValue() : document.at(ref.substring(1));
      if (target.path("type").asText().equals("integer")
          && property.getKey().matches("(?i).*(micros|tokens)")) {
        ((ObjectNode) target).put("format", "int64"); // Totals outgrow the default of 32 bits.
      }
      if (target instanceof ObjectNode schema && !required.contains(property.getKey())) {
        boolean isMap = schema.has("additionalProperties") && !schema.has("properties");
        if (schema.has("items") || isMap) {
          schema.put("x-nullable", true);
        }
        if (schema.size() == (schema.has("description") ? 1 : 0)) {
          // This also allows any value, but is not sent as an explicit null.
          schema.putArray("allOf").addObject();
        }
        if (schema.has("default")) {
          String note = " The default is " + schema.remove("default") + ".";
          schema.put("description", (schema.path("description").asText() + note).strip());
        }
      }
    }
  }

  private static byte[] resource(String name) {
    try (InputStream in = SiteRoutes.class.getResourceAsStream(name)) {
      checkState(in != null, "The resource %s is missing from the build.", name);
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ApiResponse text(ContentType type, String text) {
    return bytes(type, text.getBytes(StandardCharsets.UTF_8));
  }

  private static ApiResponse bytes(ContentType type, byte[] bytes) {
    HttpResponse response =
        HttpResponse.create().withEntity(type, bytes).addHeader(CONTENT_SECURITY_POLICY);
    return new ApiResponse.RawResponse(response);
  }
}
