package io.signalbox.bench.usage;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A stand-in for OpenAI that gives one reply, so that the benchmark can record real prompts. */
record FixedReplyModel(HttpServer server) implements AutoCloseable {
  /** A team's budget refuses a model without a price, and this one has a built-in price. */
  static final String NAME = "openai/gpt-4o-mini";

  private static final String REPLY =
      """
      {"id": "c", "object": "chat.completion", "created": 1, "model": "gpt-4o-mini",
       "choices": [{"index": 0, "finish_reason": "stop", "message": {"role": "assistant", "content": "Yes."}}],
       "usage": {"prompt_tokens": 900, "completion_tokens": 2, "total_tokens": 902}}
      """;

  static FixedReplyModel start() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    byte[] reply = REPLY.getBytes(StandardCharsets.UTF_8);
    server.createContext(
        "/v1/chat/completions",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, reply.length);
            exchange.getResponseBody().write(reply);
          }
        });
    server.start();
    return new FixedReplyModel(server);
  }

  /** Returns the JVM options with which a gateway calls this server. */
  List<String> gatewayOptions() {
    String setting = "-Dsignalbox.agents.models.openai.";
    return List.of(
        setting + "base-url=http://127.0.0.1:" + server.getAddress().getPort() + "/v1",
        setting + "api-key=none");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
