package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.signalbox.boot.TestDatabase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A gateway in a network where only a proxy knows the names, and a private CA signs the servers.
 */
@Tag("long")
class OutboundProxyJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private final List<String> received = new CopyOnWriteArrayList<>();

  @Test
  void modelsAndHttpCallsUseTheProxyAndTrustThePrivateAuthority(@TempDir Path data)
      throws Exception {
    PemCertificateAuthority authority = new PemCertificateAuthority(data.resolve("ca"));
    HttpsServer service = serve(authority);
    int port = service.getAddress().getPort();
    Path hosts =
        Files.writeString(
            data.resolve("hosts"),
            "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
    Path config =
        Files.writeString(
            data.resolve("gateway.conf"),
            "signalbox.agents.models { openai.base-url = \"https://service.test/v1\", providers.barred.base-url = \"https://unknown.test/v1\" }");
    try (var proxy =
            new StubForwardProxy(
                "ada:secret", Map.of("service.test:443", port, "impostor.test:443", port));
        var gateway =
            ServerProcess.start(
                data,
                Map.of(
                    "HTTPS_PROXY",
                    proxy.url(),
                    "NO_PROXY",
                    "direct.test",
                    "SIGNALBOX_OUTBOUND_CA_FILE",
                    data.resolve("ca/authority.pem").toString(),
                    "JAVA_TOOL_OPTIONS",
                    "-Djdk.net.hosts.file=" + hosts),
                "--port",
                "0",
                "--config",
                config.toString(),
                "--db-url",
                LiveGateway.address(DATABASE))) {
      Client client = gateway.ready();

      client
          .post("/v1/chat/completions", "{model: openai/m, messages: [{role: user, content: hi}]}")
          .expect(200);
      client.completed(post(client, "service.test"));
      assertThat(received)
          .containsExactly("/v1/chat/completions without a login", "/pay without a login");

      for (String host : List.of("unknown.test", "impostor.test", "direct.test", "app.localhost")) {
        String run = post(client, host);
        assertThat(client.ended(run).path("status").asText()).as(host).isEqualTo("faulted");
        assertThat(client.types(run)).as(host).noneMatch(type -> type.contains("unknown"));
      }
      assertThat(
              client
                  .post(
                      "/v1/chat/completions",
                      "{model: barred/m, messages: [{role: user, content: hi}]}")
                  .response()
                  .body())
          .contains("the proxy", "answered 403");
      assertThat(received).hasSize(2);
      assertThat(proxy.tunnels())
          .containsOnly("service.test:443", "unknown.test:443", "impostor.test:443");
    } finally {
      service.stop(0);
    }
  }

  private static String post(Client client, String host) throws Exception {
    String name = host.replace('.', '-');
    client.deploy(
        name,
        "do: [{a: {call: http, with: {method: post, endpoint: 'https://"
            + host
            + "/pay', body: {sum: 1}}}}]");
    return client.start(name, "");
  }

  private HttpsServer serve(PemCertificateAuthority authority) throws Exception {
    byte[] body = StubOpenAiModel.says("Hello").body().getBytes(UTF_8);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(authority.serverContext("service.test")));
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            boolean leaked = exchange.getRequestHeaders().containsKey("Proxy-Authorization");
            received.add(
                exchange.getRequestURI() + (leaked ? " with a login" : " without a login"));
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }
}
