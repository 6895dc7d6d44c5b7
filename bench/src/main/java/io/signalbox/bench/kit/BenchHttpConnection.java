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
public final class BenchHttpConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 120_000;

  private final Socket socket = new Socket();
  private final InputStream in;
  private final String host;
  private final String headers;

  /** A complete response. */
  public record Response(int status, String body) {}

  private BenchHttpConnection(URI server, String headers) throws IOException {
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), TIMEOUT_MILLIS);
    this.in = new BufferedInputStream(socket.getInputStream(), 16_384);
    this.host = server.getHost() + ":" + server.getPort();
    this.headers = headers;
  }

  /**
   * Connects to the server. {@code headers} are sent with every request, and each must end with CR
   * LF.
   */
  public static BenchHttpConnection open(URI server, String headers) throws IOException {
    return new BenchHttpConnection(server, headers);
  }

  /**
   * Sends a POST request.
   *
   * @param extraHeaders headers for this request only
   */
  public Response post(String path, String body, String type, String... extraHeaders)
      throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    StringBuilder headers = new StringBuilder();
    for (String header : extraHeaders) {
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
    Response response = post("/v1/workflows", yaml, "application/yaml");
    for (int i = 0; i < 10 && response.status() == 503; i++) {
      response = post("/v1/workflows", yaml, "application/yaml");
    }
    if (response.status() != 200 && response.status() != 201) {
      throw new IOException("The workflow was refused: " + response);
    }
  }

  public Response put(String path, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    return send(
        "PUT " + path,
        "Content-Type: application/json\r\nContent-Length: " + bytes.length + "\r\n",
        bytes);
  }

  public Response get(String path) throws IOException {
    return send("GET " + path, "", new byte[0]);
  }

  public Response delete(String path) throws IOException {
    return send("DELETE " + path, "", new byte[0]);
  }

  private Response send(String line, String extraHeaders, byte[] body) throws IOException {
    byte[] head =
        (line + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers + extraHeaders + "\r\n")
            .getBytes(StandardCharsets.ISO_8859_1);
    byte[] request = new byte[head.length + body.length];
    System.arraycopy(head, 0, request, 0, head.length);
    System.arraycopy(body, 0, request, head.length, body.length);
    socket.getOutputStream().write(request);
    return readResponse();
  }

  private Response readResponse() throws IOException {
    int status = Integer.parseInt(readLine().split(" ", 3)[1]);
    int length = 0;
    boolean chunked = false;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Integer.parseInt(header.substring(15).strip());
      } else if (lower.startsWith("transfer-encoding:") && lower.contains("chunked")) {
        chunked = true;
      }
    }
    return new Response(status, chunked ? readChunkedBody() : readText(length));
  }

  private String readChunkedBody() throws IOException {
    StringBuilder body = new StringBuilder();
    for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
      body.append(readText(size));
      readLine();
    }
    readLine();
    return body.toString();
  }

  private int readChunkSize() throws IOException {
    return Integer.parseInt(readLine().split(";", 2)[0].strip(), 16);
  }

  private String readText(int length) throws IOException {
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new IOException("The server closed the connection in the middle of a response.");
    }
    return new String(body, StandardCharsets.UTF_8);
  }

  private String readLine() throws IOException {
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
