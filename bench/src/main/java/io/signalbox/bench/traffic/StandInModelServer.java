package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * A model on loopback. It gives an {@link ExternalAgentSession} its next reply at once, also in the
 * Messages API. It answers any other chat completion at once, or streams it at the pace that was
 * last set. It also serves the {@link SupportAgent}'s tools at {@code /tools/NAME}.
 */
public final class StandInModelServer implements AutoCloseable {
  /** The text of every token of a stream. */
  static final String TOKEN = "tok ";

  /** The text of every answer that is not streamed. */
  static final String ANSWER = "done";

  static final String END_OF_STREAM = "data: [DONE]";

  static final String MESSAGES_MODEL = "claude-sonnet-4-5";

  /** In a transcript, this precedes the id of its conversation, which ends with a full stop. */
  static final String TICKET = "My ticket is ";

  private static final String TOOL_REQUEST = "POST /tools/";

  /** Tokens after the first are sent on a grid, so that many streams share one wake-up. */
  private static final long TICK_NANOS = 2_000_000;

  private static final String ENVELOPE =
      "{\"id\":\"c\",\"created\":1,\"model\":\"gpt-4o\",\"object\":";
  private static final String CHOICE =
      "{\"index\":0,\"message\":{\"role\":\"assistant\",\"content\":\""
          + ANSWER
          + "\"},\"finish_reason\":\"stop\"}";
  private static final byte[] STREAM_HEAD =
      bytes(
          "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n");
  private static final byte[] NOT_FOUND =
      bytes("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n");
  private static final byte[] TOKEN_CHUNK =
      bytes(
          chunk(
              event(
                  "[{\"index\":0,\"delta\":{\"role\":\"assistant\",\"content\":\""
                      + TOKEN
                      + "\"},\"finish_reason\":null}]")));

