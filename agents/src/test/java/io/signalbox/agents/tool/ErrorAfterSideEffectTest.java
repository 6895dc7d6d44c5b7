package io.signalbox.agents.tool;

import static io.signalbox.agents.tool.ToolExecutionHarness.json;
import static io.signalbox.agents.tool.ToolExecutionHarness.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.StubHttpService.Reply;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests services that apply a call and then return an error or no response. */
class ErrorAfterSideEffectTest {

  private final ToolExecutionHarness bench = ToolExecutionHarness.with("");

  @AfterEach
  void close() {
    bench.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {302, 303, 408, 500, 502, 503, 504, 520, 524})
  void onlyAReadIsReportedAsFailed(int status) {
    try (var server = StubHttpService.of(_ -> Reply.json(status, "{}"))) {
      for (var method : List.of("post", "put", "patch", "delete")) {
        assertThat(bench.http(call(method, server.url())))
            .isInstanceOfSatisfying(
                Outcome.Unknown.class,
                it -> assertThat(it.answer().orElseThrow().status()).isEqualTo(status));
      }
      assertThat(bench.http(call("get", server.url()))).isInstanceOf(Outcome.Failed.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"404, {}", "500, {}", "200, <html>", "302, {}"})
  void aRedirectedWriteWhoseResultCannotBeReadIsUnknownAndNotRepeated(int status, String body) {
    try (var server =
        StubHttpService.of(
            it ->
                it.method().equals("POST")
                    ? Reply.json(303, "{}").with("Location", "/result")
                    : Reply.json(status, body).with("Location", "/result"))) {
      var given = call("post", server.url()).replace("}", ", \"redirect\": true}");
      assertThat(bench.http(given))
          .isInstanceOfSatisfying(
              Outcome.Unknown.class,
              it -> assertThat(it.detail()).startsWith("The call was done, but"));
      assertThat(server.received()).filteredOn(it -> it.method().equals("POST")).hasSize(1);
    }
  }

  @Test
  void aRefusalStaysARefusalHoweverLongItsBodyIs() {
    try (var small = ToolExecutionHarness.with("http.max-response-bytes = 4096");
        var server = StubHttpService.of(_ -> Reply.of(422, "text/plain", "x".repeat(9_000)))) {
      assertThat(small.http(call("post", server.url()))).isInstanceOf(Outcome.Failed.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"WRITE, IDEMPOTENT", "WRITE, ASK", "DESTRUCTIVE, PROBE"})
  void anInvalidResultDoesNotMeanThatTheCallHadNoEffect(ToolRisk risk, OnUnknownOutcome policy) {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{\"id\": \"seven\"}"))) {
      var config = "{\"method\": \"post\", \"url\": \"%s\"}".formatted(server.url());
      var result = "{\"type\": \"object\", \"properties\": {\"id\": {\"type\": \"integer\"}}}";
      assertThat(bench.call(declaring(tool(risk, policy, config), result), "{}"))
          .isInstanceOfSatisfying(Outcome.Unknown.class, it -> assertThat(it.repeats()).isTrue());
    }
  }

  @Test
  void aWriteToolSendsItsIdempotencyKeyByDefault() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var config = "{\"method\": \"post\", \"url\": \"%s\"}".formatted(server.url());
      bench.call(tool(ToolRisk.WRITE, OnUnknownOutcome.IDEMPOTENT, config), "{}");
      assertThat(server.received().getFirst().header("Idempotency-Key")).isEqualTo("r1-7");
    }
  }

  @Test
  void aRepeatedDeleteOfAMissingResourceSucceeds() {
    try (var server = StubHttpService.of(_ -> Reply.json(404, "{}"))) {
      var order = ToolExecutionHarness.httpOrder(call("delete", server.url()));
      assertThat(bench.toolbox().execute(order)).isInstanceOf(Outcome.Failed.class);
      assertThat(bench.toolbox().execute(ToolExecutionHarness.afterUnknownOutcome(order)))
          .isInstanceOfSatisfying(
              Outcome.Succeeded.class,
              it -> assertThat(it.note().orElseThrow()).contains("earlier attempt"));
    }
  }

  @Test
  void anExistingResourceMayComeFromAnEarlierAttempt() {
    try (var server =
        StubHttpService.of(_ -> Reply.json(409, "{\"message\": \"already exists\"}"))) {
      var order = ToolExecutionHarness.httpOrder(call("post", server.url()));
      assertThat(bench.toolbox().execute(order)).isInstanceOf(Outcome.Failed.class);
      assertThat(bench.toolbox().execute(ToolExecutionHarness.afterUnknownOutcome(order)))
          .isInstanceOf(Outcome.Unknown.class);
    }
  }

  private static String call(String method, String url) {
    return "{\"method\": \"%s\", \"endpoint\": \"%s\"}".formatted(method, url);
  }

  private static ToolDefinition tool(ToolRisk risk, OnUnknownOutcome policy, String config) {
    return ToolExecutionHarness.tool("http", risk, policy, "{\"type\": \"object\"}", config);
  }

  private static ToolDefinition declaring(ToolDefinition tool, String result) {
    return new ToolDefinition(
        tool.name(),
        tool.kind(),
        tool.description(),
        tool.parameters(),
        Optional.of(json(result)),
        tool.risk(),
        tool.onUnknownOutcome(),
        tool.timeout(),
        tool.approvers(),
        tool.config());
  }
}
