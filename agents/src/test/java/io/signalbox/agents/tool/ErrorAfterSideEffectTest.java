package io.signalbox.agents.tool;

import static io.signalbox.agents.tool.ToolExecutionHarness.json;
import static io.signalbox.agents.tool.ToolExecutionHarness.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.StubHttpService.Received;
import io.signalbox.agents.tool.StubHttpService.Reply;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests services that apply a call and then return an error or no response. */
class ErrorAfterSideEffectTest {
  private static final String COMMENT =
      "{\"owner\": \"o\", \"repo\": \"r\", \"number\": 1, \"body\": \"b\"}";
  private static final String ISSUE =
      "{\"project\": \"COMP\", \"type\": \"Task\", \"summary\": \"Look\"}";
  private static final String MOVE = "{\"issue\": \"COMP-1\", \"to\": \"Next\"}";

  private final ToolExecutionHarness bench = ToolExecutionHarness.with("");

  @AfterEach
  void close() {
    bench.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {302, 303, 408, 500, 502, 503, 504, 520, 524})
  void onlyAReadIsToldAsFailed(int status) {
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
  void aWriteWhoseResultLiesElsewhereIsDoneWhateverIsThere(int status, String body) {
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
  void aRefusalIsOneHoweverLongItTalks() {
    try (var small = ToolExecutionHarness.with("http.max-response-bytes = 4096");
        var server = StubHttpService.of(_ -> Reply.of(422, "text/plain", "x".repeat(9_000)))) {
      assertThat(small.http(call("post", server.url()))).isInstanceOf(Outcome.Failed.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 502, 503, 522})
  void theConnectorsWritesAreUnknownWhateverTheServiceAnswers(int status) {
    try (var server = StubHttpService.of(_ -> Reply.json(status, "{\"message\": \"Oops\"}"));
        var bench = services(server)) {
      assertThat(bench.call("github.create-comment", COMMENT)).isInstanceOf(Outcome.Unknown.class);
      assertThat(bench.call("jira.create-issue", ISSUE)).isInstanceOf(Outcome.Unknown.class);
      assertThat(bench.call("slack.post-message", "{\"channel\": \"C1\", \"text\": \"t\"}"))
          .isInstanceOf(Outcome.Unknown.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"WRITE, IDEMPOTENT", "WRITE, ASK", "DESTRUCTIVE, PROBE"})
  void aResultThatDoesNotFitIsNoReasonToSayThatNothingWasDone(
      ToolRisk risk, OnUnknownOutcome policy) {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{\"id\": \"seven\"}"))) {
      var config = "{\"method\": \"post\", \"url\": \"%s\"}".formatted(server.url());
      var result = "{\"type\": \"object\", \"properties\": {\"id\": {\"type\": \"integer\"}}}";
      assertThat(bench.call(declaring(tool(risk, policy, config), result), "{}"))
          .isInstanceOfSatisfying(Outcome.Unknown.class, it -> assertThat(it.repeats()).isTrue());
    }
  }

  @Test
  void aToolThatWritesSendsItsKeyWhereverNothingElseIsSaid() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var config = "{\"method\": \"post\", \"url\": \"%s\"}".formatted(server.url());
      bench.call(tool(ToolRisk.WRITE, OnUnknownOutcome.IDEMPOTENT, config), "{}");
      assertThat(server.received().getFirst().header("Idempotency-Key")).isEqualTo("r1-7");
    }
  }

  @Test
  void whatWasDeletedIsGoneWhenItIsDeletedAgain() {
    try (var server = StubHttpService.of(_ -> Reply.json(404, "{}"))) {
      var order = ToolExecutionHarness.httpOrder(call("delete", server.url()));
      assertThat(bench.toolbox().execute(order)).isInstanceOf(Outcome.Failed.class);
      assertThat(bench.toolbox().execute(order.withUnknownEarlierOutcome(true)))
          .isInstanceOfSatisfying(
              Outcome.Succeeded.class,
              it -> assertThat(it.note().orElseThrow()).contains("earlier attempt"));
    }
  }

