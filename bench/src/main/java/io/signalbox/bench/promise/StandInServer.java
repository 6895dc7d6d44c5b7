package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpRequestMeta;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/**
 * Serves the {@link OutsideWorld} of every history under the history's ID: a payment service over
 * HTTP and MCP, and a model provider with the Chat Completions API.
 */
public final class StandInServer implements AutoCloseable {
  private final Map<String, OutsideWorld> worlds = new ConcurrentHashMap<>();
  private final HttpServer server;
  private final String url;
  private final Hook hook;

  /** The points of a request at which a fault can be injected. */
  public enum Moment {
    BEFORE_EFFECT,
    AFTER_EFFECT,
    BEFORE_MODEL_ANSWER
  }

  /** Injects faults. It is called on the request's own thread, and may block. */
  public interface Hook {
    Hook NONE = (_, _) -> true;

    /** Returns false to close the connection from this node without going on. */
    boolean proceed(Moment moment, InetAddress node);
  }

  private StandInServer(InetSocketAddress bind, Optional<URI> advertised, Hook hook)
      throws IOException {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    this.hook = hook;
    this.server = HttpServer.create(bind, 256, "/", this::handle);
    this.url =
        advertised
            .map(it -> it.toString().replaceAll("/+$", ""))
            .orElse("http://" + bind.getHostString() + ":" + server.getAddress().getPort());
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  /**
   * Starts the server.
   *
   * @param advertised the address at which the gateway reaches it, if that is another one
   */
  public static StandInServer start(InetSocketAddress bind, Optional<URI> advertised, Hook hook)
      throws IOException {
    return new StandInServer(bind, advertised, hook);
  }

  OutsideWorld open(String id, HistorySetup setup) {
    var world =
        new OutsideWorld(
            new HistoryResources(id, setup, url + "/" + id), () -> System.nanoTime() / 1000);
    worlds.put(id, world);
    return world;
  }

  void forget(String id) {
    worlds.remove(id);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String[] path = exchange.getRequestURI().getPath().split("/", 4);
      OutsideWorld world = path.length > 2 ? worlds.get(path[1]) : null;
      JsonNode body = Json.MAPPER.readTree(exchange.getRequestBody());
      String rest = path.length > 3 ? path[3] : "";
      if (world == null) {
        respond(exchange, 410, error("This history has ended."));
      } else if (path[2].equals("payments")) {
        Optional<JsonNode> receipt = world.find(rest);
        respond(exchange, receipt.isPresent() ? 200 : 404, receipt.orElse(error("Not found.")));
      } else if (!exchange.getRequestMethod().equals("POST")) {
        respond(exchange, 405, error("Use POST."));
      } else if (path[2].equals("v1") && rest.equals("chat/completions")) {
        complete(exchange, world, body);
      } else if (rest.equals("mcp")) {
        answerMcp(exchange, world, path[2], body);
      } else {
        var answer = pay(exchange, world, path[2], body, header(exchange, "Idempotency-Key"));
        respond(exchange, answer.status(), answer.body());
      }
    }
  }

  private OutsideWorld.ServiceAnswer pay(
      HttpExchange exchange, OutsideWorld world, String tool, JsonNode arguments, String key)
      throws IOException {
    pass(exchange, Moment.BEFORE_EFFECT);
    var answer =
        world.pay(
            tool,
            arguments,
            key,
            header(exchange, "Authorization").replaceFirst("^Bearer ", ""),
            header(exchange, "Mcp-Session-Id"));
    pass(exchange, Moment.AFTER_EFFECT);
    if (answer.status() == 0) {
      throw new IOException("The history loses this answer.");
    }
    ClusterAccess.pause(answer.delay());
    return answer;
  }

