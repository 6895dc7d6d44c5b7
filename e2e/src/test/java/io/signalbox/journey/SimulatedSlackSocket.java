package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A stand-in for Slack's Socket Mode on loopback
 * (https://docs.slack.dev/apis/events-api/using-socket-mode). It needs the app-level token in a
 * POST's header, and accepts each address once.
 */
final class SimulatedSlackSocket implements AutoCloseable {
  static final String TOKEN = "xapp-1-for-tests";

  private final ServerSocket server;
  private final RecordingService api;
  private final Set<String> tickets = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Link> links = new LinkedBlockingQueue<>();

  SimulatedSlackSocket() {
    try {
      server = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
      api = RecordingService.open().on("/api/apps.connections.open", this::open);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::accept);
  }

  RecordingService api() {
    return api;
  }

  RecordingService.Said open(RecordingService.Received request) {
    if (!request.method().equals("POST")
        || !request.header("Authorization").equals(Optional.of("Bearer " + TOKEN))) {
      return RecordingService.Said.json(200, "{\"ok\": false, \"error\": \"invalid_auth\"}");
    }
    String path = "/link/?ticket=" + UUID.randomUUID();
    tickets.add(path);
    return RecordingService.Said.json(
        200,
        "{\"ok\": true, \"url\": \"ws://127.0.0.1:%d%s\"}".formatted(server.getLocalPort(), path));
  }

  /** Waits for the next connection. */
  Link nextLink() throws InterruptedException {
    return Optional.ofNullable(links.poll(TestTime.scale(60), TimeUnit.SECONDS)).orElseThrow();
  }

  private void accept() {
    try {
      while (!server.isClosed()) {
        Link link = new Link(server.accept());
        Thread.startVirtualThread(link::serve);
      }
    } catch (IOException _) {
      // The stand-in was closed.
    }
  }

  /** One WebSocket connection (RFC 6455), for messages below 64 KiB. */
  final class Link {
    private final Socket socket;
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private volatile boolean answersPings = true;

    private Link(Socket socket) {
      this.socket = socket;
    }

    /** Sends an envelope, and returns its ID. */
    String send(String type, JsonNode payload) throws IOException {
      String id = UUID.randomUUID().toString();
      write(
          1,
          Json.object()
              .put("type", type)
              .put("envelope_id", id)
              .set("payload", payload)
              .toString());
      return id;
    }

    void deliver(String type, JsonNode payload) throws Exception {
      String id = send(type, payload);
      Eventually.get("the envelope is acknowledged", this::acknowledged, it -> it.contains(id));
    }

    List<String> acknowledged() {
      return acknowledged;
    }

    void announceRefresh() throws IOException {
      write(1, "{\"type\": \"disconnect\", \"reason\": \"refresh_requested\"}");
    }

    void stopAnsweringPings() {
      answersPings = false;
    }

    void drop() throws IOException {
      socket.close();
    }

    private synchronized void write(int opcode, String text) throws IOException {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeByte(0x80 | opcode);
      out.writeByte(Math.min(bytes.length, 126));
      if (bytes.length >= 126) {
        out.writeShort(bytes.length);
      }
      out.write(bytes);
    }

    private void serve() {
      try (socket) {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (!upgrade(in)) {
          return;
        }
        write(1, "{\"type\": \"hello\", \"num_connections\": 1}");
        links.add(this);
        while (!socket.isClosed()) {
          int opcode = in.readUnsignedByte() & 0x0f;
          int length = in.readUnsignedByte() & 0x7f;
          byte[] bytes = new byte[length == 126 ? in.readUnsignedShort() : length];
          byte[] mask = in.readNBytes(4);
          for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (in.readByte() ^ mask[i % 4]);
          }
          if (opcode == 1) {
            acknowledged.add(Json.MAPPER.readTree(bytes).path("envelope_id").asText());
          } else if (opcode == 9 && answersPings) {
            write(10, "");
          }
        }
      } catch (IOException | NoSuchAlgorithmException _) {
        // The connection has ended.
      }
    }

    private boolean upgrade(DataInputStream in) throws IOException, NoSuchAlgorithmException {
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        head.append((char) in.readUnsignedByte());
      }
      if (!tickets.remove(head.toString().split(" ", 3)[1])) {
        return false;
      }
      String key =
          head.toString()
              .lines()
              .filter(it -> it.toLowerCase(Locale.ROOT).startsWith("sec-websocket-key:"))
              .findFirst()
              .orElseThrow()
              .split(":", 2)[1]
              .strip();
      byte[] digest =
          MessageDigest.getInstance("SHA-1")
              .digest(
                  (key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")
                      .getBytes(StandardCharsets.US_ASCII));
      String response =
          "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
              + Base64.getEncoder().encodeToString(digest)
              + "\r\n\r\n";
      socket.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    api.close();
  }
}
