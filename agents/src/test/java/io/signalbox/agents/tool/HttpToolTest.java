package io.signalbox.agents.tool;

import static io.signalbox.agents.tool.ToolExecutionHarness.failure;
import static io.signalbox.agents.tool.ToolExecutionHarness.json;
import static io.signalbox.agents.tool.ToolExecutionHarness.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.MisbehavingServer.Manner;
import io.signalbox.agents.tool.StubHttpService.Reply;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpToolTest {
  private static final String PARAMETERS =
      """
      {"type": "object", "properties": {"id": {"type": "string"}, "n": {"type": "integer"}},
       "required": ["id"]}\
      """;
  private final ToolExecutionHarness bench = ToolExecutionHarness.with("");

  @AfterEach
  void close() {
    bench.close();
  }

  @Test
  void argumentsFillTheAddressAndCannotClimbOutOfIt() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var tool = reading("{\"url\": \"%s/items/{id}\"}".formatted(server.url()));
      result(bench.call(tool, "{\"id\": \"../admin?x=1#y\", \"n\": 3}"));
      var got = server.received().getFirst();
      assertThat(got.path()).isEqualTo("/items/..%2Fadmin%3Fx%3D1%23y");
      assertThat(got.query()).isEqualTo("n=3");
      assertThat(failure(bench.call(tool, "{\"id\": \"..\"}")).status()).isEqualTo(422);
    }
  }

  @Test
  void placeholdersInQueryHeadersAndBodyKeepTheirTypes() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var tool =
          writing(
              """
              {"method": "put", "url": "%s/items", "query": {"id": "{id}"},
               "headers": {"X-Item": "item {id}"},
               "body": {"count": "{n}", "text": "n={n}", "absent": "{nothing}"},
               "idempotencyHeader": "Idempotency-Key"}\
              """
                  .formatted(server.url()));
      result(bench.call(tool, "{\"id\": \"a b\", \"n\": 3}"));
      var got = server.received().getFirst();
      assertThat(got.method()).isEqualTo("PUT");
      assertThat(got.query()).isEqualTo("id=a%20b");
      assertThat(got.header("X-Item")).isEqualTo("item a b");
      assertThat(got.header("Idempotency-Key")).isEqualTo("r1-7");
      assertThat(got.json()).isEqualTo(json("{\"count\": 3, \"text\": \"n=3\"}"));
    }
  }

  @Test
  void withoutABodyOfItsOwnAPostCarriesTheArgumentsLeftOver() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var rest = "{\"method\": \"post\", \"url\": \"%s/{id}\"}".formatted(server.url());
      bench.call(writing(rest), "{\"id\": \"a\", \"n\": 3}");
      assertThat(server.received().get(0).json()).isEqualTo(json("{\"n\": 3}"));
      bench.call(
          writing(rest.replace("}\"}", "}\", \"body\": \"arguments\"}")),
          "{\"id\": \"a\", \"n\": 3}");
      assertThat(server.received().get(1).json()).isEqualTo(json("{\"id\": \"a\", \"n\": 3}"));
    }
  }

  @Test
  void aProbeLooksForTheKeyAndAcceptsOnlyAClearAnswer() {
    try (var server =
            StubHttpService.of(got -> Reply.json(got.path().endsWith("/r1-7") ? 200 : 500, "{}"));
        var none = StubHttpService.of(_ -> Reply.json(404, "{}"));
        var torn = StubHttpService.of(_ -> Reply.json(500, "{}"))) {
      var found = bench.probe(looking(server), "{\"id\": \"a b\"}");
      assertThat(found).isInstanceOf(Outcome.Succeeded.class);
      assertThat(server.received().getFirst().method()).isEqualTo("GET");
      assertThat(server.received().getFirst().path()).isEqualTo("/items/a%20b/r1-7");
      assertThat(bench.probe(looking(none), "{\"id\": \"a\"}")).isEqualTo(new Outcome.Absent());
      assertThat(bench.probe(looking(torn), "{\"id\": \"a\"}")).isInstanceOf(Outcome.Unknown.class);
      assertThat(bench.probe(writing("{\"url\": \"http://x.test\"}"), "{\"id\": \"a\"}"))
          .isInstanceOf(Outcome.Unknown.class);
    }
  }

  private static ToolDefinition looking(StubHttpService server) {
    return writing(
        """
        {"method": "post", "url": "%s/items",
         "probe": {"url": "%s/items/{id}/{idempotencyKey}"}}\
        """
            .formatted(server.url(), server.url()));
  }

  @Test
  void aCredentialGoesToItsOwnOriginOnly() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"));
        var other = StubHttpService.of(_ -> Reply.json(200, "{}"));
        var bench =
            ToolExecutionHarness.with(
                "credentials.shop { origin = \"%s\", header = X-Api-Key, value = s3cr3t }"
                    .formatted(server.url()))) {
      var config = "{\"url\": \"%s/{id}\", \"credential\": \"shop\", \"output\": \"response\"}";
      var shown = bench.call(reading(config.formatted(server.url())), "{\"id\": \"a\"}");
      assertThat(server.received().getFirst().header("X-Api-Key")).isEqualTo("s3cr3t");
      assertThat(result(shown).toString()).doesNotContain("s3cr3t");
      var elsewhere = bench.call(reading(config.formatted(other.url())), "{\"id\": \"a\"}");
      assertThat(failure(elsewhere).status()).isEqualTo(403);
      assertThat(other.received()).isEmpty();
    }
  }

  @Test
  void aCredentialCanBeAQueryParameter() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"));
        var bench =
            ToolExecutionHarness.with(
                "credentials.shop { origin = \"%s\", query = api_key, value = \"s3cr3t/+\" }"
                    .formatted(server.url()))) {
      var config =
          "{\"url\": \"%s/a\", \"credential\": \"shop\", \"output\": \"response\"}"
              .formatted(server.url());
      var shown = bench.call(reading(config), "{\"id\": \"b\"}");
      assertThat(server.received().getFirst().query()).isEqualTo("id=b&api_key=s3cr3t%2F%2B");
      assertThat(result(shown).toString()).doesNotContain("s3cr3t");
    }
  }

  @Test
  void anEchoedCredentialIsMaskedInResultsAndErrors() {
    try (var server =
            StubHttpService.of(
                got ->
                    Reply.json(
                        got.path().equals("/ok") ? 200 : 400,
                        "{\"message\": \"%s, s3cr3t\"}".formatted(got.header("Authorization"))));
        var bench =
            ToolExecutionHarness.with(
                "credentials.shop { origin = \"%s\", value = \"Bearer s3cr3t\" }"
                    .formatted(server.url()))) {
      var tool =
          reading("{\"url\": \"%s/{id}\", \"credential\": \"shop\"}".formatted(server.url()));
      assertThat(result(bench.call(tool, "{\"id\": \"ok\"}")).path("message").asText())
          .isEqualTo("__secret.credentials.shop__, __secret.credentials.shop__");
      assertThat(failure(bench.call(tool, "{\"id\": \"bad\"}")).toString())
          .contains("__secret.credentials.shop__")
          .doesNotContain("s3cr3t");
      var raw =
          reading(
              "{\"url\": \"%s/{id}\", \"credential\": \"shop\", \"output\": \"raw\"}"
                  .formatted(server.url()));
      assertThat(result(bench.call(raw, "{\"id\": \"ok\"}")).asText())
          .asBase64Decoded()
          .asString()
          .contains("__secret.credentials.shop__")
          .doesNotContain("s3cr3t");
    }
  }

  @Test
  void aWriteWithoutAnAnswerIsUnknownAndAReadIsNot() {
    try (var server = MisbehavingServer.that(Manner.RESET)) {
      var config = "{\"method\": \"post\", \"url\": \"%s\"}".formatted(server.url());
      assertThat(bench.call(writing(config), "{\"id\": \"a\"}"))
          .isInstanceOf(Outcome.Unknown.class);
      assertThat(bench.call(reading(config), "{\"id\": \"a\"}")).isInstanceOf(Outcome.Failed.class);
    }
  }

  @Test
  void aResultThatViolatesItsSchemaIsAnError() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{\"price\": \"free\"}"))) {
      var declared =
          declaring(
              reading("{\"url\": \"%s\"}".formatted(server.url())),
              "{\"type\": \"object\", \"properties\": {\"price\": {\"type\": \"number\"}}}");
      var failed = failure(bench.call(declared, "{\"id\": \"a\"}"));
      assertThat(failed.kind()).isEqualTo("runtime");
      assertThat(failed.status()).isEqualTo(502);
      assertThat(failed.detail()).contains("/price");
    }
  }

  private static ToolDefinition reading(String config) {
    return ToolExecutionHarness.tool(
        "http", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT, PARAMETERS, config);
  }

  private static ToolDefinition writing(String config) {
    return ToolExecutionHarness.tool(
        "http", ToolRisk.WRITE, OnUnknownOutcome.ASK, PARAMETERS, config);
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
        Duration.ofSeconds(5),
        List.of(),
        tool.config());
  }
}