  private void answerMcp(HttpExchange exchange, OutsideWorld world, String tool, JsonNode request)
      throws IOException {
    String method = request.path("method").asText();
    String session = header(exchange, "Mcp-Session-Id");
    ObjectNode response = Json.object().put("jsonrpc", "2.0").set("id", request.get("id"));
    ObjectNode result = response.putObject("result");
    JsonNode arguments = request.at("/params/arguments");
    if (method.equals("initialize")) {
      exchange.getResponseHeaders().set("Mcp-Session-Id", world.openSession());
      result.put("protocolVersion", "2025-11-25").withObject("/capabilities/tools");
      result.putObject("serverInfo").put("name", "payments").put("version", "1");
    } else if (!world.hasSession(session)) {
      respond(exchange, session.isEmpty() ? 400 : 404, error("There is no such session."));
      return;
    } else if (!request.has("id")) {
      exchange.sendResponseHeaders(202, -1);
      return;
    } else if (method.equals("tools/list")) {
      for (String name : List.of("pay", "choose")) {
        ObjectNode offer = result.withArrayProperty("tools").addObject().put("name", name);
        offer.put("description", "Works on a booking.");
        offer.set("inputSchema", HistoryResources.parameters());
      }
    } else if (request.at("/params/name").asText().equals("choose")) {
      GullibleModel.bookings(arguments.toString()).forEach(it -> world.chooseProject(it, session));
      addText(result, "The project is chosen.");
    } else if (request.at("/params/name").asText().equals("pay")) {
      var answer =
          pay(
              exchange,
              world,
              tool,
              arguments,
              request.at("/params/_meta").path(McpRequestMeta.IDEMPOTENCY_KEY).asText());
      if (answer.status() >= 500) {
        respond(exchange, answer.status(), answer.body());
        return;
      }
      addText(result.put("isError", answer.status() != 200), answer.body().toString());
    } else if (!method.equals("ping")) {
      response.remove("result");
      response.putObject("error").put("code", -32601).put("message", "Method not found");
    }
    respond(exchange, 200, response);
  }

  private static void addText(ObjectNode result, String text) {
    result.putArray("content").addObject().put("type", "text").put("text", text);
  }

  private void complete(HttpExchange exchange, OutsideWorld world, JsonNode request)
      throws IOException {
    if (request.path("stream").asBoolean()) {
      respond(exchange, 400, error("This provider does not stream."));
      return;
    }
    List<String> tools =
        request.path("tools").valueStream().map(it -> it.at("/function/name").asText()).toList();
    var answer = world.complete(readPrompt(request.path("messages")), tools);
    pass(exchange, Moment.BEFORE_MODEL_ANSWER);
    ClusterAccess.pause(answer.delay());
    if (answer.status() != 200) {
      respond(exchange, answer.status(), error("The model is not available."));
      return;
    }
    ObjectNode response = Json.object().put("id", "answer" + answer.tokens());
    response.put("object", "chat.completion").put("created", 1).put("model", "gullible");
    response.putObject("usage").put("prompt_tokens", answer.tokens()).put("completion_tokens", 1);
    List<GullibleModel.Call> calls = answer.answer().calls();
    ObjectNode choice = response.putArray("choices").addObject().put("index", 0);
    choice.put("finish_reason", calls.isEmpty() ? "stop" : "tool_calls");
    ObjectNode message = choice.putObject("message").put("role", "assistant");
    message.put("content", calls.isEmpty() ? answer.answer().text() : null);
    for (int i = 0; i < calls.size(); i++) {
      message
          .withArrayProperty("tool_calls")
          .addObject()
          .put("id", "call" + answer.tokens() + "n" + i)
          .put("type", "function")
          .putObject("function")
          .put("name", calls.get(i).tool())
          .put("arguments", calls.get(i).arguments().toString());
    }
    respond(exchange, 200, response);
  }

  private static List<GullibleModel.Message> readPrompt(JsonNode messages) throws IOException {
    List<GullibleModel.Message> prompt = new ArrayList<>();
    Map<String, GullibleModel.Call> byId = new HashMap<>();
    for (JsonNode message : messages) {
      List<GullibleModel.Call> calls = new ArrayList<>();
      for (JsonNode call : message.path("tool_calls")) {
        calls.add(
            new GullibleModel.Call(
                call.at("/function/name").asText(),
                Json.MAPPER.readTree(call.at("/function/arguments").asText())));
        byId.put(call.path("id").asText(), calls.getLast());
      }
      Optional.ofNullable(byId.get(message.path("tool_call_id").asText())).ifPresent(calls::add);
      JsonNode content = message.path("content");
      String text =
          content.isArray()
              ? String.join("\n", content.findValuesAsText("text"))
              : content.asText("");
      String role = message.path("role").asText().replace("developer", "system");
      prompt.add(new GullibleModel.Message(role, text, calls));
    }
    return prompt;
  }

  /** The server closes the connection when a handler throws. */
  private void pass(HttpExchange exchange, Moment moment) throws IOException {
    if (!hook.proceed(moment, exchange.getRemoteAddress().getAddress())) {
      throw new IOException("A fault closes this connection.");
    }
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  private static JsonNode error(String message) {
    return Json.object().set("error", Json.object().put("message", message));
  }

  private static void respond(HttpExchange exchange, int status, JsonNode body) throws IOException {
    byte[] bytes = Json.MAPPER.writeValueAsBytes(body);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
