package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import io.signalbox.journey.RecordingService.Said;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * Tinyproxy with a login, and behind it the servers {@code *.corp.test} with certificates of a
 * private authority. Tinyproxy hands each tunnel to this class, so no name is ever looked up.
 */
final class CompanyNetwork implements AutoCloseable {
  /** What a client meets. If its request cannot arrive, its error must match the cause. */
  enum Situation {
    PRIVATE_AUTHORITY(""),
    MUTUAL_TLS(""),
    WRONG_LOGIN("the proxy \\S+ answered 40[17]. Check the login"),
    EXPIRED_LOGIN("the proxy \\S+ answered 407. Check the login"),
    REFUSED_TUNNEL("the proxy \\S+ answered 403. Check the proxy's rules"),
    UNTRUSTED_SERVER("its certificate is not trusted"),
    UNTRUSTED_CLIENT("requires a client certificate that it trusts|this connector's certificate"),
    DROPPED_HANDSHAKE("TLS failed"),
    SILENT_HANDSHAKE("did not open the connection in time"),
    SILENT_SERVER("");

    final String cause;

    Situation(String cause) {
      this.cause = cause;
    }
  }

  /** A request that a server has read. */
  record Arrival(String host, String head, String body) {}

  /** The only server that keeps its connections open. */
  static final String POOLED = "pooled.corp.test";

  /** A silent server hangs up after this time, for the clients that would wait for minutes. */
  private static final int SILENCE_MILLIS = 5_000;

  private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

  private final Path folder;
  private final int proxyPort = Ports.free();
  private final ServerSocket servers = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
  private final List<Arrival> arrivals = new CopyOnWriteArrayList<>();
  private Optional<Process> proxy = Optional.empty();
  private volatile Situation situation = Situation.PRIVATE_AUTHORITY;
  private volatile SSLContext tls = SSLContext.getDefault();

  CompanyNetwork(Path folder) throws Exception {
    this.folder = folder;
    String names = " -addext subjectAltName=DNS:*.corp.test";
    String signed = " -CA authority.pem -CAkey authority.key -addext basicConstraints=CA:false";
    issue("authority", "");
    issue("stranger", names);
    issue("server", names + signed);
    issue("client", signed);
    Files.writeString(
        file("hosts"), "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName());
    Thread.startVirtualThread(this::accept);
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  /** Returns the variables that the manual tells a user to set. */
  Map<String, String> environment() {
    String address = "http://ada:open-sesame@127.0.0.1:" + proxyPort;
    return Map.of(
        "HTTPS_PROXY",
        address,
        "HTTP_PROXY",
        address,
        "NO_PROXY",
        "direct.corp.test",
        "SIGNALBOX_OUTBOUND_CA_FILE",
        file("authority.pem").toString(),
        "JAVA_TOOL_OPTIONS",
        "-Djdk.net.hosts.file=" + file("hosts"));
  }

  /** Returns the requests for a host since the situation began, without MCP's housekeeping. */
  List<Arrival> arrivals(String host) {
    return arrivals.stream()
        .filter(it -> it.host().equals(host))
        .filter(it -> !it.head().contains(" /mcp ") || it.body().contains("tools/call"))
        .toList();
  }

  /** Restarts the proxy, which also ends all connections. */
  void enter(Situation next) throws Exception {
    stopProxy();
    situation = next;
    String own = next == Situation.UNTRUSTED_SERVER ? "stranger" : "server";
    Path trusted = file(next == Situation.UNTRUSTED_CLIENT ? "stranger.pem" : "authority.pem");
    var files = new TlsFiles(file(own + ".pem"), file(own + ".key"), trusted, Optional.empty());
    tls = ReloadingTlsContext.of(files, (_, _, _) -> {}).context();
    arrivals.clear();
    String password = next == Situation.WRONG_LOGIN ? "changed" : "open-sesame";
    int allowedPort = next == Situation.REFUSED_TUNNEL ? 563 : 443;
    String settings =
        """
        Listen 127.0.0.1
        Port %d
        Timeout 60
        BasicAuth ada %s
        ConnectPort %d
        Upstream http 127.0.0.1:%d
        """
            .formatted(proxyPort, password, allowedPort, servers.getLocalPort());
    Files.writeString(file("proxy.conf"), settings);
    proxy = Optional.of(start("tinyproxy -d -c proxy.conf"));
    Eventually.get(
        "the proxy listens",
        () -> Files.readString(file("output")),
        it -> it.contains("Accepting connections"));
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = servers.accept();
        Thread.startVirtualThread(() -> serveTunnel(socket));
      }
    } catch (IOException _) {
      // The test has ended.
    }
  }

