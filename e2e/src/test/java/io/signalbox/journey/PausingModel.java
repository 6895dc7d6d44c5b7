package io.signalbox.journey;

import com.sun.net.httpserver.HttpExchange;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.testing.TestTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A stub model in OpenAI's format that pauses until a test supplies the rest of its answer. A
 * stream says "first" before the pause. Each answer uses 100 tokens.
 */
final class PausingModel {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String USAGE = "\"usage\":{\"prompt_tokens\":90,\"completion_tokens\":10}";

  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();

  /**
   * A call that has arrived.
   *
   * @param rest is completed by the test with the text that ends the answer
   * @param cut completes if the gateway closes the connection first
   */
  record Call(
      String path, String body, CompletableFuture<String> rest, CompletableFuture<Boolean> cut) {}

  PausingModel(RecordingService service, String path) {
    service.raw(path, this::serve);
  }

  Call nextCall() throws InterruptedException {
    return Objects.requireNonNull(
        calls.poll(TestTime.scale(60), TimeUnit.SECONDS), "The model was not called.");
  }

  boolean hasUntakenCall() {
    return !calls.isEmpty();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    boolean stream = body.contains("\"stream\":true");
    Call call =
        new Call(
            exchange.getRequestURI().getPath(),
            body,
            new CompletableFuture<>(),
            new CompletableFuture<>());
    calls.add(call);
    try (exchange) {
      exchange
          .getResponseHeaders()
          .set("Content-Type", stream ? "text/event-stream" : "application/json");
      exchange.sendResponseHeaders(200, 0);
      write(exchange, stream ? delta("first") : " ");
      // Only a write reveals that the gateway has closed the connection.
      while (!Blocking.awaitDone(call.rest(), Duration.ofMillis(100))) {
        write(exchange, "\n");
      }
      String rest = call.rest().join();
      write(
          exchange,
          stream
              ? delta(rest)
                  + "data: {\"choices\":[{\"index\":0,\"delta\":{},\"finish_reason\":\"stop\"}],%s}\n\ndata: [DONE]\n\n"
                      .formatted(USAGE)
              : "{\"choices\":[{\"index\":0,\"finish_reason\":\"stop\",\"message\":{\"role\":\"assistant\",\"content\":\"%s\"}}],%s}"
                  .formatted(rest, USAGE));
    } catch (IOException _) {
      call.cut().complete(true);
    }
  }

  private static String delta(String text) {
    return "data: {\"choices\":[{\"index\":0,\"delta\":{\"content\":\"%s\"}}]}\n\n".formatted(text);
  }

  private static void write(HttpExchange exchange, String text) throws IOException {
    exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    exchange.getResponseBody().flush();
  }

  /** Returns a request that suits both Chat Completions and Anthropic's Messages API. */
  static String request(String model, boolean stream, String prompt) {
    return "{\"model\":\"%s\",\"stream\":%s,\"max_tokens\":10,\"messages\":[{\"role\":\"user\",\"content\":\"%s\"}]}"
        .formatted(model, stream, prompt);
  }

  /** Sends a request. The future completes when the response begins. */
  static CompletableFuture<BufferedReader> ask(Client client, String path, String request) {
    return ask(client.gateway().resolve(path), "Authorization", "Bearer " + client.key(), request);
  }

  static CompletableFuture<BufferedReader> ask(
      URI url, String keyHeader, String key, String request) {
    return HTTP.sendAsync(
            HttpRequest.newBuilder(url)
                .header(keyHeader, key)
                .header("Content-Type", "application/json")
                .timeout(TestTime.scale(Duration.ofSeconds(90)))
                .POST(HttpRequest.BodyPublishers.ofString(request))
                .build(),
            HttpResponse.BodyHandlers.ofInputStream())
        .thenApply(
            it -> new BufferedReader(new InputStreamReader(it.body(), StandardCharsets.UTF_8)));
  }

  /** Asks for a whole response on a connection that the test can close. */
  static Socket openSocket(Client client, String model, String connection) throws IOException {
    String body = request(model, false, "think");
    Socket socket = new Socket(client.gateway().getHost(), client.gateway().getPort());
    String head =
        String.join(
            "\r\n",
            "POST /v1/chat/completions HTTP/1.1",
            "Host: " + client.gateway().getAuthority(),
            "Connection: " + connection,
            "Authorization: Bearer " + client.key(),
            "Content-Type: application/json",
            "Content-Length: " + body.length());
    socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
    return socket;
  }
}
