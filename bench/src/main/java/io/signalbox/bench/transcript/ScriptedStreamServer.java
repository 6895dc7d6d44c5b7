package io.signalbox.bench.transcript;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A model on loopback that streams some text and later ends with the tool calls that it was given.
 */
final class ScriptedStreamServer implements AutoCloseable {

  static final String TEXT = "Let me look.";

  private static final Duration FIRST_TEXT = Duration.ofMillis(50);

  private final HttpServer server;
  private final Duration generation;
  private volatile List<LocalToolCall> calls = List.of();
  private volatile long endedAt;

  /** Starts a model that takes this long from its first text to the end of its reply. */
  ScriptedStreamServer(Duration generation) throws IOException {
    this.generation = generation;
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  void replyWith(List<LocalToolCall> next) {
    calls = next;
  }

  /** Returns the {@link System#nanoTime} at which the last reply ended. */
  long endedAt() {
    return endedAt;
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
      exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
      exchange.sendResponseHeaders(200, 0);
      OutputStream out = exchange.getResponseBody();
      Blocking.pause(FIRST_TEXT);
      out.write(
          chunk(Json.object().put("role", "assistant").put("content", TEXT), "")
              .getBytes(StandardCharsets.UTF_8));
      out.flush();
      byte[] end =
          (toolCalls()
                  + chunk(Json.object(), calls.isEmpty() ? "stop" : "tool_calls")
                  + "data: [DONE]\n\n")
              .getBytes(StandardCharsets.UTF_8);
      Blocking.pause(generation);
      endedAt = System.nanoTime();
      out.write(end);
    }
  }

  private String toolCalls() {
    ObjectNode delta = Json.object();
    for (LocalToolCall call : calls) {
      ArrayNode all = delta.withArrayProperty("tool_calls");
      int index = all.size();
      all.addObject()
          .put("index", index)
          .put("id", call.id())
          .put("type", "function")
          .putObject("function")
          .put("name", call.name())
          .put("arguments", call.arguments().toString());
    }
    return calls.isEmpty() ? "" : chunk(delta, "");
  }

  private static String chunk(ObjectNode delta, String finish) {
    ObjectNode chunk =
        Json.object()
            .put("id", "chatcmpl-1")
            .put("object", "chat.completion.chunk")
            .put("created", 1)
            .put("model", "gpt-4o");
    ObjectNode choice = chunk.putArray("choices").addObject().put("index", 0).set("delta", delta);
    if (!finish.isEmpty()) {
      choice.put("finish_reason", finish);
      chunk.putObject("usage").put("prompt_tokens", 100).put("completion_tokens", 20);
    }
    return "data: " + chunk + "\n\n";
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
