package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A stand-in for a company's proxy. It opens tunnels as RFC 9110, section 9.3.6 describes, requires
 * a Basic login, and knows only the given names, which all lead to loopback ports.
 */
final class StubForwardProxy implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<String> tunnels = new CopyOnWriteArrayList<>();
  private final String login;
  private final Map<String, Integer> ports;

  StubForwardProxy(String login, Map<String, Integer> ports) throws IOException {
    this.login = login;
    this.ports = ports;
    Thread.ofVirtual().start(this::accept);
  }

  String url() {
    return "http://" + login + "@127.0.0.1:" + server.getLocalPort();
  }

  /** Returns the target of each request that had the right login. */
  List<String> tunnels() {
    return tunnels;
  }

  private void accept() {
    try {
      while (!server.isClosed()) {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException _) {
      // The proxy was closed.
    }
  }

  private void serve(Socket client) {
    try (client) {
      String head = readHead(client.getInputStream());
      String target = head.split(" ", 3)[1];
      if (!head.contains(
          "Basic " + Base64.getEncoder().encodeToString(login.getBytes(ISO_8859_1)))) {
        respond(
            client,
            "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"test\"\r\nContent-Length: 0");
        return;
      }
      tunnels.add(target);
      if (!head.startsWith("CONNECT ") || !ports.containsKey(target)) {
        respond(client, "403 Forbidden\r\nContent-Length: 0");
        return;
      }
      try (Socket origin = new Socket(InetAddress.getLoopbackAddress(), ports.get(target))) {
        respond(client, "200 Connection established");
        Thread.ofVirtual().start(() -> copy(client, origin));
        copy(origin, client);
      }
    } catch (IOException _) {
      // The client has left.
    }
  }

  private static String readHead(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("The request ended early.");
      }
      head.append((char) next);
    }
    return head.toString();
  }

  private static void respond(Socket client, String head) throws IOException {
    client.getOutputStream().write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(ISO_8859_1));
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed the tunnel.
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
