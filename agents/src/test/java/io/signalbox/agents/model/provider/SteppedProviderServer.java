package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A provider on loopback whose every byte the test writes, so that it controls the timing. */
final class SteppedProviderServer implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 20_000;

  private final ServerSocket listener;
  private final List<Socket> connections = new ArrayList<>();

  SteppedProviderServer() {
    try {
      listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
      listener.setSoTimeout(TIMEOUT_MILLIS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String address() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  /** Waits for a new connection and reads its request. */
  SteppedProviderServer accept() throws IOException {
    connections.add(listener.accept());
    connections.getLast().setSoTimeout(TIMEOUT_MILLIS);
    connections.getLast().setTcpNoDelay(true);
    return readRequest();
  }

  /** Reads the next request on the latest connection. */
  SteppedProviderServer readRequest() throws IOException {
    InputStream in = connections.getLast().getInputStream();
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      assertThat(next).as("the next byte of a request").isNotNegative();
      head.append((char) next);
    }
    Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
    in.skipNBytes(length.find() ? Long.parseLong(length.group(1)) : 0);
    return this;
  }

  SteppedProviderServer beginStream() throws IOException {
    return write(
        bytes("HTTP/1.1 200 OK\r\nx-request-id: req-1\r\nTransfer-Encoding: chunked\r\n\r\n"));
  }

  SteppedProviderServer send(String text) throws IOException {
    return send(bytes(text));
  }

  SteppedProviderServer send(byte[] chunk) throws IOException {
    return write(
        Bytes.concat(bytes(Integer.toHexString(chunk.length) + "\r\n"), chunk, bytes("\r\n")));
  }

  void endStream() throws IOException {
    write(bytes("0\r\n\r\n"));
  }

  void hangUp() throws IOException {
    connections.getLast().close();
  }

  /** Waits until the gateway closes the latest connection. */
  boolean isClosedByGateway() throws IOException {
    try {
      return connections.getLast().getInputStream().read() < 0;
    } catch (SocketException _) {
      return true;
    }
  }

  private SteppedProviderServer write(byte[] bytes) throws IOException {
    connections.getLast().getOutputStream().write(bytes);
    return this;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket it : connections) {
      it.close();
    }
  }
}
