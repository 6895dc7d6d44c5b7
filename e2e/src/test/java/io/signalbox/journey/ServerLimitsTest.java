package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.http.OutboundHttpSettings;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.boot.OptionalPrograms;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.net.Certificates;
import io.signalbox.protocol.support.tls.TlsIdentity;
import io.signalbox.testing.TestTime;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends writes with the transport of HTTP tools to servers that are at their limits. */
class ServerLimitsTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration TIMEOUT = Duration.ofSeconds(TestTime.scale(120));
  private static final int WRITES = 256;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer service = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 1024);
  private final List<String> arrived = new CopyOnWriteArrayList<>();
  private final CyclicBarrier allInFlight = new CyclicBarrier(WRITES);
  private final Path folder;

  ServerLimitsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @BeforeEach
  void start() {
    service.setExecutor(threads);
    service.createContext("/", this::serve);
    service.start();
  }

  @AfterEach
  void stop() {
    service.stop(0);
    threads.shutdownNow();
  }

  private void serve(HttpExchange exchange) {
    try (exchange) {
      arrived.add(exchange.getRequestURI().getPath());
      if (!exchange.getRequestURI().getPath().equals("/drop")) {
        allInFlight.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        exchange.sendResponseHeaders(204, -1);
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** The second round finds open connections, and the second setting ends each of them. */
  @ParameterizedTest
  @ValueSource(strings = {"", "keepalive_requests 2;"})
  void parallelWritesThroughNginxEachArriveOnce(String setting) throws Exception {
    OptionalPrograms.require("nginx");
    SSLContext tls = newCertificate();
    int port;
    try (var free = new ServerSocket(0, 1, LOOPBACK)) {
      port = free.getLocalPort();
    }
    // Debian's configuration has 768 connections for each worker.
    Files.writeString(
        folder.resolve("nginx.conf"),
        """
        daemon off; master_process off; pid nginx.pid;
        events { worker_connections 768; }
        http {
          access_log off; client_body_temp_path .; proxy_temp_path .;
          fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
          server {
            listen 127.0.0.1:%d ssl http2; %s
            ssl_certificate tls.pem; ssl_certificate_key key.pem;
            location / { proxy_pass http://127.0.0.1:%d; }
          }
        }
        """
            .formatted(port, setting, service.getAddress().getPort()));
    Process nginx = launch("nginx -e stderr -p ./ -c nginx.conf");
    try (var transport = newTransport(tls, List.of())) {
      Eventually.get("nginx", () -> Files.exists(folder.resolve("nginx.pid")), it -> it);
      for (int round = 0; round < 2; round++) {
        arrived.clear();
        List<String> paths = IntStream.range(0, WRITES).mapToObj(it -> "/" + it).toList();
        List<Callable<Integer>> writes = new ArrayList<>();
        for (String path : paths) {
          writes.add(() -> send(transport, "POST", "https://127.0.0.1:" + port + path, true));
        }
        for (var status : threads.invokeAll(writes)) {
          assertThat(status.get()).isEqualTo(204);
        }
        assertThat(arrived).containsExactlyInAnyOrderElementsOf(paths);
      }
    } finally {
      nginx.destroyForcibly().waitFor();
    }
  }

  @Test
  void aLostGetIsSentAgainOnlyIfItReads() throws Exception {
    String url = "http://127.0.0.1:" + service.getAddress().getPort() + "/drop";
    try (var transport = newTransport(SSLContext.getDefault(), List.of())) {
      assertThat(outcome(() -> send(transport, "GET", url, true)))
          .isInstanceOf(Outcome.Unknown.class);
      assertThat(arrived).hasSize(1);
      assertThat(outcome(() -> send(transport, "GET", url, false)))
          .isInstanceOf(Outcome.Failed.class);
      assertThat(arrived).hasSize(3);
    }
  }

  /** Frame 3 is RST_STREAM and 7 is GOAWAY. Code 7 is REFUSED_STREAM and 2 an internal error. */
  @ParameterizedTest
  @CsvSource({"3, 7, false", "7, 0, false", "3, 2, true"})
  void aWriteThatAnHttp2ServerDeclaresUnprocessedWasNotSent(byte frame, int code, boolean isUnknown)
      throws Exception {
    SSLContext tls = newCertificate();
    try (var server = tls.getServerSocketFactory().createServerSocket(0, 5, LOOPBACK);
        var transport = newTransport(tls, List.of("127.0.0.1"))) {
      var _ =
          threads.submit(
              () -> {
                while (true) {
                  var socket = (SSLSocket) server.accept();
                  var _ = threads.submit(() -> refuseStreams(socket, frame, code));
                }
              });
      String url = "https://127.0.0.1:" + server.getLocalPort();
      Outcome outcome = outcome(() -> send(transport, "POST", url, true));
      assertThat(outcome).isInstanceOf(isUnknown ? Outcome.Unknown.class : Outcome.Failed.class);
      assertThat(outcome.toString().contains("refused to process")).isNotEqualTo(isUnknown);
    }
  }

  @Test
  void aServerThatAcceptsOnlyHttp2NeedsNoSetting() throws Exception {
    OptionalPrograms.require("node");
    SSLContext tls = newCertificate();
    Files.writeString(
        folder.resolve("server.cjs"),
        """
        const fs = require('node:fs')
        const pair = { key: fs.readFileSync('key.pem'), cert: fs.readFileSync('tls.pem') }
        let count = 0
        const server = require('node:http2').createSecureServer(pair, (_, response) => response.writeHead(200 + ++count).end())
        server.listen(0, '127.0.0.1', () => console.log(server.address().port))
        """);
    Process node = launch("node server.cjs");
    try (var transport = newTransport(tls, List.of())) {
      Path output = folder.resolve("output.log");
      String port =
          Eventually.get("a port", () -> Files.readString(output), it -> it.endsWith("\n"));
      String url = "https://127.0.0.1:" + port.strip();
      assertThat(send(transport, "POST", url, true)).isEqualTo(201);
      assertThat(send(transport, "POST", url, true)).isEqualTo(202);
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static Void refuseStreams(SSLSocket socket, byte frame, int code) throws IOException {
    try (socket) {
      socket.setHandshakeApplicationProtocolSelector((_, _) -> "h2");
      var input = new DataInputStream(socket.getInputStream());
      input.skipNBytes(24);
      socket.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      while (true) {
        int lengthAndType = input.readInt();
        input.skipNBytes(1);
        int stream = input.readInt();
        input.skipNBytes(lengthAndType >>> 8);
        if ((lengthAndType & 0xff) == 1) {
          int length = frame == 3 ? 4 : 8;
          var answer = ByteBuffer.allocate(9 + length).putInt((length << 8) | frame);
          answer.putInt(5, frame == 3 ? stream : 0).putInt(5 + length, code);
          socket.getOutputStream().write(answer.array());
        }
      }
    }
  }

  private static Outcome outcome(Callable<Integer> request) {
    return catchThrowableOfType(CallException.class, request::call).outcome();
  }

  private static int send(
      OutboundHttpTransport transport, String method, String url, boolean writes)
      throws CallException {
    var request = new OutboundRequest(method, URI.create(url), Map.of(), Optional.empty(), writes);
    return transport.scope(TIMEOUT).send(request).status();
  }

  /** A transport takes the process's trust when it is created. */
  private static OutboundHttpTransport newTransport(SSLContext tls, List<String> http2Hosts)
      throws Exception {
    SSLContext before = SSLContext.getDefault();
    SSLContext.setDefault(tls);
    try {
      return new OutboundHttpTransport(
          new OutboundHttpSettings(TIMEOUT, TIMEOUT, 1024, 0, http2Hosts),
          new EgressSettings(List.of("127.0.0.1"), List.of(), true, Set.of()),
          InstantSource.system());
    } finally {
      SSLContext.setDefault(before);
    }
  }

  /** Returns a context that presents and trusts a new certificate. */
  private SSLContext newCertificate() throws Exception {
    OptionalPrograms.require("openssl");
    Process openssl =
        launch(
            "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out tls.pem -subj /CN=test"
                + " -addext subjectAltName=IP:127.0.0.1");
    assertThat(openssl.waitFor()).isZero();
    var chain = Certificates.read(folder.resolve("tls.pem"));
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(Certificates.toStore(chain));
    return TlsIdentity.of(chain, Files.readString(folder.resolve("key.pem")))
        .newContext(trust.getTrustManagers());
  }

  private Process launch(String command) throws IOException {
    return new ProcessBuilder(command.split(" "))
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("output.log").toFile())
        .start();
  }
}
