package io.signalbox.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Calls the tool and the route through a gateway that finds the extension on its class path. */
class GreetingExtensionJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String ROUTE = "/v1/greetings/Ada";
  private static final String TOOL = "/v1/tools/greeting.compose/call";
  private static final String ARGUMENTS = "{'arguments': {'name': 'Ada'}}";

  @Test
  void theToolAndTheRouteWorkUnderTheGatewaysControls(@TempDir Path data) throws Exception {
    try (GatewayNode gateway = start(data);
        HttpClient http = HttpClient.newHttpClient()) {
      gateway.ready().toCompletableFuture().get(TestTime.scale(2), TimeUnit.MINUTES);
      var admin =
          new Caller(http, gateway.address(), Files.readString(data.resolve("admin.key")).strip());
      assertThat(admin.expect(200, "GET", ROUTE, "")).contains("Welcome, Ada!");
      assertThat(admin.expect(200, "POST", TOOL, ARGUMENTS)).contains("Welcome, Ada!");
      admin.expect(422, "POST", TOOL, "{'arguments': {}}");

      new Caller(http, gateway.address(), "wrong").expect(401, "GET", ROUTE, "");
      admin.withOnly("run:read").expect(403, "GET", ROUTE, "");
      Caller reader = admin.withOnly("greeting:read");
      reader.expect(200, "GET", ROUTE, "");
      reader.expect(403, "POST", TOOL, ARGUMENTS);

      admin.expect(
          201,
          "PUT",
          "/v1/policies/quiet",
          "{'rules': [{'effect': 'deny', 'tools': ['greeting.*']}]}");
      assertThat(admin.expect(403, "POST", TOOL, ARGUMENTS)).contains("quiet");
    }
  }

  private static GatewayNode start(Path data) throws Exception {
    String url = DATABASE.url() + "?user=" + DATABASE.user() + "&password=" + DATABASE.password();
    // The first request loads many classes, which takes seconds on a busy machine.
    Path settings =
        Files.writeString(
            data.resolve("settings.conf"),
            """
            signalbox.greetings.salutation = Welcome
            signalbox.http.ask-timeout = 20s
            pekko.io.tcp.register-timeout = 20s
            """);
    var arguments =
        ServerArguments.parse(
            List.of(
                "--data",
                data.toString(),
                "--db-url",
                url,
                "--port",
                "0",
                "--config",
                settings.toString()));
    return GatewayNode.start(ConfigLoader.load(arguments, Map.of()), arguments);
  }

  private record Caller(HttpClient http, URI gateway, String key) {
    Caller withOnly(String scope) throws Exception {
      String created =
          expect(201, "POST", "/v1/keys", "{'principal': 'user:ada', 'scopes': ['" + scope + "']}");
      return new Caller(http, gateway, Json.MAPPER.readTree(created).path("secret").asText());
    }

    String expect(int status, String method, String path, String json) throws Exception {
      var request =
          HttpRequest.newBuilder(gateway.resolve(path))
              .header("Authorization", "Bearer " + key)
              .header("Content-Type", "application/json")
              .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
      return response.body();
    }
  }
}
