package io.signalbox.bench.crash;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The external system in which every step writes a row. Its table has no constraints, so a call
 * sent twice appears twice. {@code POST /rows} appends a row, and {@code GET /rows/KEY} returns the
 * row or 404. Appending is slow enough for a kill to interrupt calls in flight.
 */
final class CrashRowSink implements AutoCloseable {
  static final String KEY_HEADER = "Idempotency-Key";
  private static final int CONNECTIONS = 16;
  private static final int MAX_DELAY_MILLIS = 120;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final BlockingQueue<Connection> connections = new ArrayBlockingQueue<>(CONNECTIONS);
  private final AtomicInteger generation = new AtomicInteger();
  private final AtomicLong rows = new AtomicLong();

  CrashRowSink(BenchPostgres.DatabaseHandle database) throws IOException {
    database.execute(
        "create table step (run text not null, step int not null, key text not null,"
            + " life int not null, at bigserial)");
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        connections.add(database.connect());
      }
    } catch (SQLException e) {
      throw new IOException(e);
    }
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 512);
    server.setExecutor(threads);
    server.createContext("/rows", this::serve);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/rows";
  }

  /** Records that a new server process has started, to which later rows are attributed. */
  void serverStarted() {
    generation.incrementAndGet();
  }

  /** Returns the number of rows appended. */
  long rows() {
    return rows.get();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      int senderGeneration = generation.get();
      byte[] requestBody = exchange.getRequestBody().readAllBytes();
      String response =
          exchange.getRequestMethod().equals("GET")
              ? find(exchange.getRequestURI().getPath().substring("/rows/".length()))
              : append(
                  senderGeneration, exchange.getRequestHeaders().getFirst(KEY_HEADER), requestBody);
      byte[] bytes = response.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(
          bytes.length == 0 ? 404 : 200, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    } catch (SQLException | InterruptedException e) {
      throw new IOException(e);
    }
  }

  private String append(int senderGeneration, String key, byte[] body)
      throws IOException, SQLException, InterruptedException {
    JsonNode row = JSON.readTree(body);
    randomDelay();
    Connection connection = connections.poll(30, TimeUnit.SECONDS);
    if (connection == null) {
      throw new IOException("Timed out waiting for a database connection.");
    }
    try (PreparedStatement insert =
        connection.prepareStatement("insert into step (run, step, key, life) values (?,?,?,?)")) {
      insert.setString(1, row.path("run").asText());
      insert.setInt(2, row.path("step").asInt());
      insert.setString(3, key);
      insert.setInt(4, senderGeneration);
      insert.executeUpdate();
    } finally {
      connections.add(connection);
    }
    rows.incrementAndGet();
    randomDelay();
    return "{\"ok\":true}";
  }

  private String find(String key) throws IOException, SQLException, InterruptedException {
    Connection connection = connections.poll(30, TimeUnit.SECONDS);
    if (connection == null) {
      throw new IOException("Timed out waiting for a database connection.");
    }
    try (PreparedStatement select =
        connection.prepareStatement("select step from step where key = ?")) {
      select.setString(1, key);
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? "{\"ok\":true}" : "";
      }
    } finally {
      connections.add(connection);
    }
  }

  private static void randomDelay() throws IOException {
    RetryPause.of(Duration.ofMillis(ThreadLocalRandom.current().nextInt(MAX_DELAY_MILLIS)));
  }

  @Override
  public void close() throws IOException {
    server.stop(0);
    threads.shutdownNow();
    for (Optional<Connection> it = next(); it.isPresent(); it = next()) {
      try {
        it.get().close();
      } catch (SQLException e) {
        throw new IOException(e);
      }
    }
  }

  private Optional<Connection> next() {
    return Optional.ofNullable(connections.poll());
  }
}
