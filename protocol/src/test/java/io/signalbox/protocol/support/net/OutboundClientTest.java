package io.signalbox.protocol.support.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboundClientTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
  private final String url = "http://127.0.0.1:" + server.getAddress().getPort();
  private final OutboundClient direct = new OutboundClient(TIMEOUT);

  OutboundClientTest() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/challenge")) {
              exchange.getResponseHeaders().set("Proxy-Authenticate", "Basic realm=a");
            }
            if (!path.equals("/drop")) {
              exchange.sendResponseHeaders(407, -1);
            }
          }
        });
    server.start();
  }

  @AfterEach
  void stop() {
    direct.close();
    server.stop(0);
  }

  private static int post(OutboundClient client, String url, Duration timeout) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.noBody());
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString(), timeout).statusCode();
  }

  @Test
  void aLostRequestOnAPooledConnectionWasSentAndARefusedConnectionWasNot() throws Exception {
    post(direct, url, TIMEOUT);
    assertThatThrownBy(() -> post(direct, url + "/drop", TIMEOUT))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(RequestNotSentException.class);
    server.stop(0);
    assertThatThrownBy(() -> post(direct, url, TIMEOUT))
        .isInstanceOf(RequestNotSentException.class)
        .hasMessageContaining("does not accept connections");
  }

  @Test
  void aTimeoutIsNotSentOnlyBeforeTheHandshakeEnds() throws Exception {
    try (var silent = new ServerSocket(0, 5, LOOPBACK)) {
      String address = "://127.0.0.1:" + silent.getLocalPort();
      assertThatThrownBy(() -> post(direct, "https" + address, Duration.ofMillis(300)))
          .isInstanceOf(RequestNotSentException.class);
      assertThatThrownBy(() -> post(direct, "http" + address, Duration.ofSeconds(2)))
          .isInstanceOf(HttpTimeoutException.class);
    }
  }

  @Test
  void aServerThatHangsUpInTheHandshakeGotNothing() throws Exception {
    try (var rude = new ServerSocket(0, 5, LOOPBACK);
        var http1 =
            new OutboundClient(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1));
        var thread = Executors.newVirtualThreadPerTaskExecutor()) {
      // The JDK reports this in several ways, depending on a race.
      for (int i = 0; i < 100; i++) {
        OutboundClient client = i % 2 == 0 ? direct : http1;
        var call =
            thread.submit(() -> post(client, "https://127.0.0.1:" + rude.getLocalPort(), TIMEOUT));
        try (var socket = rude.accept()) {
          var _ = socket.getInputStream().read(new byte[List.of(0, 1, 8_192).get(i % 3)]);
        }
        assertThatThrownBy(call::get).cause().isInstanceOf(RequestNotSentException.class);
      }
    }
  }

  @Test
  void aServerThatHangsUpInARenegotiationMayHaveGotTheRequest(@TempDir Path folder)
      throws Exception {
    SSLContext tls = selfSigned(folder.resolve("server.p12"));
    try (var listener = new ServerSocket(0, 5, LOOPBACK);
        var thread = Executors.newVirtualThreadPerTaskExecutor();
        var client = new OutboundClient(HttpClient.newBuilder(), tls)) {
      String address = "https://127.0.0.1:" + listener.getLocalPort();
      var call = thread.submit(() -> post(client, address, TIMEOUT));
      try (var plain = listener.accept()) {
        var socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, false);
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThat(socket.getInputStream().read()).isEqualTo('P');
        socket.startHandshake();
        // The client's next record begins the second handshake.
        assertThat(plain.getInputStream().read(new byte[16_384])).isPositive();
      }
      assertThatThrownBy(call::get)
          .hasStackTraceContaining("SSLHandshakeException")
          .cause()
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(RequestNotSentException.class);
    }
  }

  private static SSLContext selfSigned(Path file) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    List<String> command = new ArrayList<>(List.of(keytool, "-keystore", file.toString()));
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-storepass", "password"));
    command.addAll(List.of("-dname", "CN=server", "-ext", "san=ip:127.0.0.1"));
    assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
    KeyStore store = KeyStore.getInstance(file.toFile(), "password".toCharArray());
    var keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "password".toCharArray());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return tls;
  }

  @Test
  void aRequestWithoutATurnIsNotSentAndAFailedOneReturnsItsTurn() throws Exception {
    var permits = new Semaphore(0);
    var turn = Optional.of(new OutboundClient.Turn(permits, Duration.ofMillis(1)));
    var limits = new OutboundClient.Limits(TIMEOUT, turn, false);
    try (var closing = new ServerSocket(0, 5, LOOPBACK);
        var thread = Executors.newVirtualThreadPerTaskExecutor()) {
      var request =
          HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + closing.getLocalPort()))
              .POST(HttpRequest.BodyPublishers.noBody())
              .build();
      Callable<?> send = () -> direct.send(request, HttpResponse.BodyHandlers.discarding(), limits);
      assertThatThrownBy(send::call)
          .isInstanceOf(RequestNotSentException.class)
          .hasRootCauseMessage("no connection within PT0.001S");
      permits.release();
      var call = thread.submit(send);
      try (var _ = closing.accept()) {
        assertThat(permits.availablePermits()).isZero();
      }
      assertThatThrownBy(call::get).cause().isInstanceOf(RequestNotSentException.class);
      assertThat(permits.availablePermits()).isOne();
    }
  }

  @Test
  void aProxyThatHangsUpIsNamed() {
    var proxy = Optional.of(ProxyServer.parse("ada:hidden@proxy.test:1", "proxy"));
    assertThat(new NetworkFailure(new IOException("EOF"), proxy).toException(0))
        .hasMessageContaining("through the proxy proxy.test:1 failed (EOF)");
  }

  @Test
  void onlyAProxysOwnChallengeMeansNotSent() throws Exception {
    try (var proxied =
        new OutboundClient(HttpClient.newBuilder().proxy(ProxySelector.of(server.getAddress())))) {
      assertThatThrownBy(() -> post(proxied, url + "/challenge", TIMEOUT))
          .isInstanceOf(RequestNotSentException.class)
          .hasMessageContaining("Check the login");
      assertThat(post(proxied, url + "/relayed", TIMEOUT)).isEqualTo(407);
      assertThat(post(direct, url + "/challenge", TIMEOUT)).isEqualTo(407);
    }
  }

  @Test
  void aWrittenRequestIsNotSentOnlyIfItsOnlyConnectionRefusedTheCertificate() {
    assertThat(alert("unknown_ca", 1)).isInstanceOf(RequestNotSentException.class);
    assertThat(alert("unknown_ca", 2)).isNotInstanceOf(RequestNotSentException.class);
    assertThat(alert("handshake_failure", 1)).isNotInstanceOf(RequestNotSentException.class);
  }

  private static IOException alert(String name, int writes) {
    var alert = new SSLHandshakeException("Received fatal alert: " + name);
    return new NetworkFailure(alert, Optional.empty()).toException(writes);
  }

  @Test
  void aChildProcessGetsTheSameLogin() {
    ProxyServer proxy = ProxyServer.parse("http://a%40b:p%3A+%20%25@proxy.test:1", "proxy");
    assertThat(ProxyServer.parse(proxy.url(), "proxy")).isEqualTo(proxy);
  }
}
