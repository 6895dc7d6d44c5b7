package io.signalbox.bench.tools;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.traffic.ProseGenerator;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** An MCP server on loopback with 20 tools of 1 kB each. Every call returns 1 kB of new text. */
public final class StandInMcpServer implements AutoCloseable {
  static final int RESULT_BYTES = 1_000;
  private final ProseGenerator prose = new ProseGenerator(1);
  private final ObjectNode list = Json.object();
  private final HttpServer server;

  public StandInMcpServer() throws IOException {
    for (int i = 0; i < 20; i++) {
      list.withArrayProperty("tools")
          .addObject()
          .put("name", "read" + i)
          .put("description", prose.next(950))
          .putObject("inputSchema")
          .put("type", "object");
    }
    System.setProperty("sun.net.httpserver.nodelay", "true");
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::handle);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/mcp";
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode request = Json.MAPPER.readTree(exchange.getRequestBody());
      if (!request.has("id")) {
        exchange.sendResponseHeaders(request.has("method") ? 202 : 405, -1);
        return;
      }
      ObjectNode response = Json.object().put("jsonrpc", "2.0").set("id", request.get("id"));
      switch (request.path("method").asText()) {
        case "initialize" ->
            response
                .putObject("result")
                .put("protocolVersion", "2025-11-25")
                .withObject("/capabilities/tools");
        case "ping" -> response.putObject("result");
        case "tools/list" -> response.set("result", list);
        case "tools/call" ->
            response
                .withArray("/result/content")
                .addObject()
                .put("type", "text")
                .put("text", prose.next(RESULT_BYTES));
        default ->
            response.putObject("error").put("code", -32601).put("message", "Method not found");
      }
      byte[] body = Json.MAPPER.writeValueAsBytes(response);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
