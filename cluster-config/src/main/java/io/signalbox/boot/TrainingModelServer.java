package io.signalbox.boot;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Answers the chat completions of {@link StartupCacheTraining} on a loopback port, so that the
 * training covers the gateway's provider client without a real provider.
 */
final class TrainingModelServer implements AutoCloseable {
  private static final String LENGTH_HEADER = "content-length:";
  private static final int TOKENS = 40;
  private static final String USAGE =
      "\"usage\":{\"prompt_tokens\":300,\"completion_tokens\":40,\"total_tokens\":340}";
  private static final String MESSAGE = "{\"role\":\"assistant\",\"content\":\"word \"}";

  private final ServerSocket listener;

  /** Starts the server. Fails if the port is taken. */
  TrainingModelServer(int port) throws IOException {
    listener = new ServerSocket(port, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        Thread.startVirtualThread(() -> serve(socket));
      }
    } catch (IOException _) {
      // The server was closed.
    }
  }

  private static void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
      while (in.readLine() != null) {
        respond(socket.getOutputStream(), readBody(in).contains("\"stream\":true"));
      }
    } catch (IOException _) {
      // The gateway closed the connection.
    }
  }

  private static String readBody(BufferedReader in) throws IOException {
    int length = 0;
    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
      if (line.toLowerCase(Locale.ROOT).startsWith(LENGTH_HEADER)) {
        length = Integer.parseInt(line.substring(LENGTH_HEADER.length()).strip());
      }
    }
    StringBuilder body = new StringBuilder();
    for (int next; body.length() < length && (next = in.read()) >= 0; ) {
      body.append((char) next);
    }
    return body.toString();
  }

  private static void respond(OutputStream out, boolean stream) throws IOException {
    String type = stream ? "text/event-stream" : "application/json";
    write(
        out, "HTTP/1.1 200 OK\r\nContent-Type: " + type + "\r\nTransfer-Encoding: chunked\r\n\r\n");
    if (stream) {
      for (int i = 0; i < TOKENS; i++) {
        writeEvent(out, choice("delta", MESSAGE, "null"));
      }
      writeEvent(out, choice("delta", "{}", "\"stop\""));
      writeEvent(out, "\"choices\":[]," + USAGE);
      writeChunk(out, "data: [DONE]\n\n");
    } else {
      writeChunk(
          out, body("chat.completion", choice("message", MESSAGE, "\"stop\"") + "," + USAGE));
    }
    writeChunk(out, "");
  }

  private static String choice(String field, String message, String finish) {
    return "\"choices\":[{\"index\":0,\"%s\":%s,\"finish_reason\":%s}]"
        .formatted(field, message, finish);
  }

  private static String body(String type, String fields) {
    return "{\"id\":\"c\",\"created\":1,\"model\":\"m\",\"object\":\""
        + type
        + "\","
        + fields
        + "}";
  }

  private static void writeEvent(OutputStream out, String fields) throws IOException {
    writeChunk(out, "data: " + body("chat.completion.chunk", fields) + "\n\n");
  }

  private static void writeChunk(OutputStream out, String text) throws IOException {
    write(out, Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
