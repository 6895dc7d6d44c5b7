package io.signalbox.agents.tool.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RpcRedirectsTest {
  @ParameterizedTest
  @CsvSource({
    "POST, 307, https://a.example/mcp/, https://a.example/mcp/",
    "POST, 308, https://a.example:443/v2, https://a.example:443/v2",
    "POST, 307, http://a.example/mcp/, https://a.example/mcp/",
    "GET, 301, https://a.example/v2, https://a.example/v2",
    "POST, 301, https://a.example/mcp/, ''",
    "POST, 303, https://a.example/mcp/, ''",
    "POST, 307, http://a.example/v2, ''",
    "POST, 307, https://a.example:8443/mcp/, ''",
    "GET, 302, https://b.example/mcp/, ''"
  })
  void aRequestNeverLeavesItsOrigin(String method, int status, String location, String target) {
    URI from = URI.create("https://a.example/mcp");

    assertThat(
            RpcRedirects.target(method, from, status, URI.create(location))
                .map(URI::toString)
                .orElse(""))
        .isEqualTo(target);
  }
}
