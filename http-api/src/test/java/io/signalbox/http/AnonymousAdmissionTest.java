package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that a busy node admits requests without credentials through a separate, bounded queue.
 */
class AnonymousAdmissionTest {
  private static final HttpSettings BUSY =
      HttpSettings.from(
          ConfigFactory.parseString(
                  "signalbox.http.admission { min-rate = 1, burst = 1, max-queued = 1, queue-timeout = 20s }")
              .withFallback(TestHttpServer.KIT.system().settings().config()));

  @Test
  @Timeout(60)
  void anonymousCallersAreRefusedWhenTheirQueueIsFullAndTakeNoTenantsSlot() {
    URI base = URI.create("http://127.0.0.1:" + busy().localAddress().getPort());
    while (strangers(base).noneMatch(it -> it == 503)) {
      // until the node has noticed that its journal is slow
    }
    assertThat(TestHttpServer.send(request(base, "/health/live")).status()).isEqualTo(200);
    assertThat(TestHttpServer.send(request(base, "/v1/runs")).status()).isEqualTo(200);
  }

  private static org.apache.pekko.http.javadsl.ServerBinding busy() {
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
            dependencies.externalResources(),
            () -> Duration.ofSeconds(10),
            List.of());
    return TestHttpServer.listen(BUSY, slow).binding();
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
