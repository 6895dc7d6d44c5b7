package io.signalbox.bench.traffic;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Requests chat completions from the stand-in model, directly or through a gateway. A call counts
 * as answered only if all of its text arrived. The client never retries, and it opens another
 * connection whenever none is idle, so it never delays a call.
 */
public final class ChatTrafficClient implements AutoCloseable {
  /** This exceeds the time for which a call waits for the database. */
  private static final int TIMEOUT_MILLIS = 90_000;

  private static final int MAX_REASON_LENGTH = 200;

  /** Servers close idle connections, and a call must not fail because of that. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(2);

  /** After its first token, a stream is read only this often, which saves most wake-ups. */
  private static final Duration READ_INTERVAL = Duration.ofMillis(100);

  private static final byte[] BODY_START =
      "{\"model\":\"gpt-4o\",\"max_tokens\":1000,\"messages\":["
          .getBytes(StandardCharsets.US_ASCII);

  private final Target target;
  private final CallTally tally;
  private final Deque<IdleConnection> idle = new ConcurrentLinkedDeque<>();

  /**
   * Where calls are sent.
   *
   * @param address the server, with the path that precedes {@code /v1}, if any
   * @param headers further headers, each of which ends with CR LF
   */
  public record Target(URI address, String headers) {}

  private record OpenSocket(Socket socket, OutputStream out, HttpMessageReader reader) {}

  private record IdleConnection(OpenSocket connection, long since) {}

  public ChatTrafficClient(Target target, CallTally tally) {
    this.target = target;
    this.tally = tally;
  }

  /** Makes a plain call, records its latency since it was due, and returns whether it succeeded. */
  public boolean call(ChatHistory history, long due) {
    return record(history, 0, due);
  }

  /** Like {@link #call}, but for a stream. The latency is that of the first token. */
  public boolean stream(ChatHistory history, TokenPace pace, long due) {
    return record(history, pace.tokens(), due);
  }

  private boolean record(ChatHistory history, int tokens, long due) {
    Optional<String> failure;
    try {
      failure = exchange(history, tokens, due);
    } catch (IOException e) {
      failure = Optional.of("no complete answer: " + e.getMessage());
    }
    failure.ifPresent(tally::addFailure);
    return failure.isEmpty();
  }

  private Optional<String> exchange(ChatHistory history, int tokens, long due) throws IOException {
    OpenSocket connection = acquire();
    ResponseBody body = new ResponseBody(connection.reader(), tokens > 0);
    boolean reusable = false;
    try {
      send(connection.out(), history, tokens > 0);
      HttpMessageReader.Head head = connection.reader().readHead();
      connection.reader().readBody(head, body);
      long received = body.streaming ? body.firstToken : System.nanoTime();
      reusable = !head.closes();
      String text = body.bytes.toString(StandardCharsets.ISO_8859_1).strip();
      if (head.line().startsWith("HTTP/1.1 200") && isComplete(text, tokens)) {
        tally.addAnswer(received - due);
        return Optional.empty();
      }
      if (head.hasRetryAfter()) {
        tally.addRefusal();
      }
      String reason = head.line() + ": " + text.substring(text.lastIndexOf('\n') + 1);
      return Optional.of(reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)));
    } finally {
      if (body.streaming) {
        tally.addOpenStreams(-1);
      }
      if (reusable) {
        idle.addFirst(new IdleConnection(connection, System.nanoTime()));
      } else {
        connection.socket().close();
      }
    }
  }

  /** Whether a body has the whole answer, or exactly the tokens of a stream and its last event. */
  static boolean isComplete(String body, int tokens) {
    if (tokens == 0) {
      return body.contains('"' + StandInModelServer.ANSWER + '"');
    }
    int found = 0;
    for (int at = body.indexOf(StandInModelServer.TOKEN);
        at >= 0;
        at = body.indexOf(StandInModelServer.TOKEN, at + 1)) {
      found++;
    }
    return found == tokens && body.endsWith(StandInModelServer.END_OF_STREAM);
  }

  /** Collects a body and notes when the first token of a stream arrives. */
  private final class ResponseBody implements HttpMessageReader.BodySink {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    private final HttpMessageReader reader;
    private final boolean expectsTokens;
    private boolean streaming;
    private long firstToken;

    ResponseBody(HttpMessageReader reader, boolean expectsTokens) {
      this.reader = reader;
      this.expectsTokens = expectsTokens;
    }

    @Override
    public void accept(byte[] piece, int offset, int length) {
      bytes.write(piece, offset, length);
      if (expectsTokens
          && !streaming
          && bytes.toString(StandardCharsets.ISO_8859_1).contains(StandInModelServer.TOKEN)) {
        firstToken = System.nanoTime();
        streaming = true;
        tally.addOpenStreams(1);
        reader.pauseBetweenReads(READ_INTERVAL);
      }
    }
  }

  private void send(OutputStream out, ChatHistory history, boolean stream) throws IOException {
    String end = "],\"stream\":" + stream + "}";
    String head =
        "POST "
            + target.address().getPath()
            + "/v1/chat/completions HTTP/1.1\r\nHost: "
            + target.address().getAuthority()
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + (BODY_START.length + history.bytes() + end.length())
            + "\r\n"
            + target.headers()
            + "\r\n";
    out.write(head.getBytes(StandardCharsets.US_ASCII));
    out.write(BODY_START);
    history.writeTo(out);
    out.write(end.getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  private OpenSocket acquire() throws IOException {
    for (IdleConnection it = idle.pollFirst(); it != null; it = idle.pollFirst()) {
      if (System.nanoTime() - it.since() < MAX_IDLE.toNanos()) {
        return it.connection();
      }
      it.connection().socket().close();
    }
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(
          new InetSocketAddress(target.address().getHost(), target.address().getPort()),
          TIMEOUT_MILLIS);
      return new OpenSocket(
          socket,
          new BufferedOutputStream(socket.getOutputStream(), 16_384),
          new HttpMessageReader(socket.getInputStream()));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    for (IdleConnection it = idle.pollFirst(); it != null; it = idle.pollFirst()) {
      it.connection().socket().close();
    }
  }
}
