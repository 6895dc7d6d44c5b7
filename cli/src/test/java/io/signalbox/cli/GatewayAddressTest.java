package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.support.net.ProxyServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GatewayAddressTest {
  private static String resolve(String base) {
    try (GatewayClient client = new GatewayClient(URI.create(base), Optional.empty())) {
      return client.resolve("/v1/runs/a%2Fb?limit=1").toString();
    }
  }

  private static Optional<String> proxy(String gateway, String noProxy) {
    return ConnectionOptions.network(
            URI.create(gateway),
            Map.of("https_proxy", "http://proxy.test:3128", "NO_PROXY", noProxy),
            _ -> {})
        .httpsProxy()
        .map(ProxyServer::toString);
  }

  @Test
  void anUnusableProxyIsReportedOnlyIfItAppliesAndNeverFailsACommand() {
    var unusable =
        Map.of("HTTP_PROXY", "socks5://a:hidden@p:1", "SIGNALBOX_OUTBOUND_CA_FILE", "/missing");
    List<String> warnings = new ArrayList<>();
    for (String url : List.of("http://127.0.0.1:7420", "http://a.test")) {
      assertThat(ConnectionOptions.network(URI.create(url), unusable, warnings::add).httpProxy())
          .isEmpty();
    }
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("HTTP_PROXY")
        .doesNotContain("hidden");
    assertThatThrownBy(
            () -> ConnectionOptions.network(URI.create("https://a.test"), unusable, _ -> {}))
        .hasMessageStartingWith("SIGNALBOX_OUTBOUND_CA_FILE");
  }

  @Test
  void aProxysRefusalIsNotBlamedOnTheServer() throws Exception {
    ProxySelector original = ProxySelector.getDefault();
    try (CliHarness proxy = new CliHarness()) {
      proxy.at("/", 403, "<html>Denied</html>");
      proxy.at("/v1/approvals", 403, "{\"title\": \"Forbidden\"}");
      assertThat(proxy.run("runs").err()).contains("The server returned HTTP 403");

      int port = URI.create(proxy.url()).getPort();
      ProxySelector.setDefault(
          ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
      assertThat(proxy.run("runs").err())
          .contains("The proxy", "answered HTTP 403", "add 127.0.0.1 to NO_PROXY")
          .doesNotContain("API key");
      assertThat(proxy.run("status").err()).contains("NO_PROXY").doesNotContain("server start");
      assertThat(proxy.run("approvals").err()).contains("Forbidden").doesNotContain("proxy");
    } finally {
      ProxySelector.setDefault(original);
    }
  }

  @Test
  void requestsKeepThePathOfTheBaseUrl() {
    assertThat(resolve("http://a.test")).isEqualTo("http://a.test/v1/runs/a%2Fb?limit=1");
    assertThat(resolve("http://a.test/gw")).isEqualTo("http://a.test/gw/v1/runs/a%2Fb?limit=1");
    assertThat(resolve("http://a.test/gw/")).isEqualTo("http://a.test/gw/v1/runs/a%2Fb?limit=1");
  }

  @Test
  void onlyARemoteHttpsGatewayThatIsNotExemptUsesTheProxy() {
    assertThat(proxy("https://gw.example.test", "ample.test")).contains("proxy.test:3128");
    for (String noProxy : List.of("*", "other, .example.test", "GW.example.test:443")) {
      assertThat(proxy("https://gw.example.test", noProxy)).as(noProxy).isEmpty();
    }
    for (String gateway : List.of("https://127.0.0.1:1", "https://localhost", "http://a.test")) {
      assertThat(proxy(gateway, "")).as(gateway).isEmpty();
    }
  }
}