  private final ServerSocket listener = new ServerSocket(0, 4096, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong calls = new AtomicLong();
  private final DoubleAdder billedMicros = new DoubleAdder();
  private final Map<String, Reply> expected = new ConcurrentHashMap<>();
  private final Optional<UnaryOperator<JsonNode>> script;
  private volatile TokenPace pace = TokenPace.AGENT;

  private StandInModelServer(Optional<UnaryOperator<JsonNode>> script) throws IOException {
    this.script = script;
  }

  public static StandInModelServer start() throws IOException {
    return listen(new StandInModelServer(Optional.empty()));
  }

  /**
   * Starts a model that reads each request, and answers at once with the script's choice. If the
   * request asks for a stream, each word of the choice is one token.
   */
  public static StandInModelServer start(UnaryOperator<JsonNode> script) throws IOException {
    return listen(new StandInModelServer(Optional.of(script)));
  }

  private static StandInModelServer listen(StandInModelServer server) {
    server.threads.execute(server::accept);
    return server;
  }

  /** Returns the server's address, without a path. */
  public URI address() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  /** Sets the pace of the streams that start from now on. */
  public void setPace(TokenPace next) {
    pace = next;
  }

  /** Sets the reply to the requests of a conversation. */
  void expect(String ticket, Reply reply) {
    expected.put(ticket, reply);
  }

  void forget(String ticket) {
    expected.remove(ticket);
  }

  /** Returns the number of calls received so far. */
  public long calls() {
    return calls.get();
  }

  /** Returns the price of those calls in millionths of a US dollar, at the rates of gpt-4o. */
  public long billedMicros() {
    return Math.round(billedMicros.sum());
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = listener.accept();
        threads.execute(() -> serve(socket));
      }
    } catch (IOException | RejectedExecutionException e) {
      if (!listener.isClosed()) {
        ProgressLog.print("The stand-in model no longer accepts connections: " + e);
      }
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      HttpMessageReader reader = new HttpMessageReader(socket.getInputStream());
      OutputStream out = socket.getOutputStream();
      while (true) {
        HttpMessageReader.Head head = reader.readHead();
        if (script.isPresent() || !expected.isEmpty()) {
          ByteArrayOutputStream body = new ByteArrayOutputStream(head.length());
          reader.readBody(head, body::write);
          answerAgent(out, head.line(), body.toString(StandardCharsets.UTF_8));
          continue;
        }
        RequestScanner request = new RequestScanner();
        reader.readBody(head, request);
        if (!head.line().contains("/chat/completions ")) {
          out.write(NOT_FOUND);
          continue;
        }
        calls.incrementAndGet();
        billedMicros.add(
            2.5 * promptTokens(request.bytes) + 10 * (request.streams ? pace.tokens() : 1));
        if (request.streams) {
          stream(out, request.bytes, pace, _ -> TOKEN_CHUNK, "stop");
        } else {
          answer(out, request.bytes, CHOICE);
        }
      }
    } catch (IOException | InterruptedException | RejectedExecutionException _) {
      // The client has closed the connection, or the server is stopping.
    }
  }

  private void answerAgent(OutputStream out, String line, String body)
      throws IOException, InterruptedException {
    Optional<Reply> reply = findTicket(body).map(expected::get);
    if (line.startsWith(TOOL_REQUEST)) {
      String tool = line.substring(TOOL_REQUEST.length(), line.lastIndexOf(' '));
      sendJson(out, SupportAgent.result(tool, Json.MAPPER.readTree(body)));
    } else if (reply.isPresent() && line.contains(AgentWireFormat.MESSAGES.path())) {
      String events =
          AgentWireFormat.messageEvents(reply.get(), MESSAGES_MODEL, promptTokens(body.length()));
      out.write(STREAM_HEAD);
      out.write(bytes(chunk(events) + chunk("")));
    } else if (reply.isPresent()) {
      answer(out, body.length(), AgentWireFormat.chatChoice(reply.get()).toString());
    } else if (script.isPresent() && line.contains(AgentWireFormat.CHAT.path())) {
      JsonNode request = Json.MAPPER.readTree(body);
      JsonNode choice = script.get().apply(request);
      if (request.path("stream").asBoolean()) {
        streamChoice(out, body.length(), choice);
      } else {
        answer(out, body.length(), choice.toString());
      }
    } else {
      out.write(NOT_FOUND);
    }
  }

  private static Optional<String> findTicket(String body) {
    int at = body.indexOf(TICKET);
    return at < 0
        ? Optional.empty()
        : Optional.of(body.substring(at + TICKET.length(), body.indexOf('.', at)));
  }

  /** Measures a request and finds its stream flag, without keeping it. */
  private static final class RequestScanner implements HttpMessageReader.BodySink {
    private static final String FLAG = "\"stream\":true";

    private String tail = "";
    private int bytes;
    private boolean streams;

    @Override
    public void accept(byte[] piece, int offset, int length) {
      bytes += length;
      if (!streams) {
        String text = tail.concat(new String(piece, offset, length, StandardCharsets.ISO_8859_1));
        streams = text.contains(FLAG);
        tail = text.substring(Math.max(0, text.length() - FLAG.length()));
      }
    }
  }

  private static void answer(OutputStream out, int requestBytes, String choice) throws IOException {
    String body =
        ENVELOPE
            + "\"chat.completion\",\"choices\":["
            + choice
            + "]"
            + usage(requestBytes, 1)
            + "}";
    sendJson(out, body);
  }

  private static void sendJson(OutputStream out, String body) throws IOException {
    out.write(
        bytes(
            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body));
  }

  /** The first token has the role and all tool calls. */
  private void streamChoice(OutputStream out, int requestBytes, JsonNode choice)
      throws IOException, InterruptedException {
    ObjectNode opening = choice.path("message").deepCopy();
    JsonNode toolCalls = opening.path("tool_calls");
    for (int i = 0; i < toolCalls.size(); i++) {
      ((ObjectNode) toolCalls.get(i)).put("index", i);
    }
    List<String> words = List.of(opening.path("content").asText("").split("(?<= )", -1));
    IntFunction<byte[]> tokens =
        i -> {
          JsonNode delta = (i == 0 ? opening : Json.object()).put("content", words.get(i));
          return bytes(chunk(event("[{\"index\":0,\"delta\":" + delta + "}]")));
        };
    var paced = new TokenPace(pace.firstToken(), words.size(), pace.interval());
    stream(out, requestBytes, paced, tokens, choice.path("finish_reason").asText());
  }

  private void stream(
      OutputStream out, int requestBytes, TokenPace pace, IntFunction<byte[]> tokens, String finish)
      throws IOException, InterruptedException {
    long first = System.nanoTime() + pace.firstToken().toNanos();
    DueTime.await(first);
    out.write(STREAM_HEAD);
    out.write(tokens.apply(0));
    sendLaterTokens(out, first, pace, tokens);
    out.write(
        bytes(
            chunk(event("[{\"index\":0,\"delta\":{},\"finish_reason\":\"" + finish + "\"}]"))
                + chunk(event("[]" + usage(requestBytes, pace.tokens())))
                + chunk(END_OF_STREAM + "\n\n")
                + chunk("")));
  }

  /**
   * Lets one platform thread write the tokens of all streams, which costs less than waking a
   * virtual thread for each. A whole stream fits into a socket's buffer, so a slow reader does not
   * block it.
   */
  private void sendLaterTokens(
      OutputStream out, long first, TokenPace pace, IntFunction<byte[]> tokens)
      throws InterruptedException {
    CountDownLatch remaining = new CountDownLatch(pace.tokens() - 1);
    Runnable send =
        () -> {
          if (remaining.getCount() > 0) {
            try {
              out.write(tokens.apply(pace.tokens() - (int) remaining.getCount()));
              remaining.countDown();
            } catch (IOException _) {
              // The stream's own thread meets the same error when it writes the last events.
              while (remaining.getCount() > 0) {
                remaining.countDown();
              }
            }
          }
        };
    long interval = Math.max(1, pace.interval().toNanos());
    long second = first + interval;
    long delay = second - Math.floorMod(second, TICK_NANOS) - System.nanoTime();
    Future<?> task = ticker.scheduleAtFixedRate(send, delay, interval, TimeUnit.NANOSECONDS);
    try {
      remaining.await();
    } finally {
      task.cancel(false);
    }
  }

  private static int promptTokens(int requestBytes) {
    return requestBytes / 4;
  }

  private static String usage(int requestBytes, int tokens) {
    int prompt = promptTokens(requestBytes);
    return ",\"usage\":{\"prompt_tokens\":"
        + prompt
        + ",\"completion_tokens\":"
        + tokens
        + ",\"total_tokens\":"
        + (prompt + tokens)
        + "}";
  }

  private static String event(String choices) {
    return "data: " + ENVELOPE + "\"chat.completion.chunk\",\"choices\":" + choices + "}\n\n";
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    // Interrupting a virtual thread closes the socket on which it waits.
    threads.shutdownNow();
    ticker.shutdownNow();
  }
}
