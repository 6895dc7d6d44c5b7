package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class WatchCommandTest {
  @Test
  void aBrokenStreamResumesAtItsLastPosition() throws Exception {
    List<String> asked = new CopyOnWriteArrayList<>();
    try (CliHarness server =
        new CliHarness()
            .at(
                "/v1/runs/r1/history",
                exchange -> {
                  asked.add(exchange.getRequestHeaders().getFirst("Last-Event-ID"));
                  boolean first = asked.size() == 1;
                  write(
                      exchange,
                      first
                          ? event(1, "workflow.started") + event(2, "task.created")
                          : event(3, "tool.called") + event(4, "workflow.completed"),
                      first);
                })) {
      var result = server.run("watch", "r1", "--json");
      assertThat(result.exit()).isZero();
      assertThat(asked).containsExactly("0", "2");
      assertThat(result.out().lines()).hasSize(4);
      assertThat(result.out().lines().map(line -> CliJson.parseLenient(line).path("seq").asInt()))
          .containsExactly(1, 2, 3, 4);
    }
  }

  @Test
  void aFaultedRunExitsWithOne() throws Exception {
    try (CliHarness server =
        new CliHarness()
            .at(
                "/v1/runs/r1/history",
                exchange -> write(exchange, event(1, "workflow.faulted"), false))) {
      var result = server.run("watch", "r1");
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.out()).contains("workflow.faulted").doesNotContain("\u001b");
    }
  }

  @Test
  void aMembersLinesArePrintedOnceAcrossABrokenStream() throws Exception {
    String words =
        "data: {\"id\":\"%s\",\"type\":\"%s\",\"run\":\"r1-4\",\"crew\":\"inner\",\"by\":\"poet\",\"first\":true,\"text\":\"%s\"}\n\n";
    String start =
        event(1, "workflow.started").replace("{}", "{\"workflow\":{\"namespace\":\"crews\"}}");
    try (CliHarness server =
        new CliHarness()
            .at(
                "/v1/runs/r1/history",
                it -> write(it, start + event(2, "workflow.completed"), false))
            .at("/v1/runs/r1", it -> write(it, "{\"id\":\"r1\",\"status\":\"completed\"}", false))
            .at(
                "/v1/runs/r1/words",
                it -> {
                  switch (it.getRequestHeaders().getFirst("Last-Event-ID")) {
                    case "0" -> write(it, words.formatted("a", "words", "One\\nTw"), true);
                    case "a" ->
                        write(it, words.formatted("b", "remark", "One\\nTwo\\u001b"), false);
                    default -> write(it, ": still here\n\n", false);
                  }
                })) {
      assertThat(server.run("watch", "r1", "--words").out().lines())
          .hasSize(2)
          .startsWith("inner/poet: One");
      assertThat(server.run("watch", "r1").out())
          .contains("workflow.completed", "inner/poet: Two")
          .containsOnlyOnce("One")
          .doesNotContain("\u001b");
    }
  }

  private static String event(int seq, String type) {
    return "id: %d\nevent: %s\ndata: {\"seq\":%d,\"time\":\"2026-01-15T09:30:12Z\",\"type\":\"%s\",\"task\":\"/do/0/a\",\"data\":{}}\n\n"
        .formatted(seq, type, seq, type);
  }

  /** Broken off: promises more than it sends. */
  private static void write(HttpExchange exchange, String text, boolean brokenOff)
      throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, brokenOff ? bytes.length + 100 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.getResponseBody().flush();
    if (brokenOff) {
      throw new IOException("the connection breaks here");
    }
    exchange.close();
  }
}
