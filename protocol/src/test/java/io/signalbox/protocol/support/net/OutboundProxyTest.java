package io.signalbox.protocol.support.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutboundProxyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      ''                    | https://api.example       | HTTP
      ''                    | http://api.example        | DIRECT
      ''                    | socket://db.example:5432  | DIRECT
      ''                    | https://localhost:8       | DIRECT
      ''                    | https://127.0.0.2         | DIRECT
      ''                    | https://[::1]             | DIRECT
      *                     | https://api.example       | DIRECT
      corp.example          | https://a.b.CORP.example. | DIRECT
      corp.example          | https://notcorp.example   | HTTP
      'x, .corp.example'    | https://corp.example      | DIRECT
      *.corp.example        | https://a.corp.example    | DIRECT
      corp.example:8443     | https://corp.example:8443 | DIRECT
      corp.example:8443     | https://corp.example      | HTTP
      corp.example:443      | https://corp.example      | DIRECT
      192.0.2.0/24          | https://192.0.2.9         | DIRECT
      192.0.2.0/24          | https://198.51.100.9      | HTTP
      2001:db8::1           | https://[2001:db8:0::1]   | DIRECT
      """)
  void noProxyDecidesWhichHostsAreReachedDirectly(String noProxy, URI target, Proxy.Type expected) {
    var selector =
        new OutboundProxy(
            Optional.of(ProxyServer.parse("proxy.example:3128", "s")),
            Optional.empty(),
            ProxyBypassList.parse(noProxy, "s"),
            ProxySelector.of(null));
    assertThat(selector.select(target)).extracting(Proxy::type).containsExactly(expected);
  }

  @Test
  void aLoginIsDecodedAndNeverPrinted() {
    ProxyServer proxy = ProxyServer.parse("http://ada:p%40ss@proxy.example/", "s");
    assertThat(proxy.authorization()).contains("Basic YWRhOnBAc3M=");
    assertThat(proxy).hasToString("proxy.example:80");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "socks5://ada:hidden@p:1",
        "http://ada:hidden word@p:1",
        "http://ada:hidden@p:99999"
      })
  void anUnsupportedProxyIsRefusedWithoutShowingItsPassword(String text) {
    assertThatThrownBy(() -> ProxyServer.parse(text, "the.setting"))
        .hasMessageStartingWith("the.setting")
        .hasMessageNotContaining("hidden")
        .hasNoCause();
  }
}