  private void serveTunnel(Socket socket) {
    try (socket) {
      String host = readHead(socket.getInputStream()).split("[ :]", 3)[1];
      if (situation == Situation.EXPIRED_LOGIN) {
        write(socket, "HTTP/1.1 407 Expired\r\nContent-Length: 0\r\n\r\n");
        return;
      }
      write(socket, "HTTP/1.1 200 Connected\r\n\r\n");
      if (situation == Situation.DROPPED_HANDSHAKE) {
        socket.shutdownOutput();
      } else if (situation != Situation.SILENT_HANDSHAKE) {
        serveRequest(socket, host);
      }
      // Closing with unread bytes would reset the connection, and could lose a TLS alert.
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException _) {
      // The client has left, or the silence is over.
    }
  }

  private void serveRequest(Socket tunnel, String host) throws IOException {
    var socket = (SSLSocket) tls.getSocketFactory().createSocket(tunnel, null, false);
    socket.setNeedClientAuth(
        situation == Situation.MUTUAL_TLS || situation == Situation.UNTRUSTED_CLIENT);
    try {
      socket.startHandshake();
    } catch (IOException _) {
      return;
    }
    do {
      exchange(tunnel, socket, host);
    } while (host.equals(POOLED));
  }

  private void exchange(Socket tunnel, SSLSocket socket, String host) throws IOException {
    String head = readHead(socket.getInputStream());
    var length = LENGTH.matcher(head);
    int size = length.find() ? Integer.parseInt(length.group(1)) : 0;
    String body = new String(socket.getInputStream().readNBytes(size), ISO_8859_1);
    arrivals.add(new Arrival(host, head, body));
    if (situation == Situation.SILENT_SERVER
        && !body.matches(".*\"(initialize|notifications/\\w+|tools/list)\".*")) {
      tunnel.setSoTimeout(SILENCE_MILLIS);
      return;
    }
    Said said = answer(head.split(" ", 3)[1], body);
    write(
        socket,
        "HTTP/1.1 %d X\r\nContent-Type: application/json\r\nLocation: https://impostor.test/\r\nConnection: %s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(
                said.status(),
                host.equals(POOLED) ? "keep-alive" : "close",
                said.body().length(),
                said.body()));
  }

  private static Said answer(String path, String body) throws IOException {
    String message =
        "{jsonrpc: '2.0', result: {kind: message, role: agent, messageId: m, parts: []}}";
    return switch (path) {
      case "/mcp" -> McpClient.answerAsServer(body, "{type: object}");
      case "/v1/chat/completions" -> StubOpenAiModel.says("Hello");
      case "/a2a" -> Said.json(200, Client.yaml(message).toString());
      case "/302" -> Said.json(302, "{}");
      case "/407" -> Said.json(407, "{\"from\": \"the origin\"}");
      default ->
          Said.json(
              200,
              Client.yaml("{ok: true, items: [], access_token: token-1, token_type: Bearer}")
                  .toString());
    };
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private void issue(String name, String options) throws Exception {
    String command =
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%1$s -keyout %1$s.key -out %1$s.pem"
            .formatted(name);
    assertThat(start(command + options).waitFor()).as(Files.readString(file("output"))).isZero();
  }

  private Process start(String command) throws IOException {
    var builder = new ProcessBuilder(command.split(" ", -1)).directory(folder.toFile());
    builder.environment().clear();
    return builder.redirectErrorStream(true).redirectOutput(file("output").toFile()).start();
  }

  private void stopProxy() {
    proxy.ifPresent(it -> it.destroyForcibly().onExit().join());
  }

  @Override
  public void close() throws IOException {
    stopProxy();
    servers.close();
  }
}
