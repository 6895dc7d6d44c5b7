package io.signalbox.knowledge.encoder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.agents.tool.egress.EgressSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Downloads from a stand-in for the Hugging Face Hub on loopback. It has one private model, names
 * the commit in each answer, and redirects the weights to a second server with their checksum.
 */
class ModelHubClientTest {
  private static final String COMMIT = "0123456789".repeat(4);
  private static final String TOKEN = "test-token";
  private final List<String> hubRequests = new CopyOnWriteArrayList<>();
  private final List<Boolean> storageSawToken = new CopyOnWriteArrayList<>();
  private volatile boolean corrupt;
  private HttpServer hub;
  private HttpServer storage;

  @TempDir Path cache;

  @BeforeEach
  void start() throws IOException {
    storage = serve(this::answerAsStorage);
    hub = serve(this::answerAsHub);
  }

  @AfterEach
  void stop() {
    hub.stop(0);
    storage.stop(0);
  }

  private static HttpServer serve(HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", handler);
    server.start();
    return server;
  }

  private static URI address(HttpServer server) {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void answerAsHub(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    hubRequests.add(path);
    String file = path.replaceFirst("^/acme/tiny/resolve/(main|" + COMMIT + ")/", "");
    if (!("Bearer " + TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      send(exchange, 401, new byte[0]);
    } else if (!ModelFolder.REQUIRED.contains(file)) {
      send(exchange, 404, new byte[0]);
    } else {
      byte[] content = EncoderLoaderTest.modelFile("bert", file);
      exchange.getResponseHeaders().set("X-Repo-Commit", COMMIT);
      if (file.equals(ModelFolder.WEIGHTS)) {
        exchange
            .getResponseHeaders()
            .set("X-Linked-Etag", "\"" + Hashing.sha256().hashBytes(content) + "\"");
        exchange.getResponseHeaders().set("Location", address(storage) + "/weights");
        send(exchange, 302, new byte[0]);
      } else {
        send(exchange, 200, content);
      }
    }
  }

  private void answerAsStorage(HttpExchange exchange) throws IOException {
    storageSawToken.add(exchange.getRequestHeaders().containsKey("Authorization"));
    send(
        exchange,
        200,
        EncoderLoaderTest.modelFile(corrupt ? "roberta" : "bert", ModelFolder.WEIGHTS));
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      if (body.length > 0) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Path fetch(String revision, String token, long maxBytes, boolean loopback)
      throws IOException {
    Duration timeout = Duration.ofSeconds(30);
    return ModelHubClient.fetch(
        new EncoderSettings.Hub(address(hub), token, cache, timeout, timeout, maxBytes),
        new EncoderSettings.OnHub("acme/tiny", revision),
        new EgressSettings(List.of("127.0.0.1"), List.of(), loopback, Set.of()));
  }

  private Path fetch() throws IOException {
    return fetch("main", TOKEN, 100_000, true);
  }

  @Test
  void aModelIsDownloadedOnceFromOneCommitAndOnlyTheHubSeesTheToken() throws IOException {
    Path folder = fetch();
    for (String file : ModelFolder.REQUIRED) {
      assertThat(folder.resolve(file)).hasBinaryContent(EncoderLoaderTest.modelFile("bert", file));
    }
    assertThat(hubRequests.stream().skip(1)).isNotEmpty().allMatch(it -> it.contains(COMMIT));
    assertThat(storageSawToken).containsExactly(false);
    hubRequests.clear();
    assertThat(fetch()).isEqualTo(folder);
    assertThat(hubRequests).isEmpty();
  }

  @Test
  void aCorruptDownloadLeavesNothingBehindAndCanBeRepeated() throws IOException {
    corrupt = true;
    assertThatThrownBy(this::fetch).hasMessageContaining("checksum");
    assertThat(cache.resolve("acme--tiny")).isEmptyDirectory();
    corrupt = false;
    assertThat(fetch().resolve(ModelFolder.WEIGHTS)).exists();
  }

  @Test
  void aRefusalNamesItsRemedy() {
    assertThatThrownBy(() -> fetch("main", "", 100_000, true)).hasMessageContaining("hub.token");
    assertThatThrownBy(() -> fetch("v9", TOKEN, 100_000, true)).hasMessageContaining("revision v9");
    assertThatThrownBy(() -> fetch("main", TOKEN, 5_000, true))
        .hasMessageContaining("hub.max-size");
  }

  @Test
  void aRedirectMustPassTheEgressRules() {
    assertThatThrownBy(() -> fetch("main", TOKEN, 100_000, false)).isInstanceOf(IOException.class);
    assertThat(hubRequests.getLast()).endsWith(ModelFolder.WEIGHTS);
    assertThat(storageSawToken).isEmpty();
  }
}
