package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.TestHttpServer.Told;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StartingTest {
  @Test
  void onlyHealthRespondsDuringStartupAndShutdown() {
    CompletableFuture<HttpDependencies> dependencies = new CompletableFuture<>();
    HttpModule.Listening there =
        HttpModule.start(
                TestHttpServer.KIT.system(),
                TestHttpServer.SETTINGS,
                () -> "",
                () ->
                    List.of(
                        new HealthCheck("database", dependencies.isDone(), "cannot be reached")),
                dependencies)
            .toCompletableFuture()
            .join();
    URI base = URI.create("http://127.0.0.1:" + there.port());
    assertThat(get(base, "/health/live").status()).isEqualTo(200);
    Told ready = get(base, "/health/ready");
    assertThat(ready.status()).isEqualTo(503);
    assertThat(ready.body().path("status").asText()).isEqualTo("down");
    assertThat(ready.body().at("/checks/0/detail").asText()).isEqualTo("cannot be reached");
    assertThat(get(base, "/health/started").status()).isEqualTo(503);
    Told runs = get(base, "/v1/runs");
    assertThat(runs.status()).isEqualTo(503);
    assertThat(runs.header("Retry-After")).isNotEmpty();
    assertThat(runs.header("Content-Type")).contains("problem+json");

    dependencies.complete(TestHttpServer.dependencies());
    assertThat(get(base, "/health/ready").status()).isEqualTo(200);
    assertThat(get(base, "/health/started").status()).isEqualTo(200);
    assertThat(get(base, "/v1/runs").status()).isEqualTo(200);

    there.module().stopServing();
    assertThat(get(base, "/health/ready").status()).isEqualTo(503);
    assertThat(get(base, "/health/live").status()).isEqualTo(200);
    assertThat(get(base, "/v1/runs").header("Retry-After")).isNotEmpty();
  }

  private static Told get(URI base, String path) {
    return TestHttpServer.send(
        HttpRequest.newBuilder(base.resolve(path)).header("Authorization", "Bearer admin-key"));
  }
}
