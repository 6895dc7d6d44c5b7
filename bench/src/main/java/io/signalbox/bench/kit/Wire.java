package io.signalbox.bench.kit;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A single keep-alive HTTP/1.1 connection that sends one request at a time. It is much cheaper than
 * a full client, so on a small machine the benchmark measures the server.
 */
public final class Wire implements AutoCloseable {
  private static final int PATIENCE_MILLIS = 120_000;

  private final Socket socket = new Socket();
  private final InputStream in;
  private final String host;
  private final String headers;

  /** A complete response. */
  public record Answer(int status, String body) {}

  private Wire(URI server, String headers) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), PATIENCE_MILLIS);
    this.in = new BufferedInputStream(socket.getInputStream(), 16_384);
    this.host = server.getHost() + ":" + server.getPort();
    this.headers = headers;
  }

  /**
   * Connects to the server. {@code headers} are sent with every request, and each must end with CR
   * LF.
   */
  public static Wire open(URI server, String headers) throws IOException {
    return new Wire(server, headers);
  }

  /**
   * Sends a POST request.
   *
   * @param more headers for this request only
   */
  public Answer post(String path, String body, String type, String... more) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    StringBuilder headers = new StringBuilder();
    for (String header : more) {
      headers.append(header).append("\r\n");
    }
    return send(
        "POST " + path,
        headers + "Content-Type: " + type + "\r\nContent-Length: " + bytes.length + "\r\n",
        bytes);
  }

  /**
   * Deploys a workflow. It retries, because a server that has just started may still be loading its
   * validator.
   */
  public void deploy(String yaml) throws IOException {
    Answer answer = post("/v1/workflows", yaml, "application/yaml");
    for (int i = 0; i < 10 && answer.status() == 503; i++) {
      answer = post("/v1/workflows", yaml, "application/yaml");
    }
    if (answer.status() != 200 && answer.status() != 201) {
      throw new IOException("The workflow was refused: " + answer);
    }
  }

  public Answer put(String path, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    return send(
        "PUT " + path,
        "Content-Type: application/json\r\nContent-Length: " + bytes.length + "\r\n",
        bytes);
  }

  public Answer get(String path) throws IOException {
    return send("GET " + path, "", new byte[0]);
  }

  private Answer send(String line, String more, byte[] body) throws IOException {
    byte[] head =
        (line + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers + more + "\r\n")
            .getBytes(StandardCharsets.ISO_8859_1);
    byte[] whole = new byte[head.length + body.length];
    System.arraycopy(head, 0, whole, 0, head.length);
    System.arraycopy(body, 0, whole, head.length, body.length);
    socket.getOutputStream().write(whole);
    return answer();
  }

  private Answer answer() throws IOException {
    int status = Integer.parseInt(line().split(" ", 3)[1]);
    int length = 0;
    boolean chunked = false;
    for (String header = line(); !header.isEmpty(); header = line()) {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(15).strip());
      } else if (lower.startsWith("transfer-encoding:") && lower.contains("chunked")) {
        chunked = true;
      }
    }
    return new Answer(status, chunked ? chunks() : text(length));
  }

  private String chunks() throws IOException {
    StringBuilder body = new StringBuilder();
    for (int size = size(); size > 0; size = size()) {
      body.append(text(size));
      line();
    }
    line();
    return body.toString();
  }

  private int size() throws IOException {
    return Integer.parseInt(line().split(";", 2)[0].strip(), 16);
  }

  private String text(int length) throws IOException {
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new IOException("The server closed the connection in the middle of a response.");
    }
    return new String(body, StandardCharsets.UTF_8);
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new IOException("The server closed the connection.");
      }
      if (b != '\r') {
        line.append((char) b);
      }
    }
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