  @Test
  void whatExistsMayHaveBeenMadeByAnEarlierAttempt() {
    try (var server =
        StubHttpService.of(_ -> Reply.json(409, "{\"message\": \"already exists\"}"))) {
      var order = ToolExecutionHarness.httpOrder(call("post", server.url()));
      assertThat(bench.toolbox().execute(order)).isInstanceOf(Outcome.Failed.class);
      assertThat(bench.toolbox().execute(order.withUnknownEarlierOutcome(true)))
          .isInstanceOf(Outcome.Unknown.class);
    }
  }

  @Test
  void anIssueThatWasMovedIsNotMovedOnByATransitionOfTheSameName() {
    var status = new AtomicReference<>("To do");
    try (var server = StubHttpService.of(request -> board(request, status));
        var bench = services(server);
        var other = services(server)) {
      var order =
          ToolExecutionHarness.order(
              Perform.Mode.SEND, bench.builtin("jira.transition-issue"), MOVE);
      assertThat(bench.toolbox().execute(order)).isInstanceOf(Outcome.Unknown.class);
      assertThat(status.get()).isEqualTo("Doing");
      // another node does not know where it was to go
      assertThat(other.toolbox().execute(order.withUnknownEarlierOutcome(true)))
          .isInstanceOf(Outcome.Unknown.class);
      var moved = result(bench.toolbox().execute(order.withUnknownEarlierOutcome(true)));
      assertThat(moved.path("status").asText()).isEqualTo("Doing");
      assertThat(status.get()).isEqualTo("Doing");
    }
  }

  /** A board on which each "Next" leads one status further, and whose gateway loses the answer. */
  private static Reply board(Received request, AtomicReference<String> status) {
    var next = status.get().equals("To do") ? "Doing" : "Done";
    if (request.method().equals("POST")) {
      status.set(next);
      return Reply.json(504, "{}");
    }
    return request.path().endsWith("/transitions")
        ? Reply.json(
            200,
            "{\"transitions\": [{\"id\": \"1\", \"name\": \"Next\", \"to\": {\"name\": \"%s\"}}]}"
                .formatted(next))
        : Reply.json(200, "{\"fields\": {\"status\": {\"name\": \"%s\"}}}".formatted(status.get()));
  }

  @Test
  void anIssueThatTheSearchDoesNotShowIsMissingOnlyAfterAWhile() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{\"issues\": []}"));
        var bench = services(server)) {
      var order =
          ToolExecutionHarness.order(Perform.Mode.PROBE, bench.builtin("jira.create-issue"), ISSUE);
      for (var age : List.of(Duration.ofMinutes(2), Duration.ofMinutes(4))) {
        var sentUntil = Optional.of(Instant.now().minus(age));
        assertThat(bench.toolbox().execute(order.sentUntil(sentUntil)))
            .isInstanceOf(age.toMinutes() < 3 ? Outcome.Unknown.class : Outcome.Absent.class);
      }
    }
  }

  @Test
  void aProjectWithoutLabelsGetsItsIssueAllTheSame() {
    try (var server =
            StubHttpService.of(
                request ->
                    request.json().at("/fields/labels").isMissingNode()
                        ? Reply.json(201, "{\"id\": \"1\", \"key\": \"COMP-1\"}")
                        : Reply.json(
                            400,
                            """
                            {"errorMessages": [], "errors": {"labels":
                              "Field 'labels' cannot be set. It is not on the appropriate screen."}}\
                            """));
        var bench = services(server)) {
      assertThat(result(bench.call("jira.create-issue", ISSUE)).path("key").asText())
          .isEqualTo("COMP-1");
      var labelled = ISSUE.replace("}", ", \"labels\": [\"mine\"]}");
      assertThat(bench.call("jira.create-issue", labelled)).isInstanceOf(Outcome.Failed.class);
    }
  }

  private static String call(String method, String url) {
    return "{\"method\": \"%s\", \"endpoint\": \"%s\"}".formatted(method, url);
  }

  private static ToolExecutionHarness services(StubHttpService server) {
    return ToolExecutionHarness.with(
        "github.base-url = \"%1$s\", jira.base-url = \"%1$s\", slack.base-url = \"%1$s\""
            .formatted(server.url()));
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
