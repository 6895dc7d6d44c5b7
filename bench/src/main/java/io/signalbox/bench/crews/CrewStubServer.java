package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A stub for a model that speaks OpenAI's chat completions format, and for a service with side
 * effects.
 */
final class CrewStubServer implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 4_096);

  /**
   * {@code model} produces the next message from the conversation. {@code service} receives an
   * Idempotency-Key and a body.
   */
  CrewStubServer(UnaryOperator<JsonNode> model, BiConsumer<String, JsonNode> service)
      throws IOException {
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/chat/completions",
        it ->
            serve(
                it,
                body -> {
                  ObjectNode response = Json.object();
                  response
                      .putArray("choices")
                      .addObject()
                      .put("finish_reason", "stop")
                      .set("message", model.apply(body.path("messages")));
                  response
                      .putObject("usage")
                      .put("prompt_tokens", 100)
                      .put("completion_tokens", 10);
                  return response;
                }));
    server.createContext(
        "/act",
        it ->
            serve(
                it,
                body -> {
                  service.accept(
                      String.valueOf(it.getRequestHeaders().getFirst("Idempotency-Key")), body);
                  return body;
                }));
    server.start();
  }

  private static void serve(HttpExchange exchange, UnaryOperator<JsonNode> response)
      throws IOException {
    try (exchange) {
      byte[] body =
          Json.MAPPER.writeValueAsBytes(
              response.apply(Json.MAPPER.readTree(exchange.getRequestBody())));
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns the JVM flags that point a gateway at this stub, plus the given ones. */
  List<String> jvmFlags(String... more) {
    return Stream.concat(
            Stream.of(
                "-Dsignalbox.agents.models.openai.base-url=" + url(),
                "-Dsignalbox.agents.models.openai.timeout=5m"),
            Stream.of(more))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  /** Waits for the simulated model latency. */
  static void simulateLatency() {
    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
  }
}
