package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starts the whole gateway from its command line, waits until it is ready and stops it. */
@Tag("slow")
class BootTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private Path data = Path.of("unset");

  @BeforeEach
  void folder() throws Exception {
    data =
        Files.createTempDirectory(
            "signalbox-boot",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
  }

  @AfterEach
  void clean() throws Exception {
    TestDatabase.delete(data);
  }

  @Test
  void bootsOnAFolderOfItsOwnAndIsReady() throws Exception {
    try (GatewayNode gateway = start(List.of("--data", data.toString()))) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      assertThat(get(gateway, "/health/live")).isEqualTo(200);
      assertThat(get(gateway, "/health/ready")).isEqualTo(200);
      assertThat(get(gateway, "/metrics")).isEqualTo(200);
      assertThat(get(gateway, "/v1/runs")).isEqualTo(401);
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(data.resolve("admin.key"))))
          .isEqualTo("rw-------");
      assertThat(Files.readString(data.resolve("admin.key"))).startsWith("sbk_");
    }
    assertThat(EmbeddedPostgres.find(data)).isEmpty();
  }

  @Test
  void theAdminKeyAuthenticates() throws Exception {
    try (GatewayNode gateway = start(List.of("--data", data.toString()))) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      String key = Files.readString(data.resolve("admin.key")).strip();
      HttpResponse<String> answer =
          http.send(
              HttpRequest.newBuilder(gateway.address().resolve("/v1/runs"))
                  .header("Authorization", "Bearer " + key)
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(answer.statusCode()).isEqualTo(200);
      assertThat(answer.body()).contains("\"items\"");
    }
  }

  @Test
  @Tag("long")
  void startupWaitsForAnUnavailableDatabase() throws Exception {
    RunningPostgres away = EmbeddedPostgres.start(data);
    away.close();
    String url = away.url() + "?user=" + away.user() + "&password=" + away.password();
    try (GatewayNode gateway = start(List.of("--data", data.toString(), "--db-url", url))) {
      assertThat(get(gateway, "/health/live")).isEqualTo(200);
      assertThat(get(gateway, "/health/ready")).isEqualTo(503);
      try (RunningPostgres _ = EmbeddedPostgres.start(data)) {
        gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
        assertThat(get(gateway, "/health/ready")).isEqualTo(200);
      }
      until(gateway, 503);
      try (RunningPostgres _ = EmbeddedPostgres.start(data)) {
        until(gateway, 200);
      }
    }
  }

  @Test
  void aCommandStartsTheDatabaseOnlyIfNoGatewayUsesTheFolder() throws Exception {
    try (DataFolderLock _ = DataFolderLock.acquire(data, 1)) {
      assertThatThrownBy(() -> BorrowedDatabase.open(data).close())
          .hasMessageContaining("in the gateway's own container");
    }
    try (BorrowedDatabase first = BorrowedDatabase.open(data)) {
      assertThat(DataFolderLock.tryAcquire(data, 1)).as("a gateway's lock").isEmpty();
      BorrowedDatabase.open(data).close();
      assertThat(EmbeddedPostgres.find(data).orElseThrow().url()).isEqualTo(first.address().url());
    }
    DataFolderLock.acquire(data, 1).close();
    assertThat(EmbeddedPostgres.find(data)).isEmpty();
  }

  @Test
  void aSecondGatewayOnTheSameFolderIsRefusedAndHarmsNothing() throws Exception {
    try (GatewayNode gateway = start(List.of("--data", data.toString()))) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      assertThatThrownBy(() -> start(List.of("--data", data.toString())).close())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("Another gateway runs on the data folder");
      assertThat(get(gateway, "/health/ready")).isEqualTo(200);
    }
  }

  @Test
  void listeningBeyondLoopbackRequiresAnAdminKey() {
    assertThatThrownBy(() -> start(List.of("--data", data.toString(), "--host", "0.0.0.0")).close())
        .isInstanceOf(InvalidConfigurationException.class)
        .hasMessageContaining("credentials");
  }

  @Test
  void aReplacedKeyNeverBecomesValidAgain() throws Exception {
    String old = AdminKey.loadOrCreate(Optional.empty(), data).text();
    AdminKey.loadOrCreate(Optional.of(old), data);
    assertThat(AdminKey.loadOrCreate(Optional.empty(), data).text()).isEqualTo(old);
    AdminKey.loadOrCreate(Optional.of("sbk_another"), data);
    assertThat(AdminKey.loadOrCreate(Optional.empty(), data).text()).isNotEqualTo(old);
  }

  private GatewayNode start(List<String> words) throws Exception {
    ServerArguments arguments =
        ServerArguments.parse(Stream.concat(words.stream(), Stream.of("--port", "0")).toList());
    return GatewayNode.start(ConfigLoader.load(arguments, Map.of()), arguments);
  }

  private void until(GatewayNode gateway, int status) throws Exception {
    for (int i = 0; i < 300 && get(gateway, "/health/ready") != status; i++) {
      RetryPause.of(Duration.ofMillis(100));
    }
    assertThat(get(gateway, "/health/ready")).isEqualTo(status);
  }

  private int get(GatewayNode gateway, String path) throws Exception {
    URI uri = gateway.address().resolve(path);
    return http.send(
            HttpRequest.newBuilder(uri).timeout(TestTime.scale(Duration.ofSeconds(10))).build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}
