package io.signalbox.bench.peers;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import dev.dbos.transact.DBOS;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import tools.jackson.databind.JsonNode;

/**
 * Serves the agents at {@code /v1/agents/AGENT/sessions/SESSION/messages} until standard input
 * closes. It takes the URL, user and password of an empty database and the file that defines the
 * agent, and prints {@code ready URL}.
 */
public record DbosAgentServer(Agents agents, TurnTable turns) {
  private static final int MAX_CONNECTIONS = 4_096;

  public static void main(String... arguments) throws Exception {
    // The JDK would otherwise delay small responses, and keep few connections open.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("sun.net.httpserver.maxIdleConnections", "" + MAX_CONNECTIONS);
    System.setProperty("http.maxConnections", "" + MAX_CONNECTIONS);
    Options options =
        Options.parse("--db-url", arguments[0], "--user", arguments[1], "--password", arguments[2]);
    JsonNode definition = Agents.JSON.readTree(Path.of(arguments[3]));
    try (HikariDataSource pool = Dbos.pool(options);
        DBOS dbos = new DBOS(Dbos.config(options, pool))) {
      TurnTable turns = new TurnTable(pool, definition.get("window").asInt());
      turns.create();
      Agents agents = new Agents.Durable(dbos, turns, definition).register();
      dbos.launch();
      new DbosAgentServer(agents, turns).serve();
    }
  }

  private void serve() throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpServer server = HttpServer.create(address, MAX_CONNECTIONS, "/", this::handle);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    System.out.println("ready http://127.0.0.1:" + server.getAddress().getPort());
    System.in.readAllBytes();
    server.stop(0);
  }

  /** A failure closes the connection without an answer, which ends the benchmark. */
  private void handle(HttpExchange exchange) {
    try (exchange) {
      String[] path = exchange.getRequestURI().getPath().split("/", -1);
      String agent = path[3];
      String session = path[5];
      String text = Agents.JSON.readTree(exchange.getRequestBody()).get("content").asString();
      // As the workflow's input, the history is stored without a step of its own.
      TurnTable.History history = turns.read(session);
      String reply = agents.takeTurn(agent, session, history.turns() + 1, history.messages(), text);
      byte[] body = Agents.JSON.writeValueAsBytes(Map.of("reply", reply));
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    } catch (Exception e) {
      e.printStackTrace(System.err);
    }
  }
}
