package io.signalbox.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends requests to a node whose slow journal lets it start one request a second. */
@Timeout(60)
class QueuedRequestsTest {
  private static final String RUN =
      "{\"workflow\":{\"namespace\":\"acme\",\"name\":\"hello\"},\"id\":\"queued-%s\",\"input\":{}}";

  @Test
  void aRequestIsDroppedIfItsCallerLeavesOrLosesAccessWhileItWaits() throws Exception {
    URI base = startBusyNode(100);
    for (int i = 0; i < 8; i++) {
      try (Socket socket = new Socket(base.getHost(), base.getPort())) {
        String body = RUN.formatted(i);
        String head =
            "POST /v1/runs HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer admin-key\r\n"
                + "Content-Type: application/json\r\nContent-Length: ";
        socket.getOutputStream().write((head + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
      }
    }
    // Reads overtake those requests, and give them the time to reach the queue.
    for (int i = 0; i < 2; i++) {
      assertThat(TestHttpServer.send(request(base, "/v1/runs")).status()).isEqualTo(200);
    }
    assertThat(start(base, "expired", FakeAccess.EXPIRING_KEY)).isEqualTo(401);
    assertThat(start(base, "patient", "admin-key")).isEqualTo(201);
    assertThat(IntStream.range(0, 8).map(QueuedRequestsTest::find)).contains(404);
    assertThat(find("expired")).isEqualTo(404);
    assertThat(find("patient")).isEqualTo(200);
  }

  @Test
  void anonymousCallersAreRefusedWhenTheirQueueIsFullAndTakeNoTenantsSlot() throws Exception {
    URI base = startBusyNode(1);
    while (strangers(base).noneMatch(it -> it == 503)) {
      // The callers must arrive within the same second.
    }
    assertThat(TestHttpServer.send(request(base, "/health/live")).status()).isEqualTo(200);
    assertThat(TestHttpServer.send(request(base, "/v1/runs")).status()).isEqualTo(200);
  }

  private static int start(URI base, String id, String key) {
    return TestHttpServer.send(
            HttpRequest.newBuilder(base.resolve("/v1/runs"))
                .header("Authorization", "Bearer " + key)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(RUN.formatted(id))))
        .status();
  }

  private static int find(Object id) {
    return TestHttpServer.get("/v1/runs/queued-" + id).status();
  }

  private static URI startBusyNode(int maxQueued) throws InterruptedException {
    String admission = "min-rate = 1, burst = 1, queue-timeout = 40s, max-queued = " + maxQueued;
    HttpSettings settings =
        HttpSettings.from(
            ConfigFactory.parseString("signalbox.http.admission { " + admission + " }")
                .withFallback(TestHttpServer.KIT.system().settings().config()));
    CountDownLatch measured = new CountDownLatch(1);
    HttpDependencies dependencies = TestHttpServer.dependencies();
    HttpDependencies slow =
        new HttpDependencies(
            dependencies.catalog(),
            dependencies.events(),
            dependencies.views(),
            dependencies.access(),
            dependencies.mcp(),
            dependencies.links(),
            dependencies.slack(),
            dependencies.audit(),
            dependencies.blobs(),
            dependencies.sharedServices(),
            dependencies.signOn(),
            dependencies.missingCredentials(),
            dependencies.resourceKinds(),
            dependencies.connections(),
            dependencies.extensions(),
            dependencies.models(),
            dependencies.directCalls(),
            dependencies.upgrade(),
            dependencies.retention(),
            dependencies.externalResources(),
            () -> {
              measured.countDown();
              return Duration.ofSeconds(10);
            },
            () -> false,
            List::of);
    int port = TestHttpServer.listen(settings, slow).port();
    measured.await();
    return URI.create("http://127.0.0.1:" + port);
  }

  /** Several that come at once. */
  private static Stream<Integer> strangers(URI base) {
    HttpRequest hook =
        HttpRequest.newBuilder(base.resolve("/v1/hooks/unknown"))
            .POST(BodyPublishers.ofString("{}"))
            .build();
    List<CompletableFuture<HttpResponse<String>>> sent =
        Stream.generate(() -> TestHttpServer.CLIENT.sendAsync(hook, BodyHandlers.ofString()))
            .limit(5)
            .toList();
    return sent.stream().map(it -> it.join().statusCode());
  }

  private static HttpRequest.Builder request(URI base, String path) {
    return HttpRequest.newBuilder(base.resolve(path)).header("Authorization", "Bearer admin-key");
  }
}
