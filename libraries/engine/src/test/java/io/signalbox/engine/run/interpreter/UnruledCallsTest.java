package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** With the safe defaults, a call that could reach anything needs a policy rule. */
class UnruledCallsTest {
  private static final String SHELL = "- a: {run: {shell: {command: 'true'}}}";
  private static final String REDIRECTED =
      "- a: {call: http, with: {method: post, endpoint: 'https://other.example/x', redirect: true}}";

  private static Policy allowing(String call, String when) {
    var rule =
        new Policy.Rule(
            "r",
            Policy.Effect.ALLOW,
            List.of(call),
            Optional.of(when),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty());
    return new Policy("p", "", "enforce", List.of(rule));
  }

  private static RunSimulator besideGuardedTool(String tasks) {
    JsonNode config = Json.object().put("method", "post").put("url", "https://shop.example/pay");
    return RunSimulator.of(tasks)
        .tool(
            new ToolDefinition(
                "pay",
                "http",
                "d",
                Json.object(),
                Optional.empty(),
                ToolRisk.WRITE,
                OnUnknownOutcome.ASK,
                Duration.ofSeconds(1),
                List.of("role:a"),
                config));
  }

  @Test
  void aProcessNeedsARuleOnlyWithTheSafeDefaults() {
    assertThat(RunSimulator.of(SHELL).start("{}").sent()).hasSize(1);
    RunSimulator refused = RunSimulator.of(SHELL).safeDefaults().start("{}");
    assertThat(refused.sent()).isEmpty();
    assertThat(refused.view().error().orElseThrow().rule()).contains("safe-defaults");
    assertThat(
            RunSimulator.of(SHELL)
                .policies(allowing("run:shell", "true"))
                .safeDefaults()
                .start("{}")
                .sent())
        .hasSize(1);
    assertThat(
            RunSimulator.of(SHELL)
                .policies(allowing("run:shell", "false"))
                .safeDefaults()
                .start("{}")
                .sent())
        .isEmpty();
  }

  @Test
  void aRunThatBeganBeforeTheStepStillStartsItsProcess() {
    RunSimulator run = RunSimulator.of("- w: {wait: PT1S}\n" + SHELL).start("{}");
    assertThat(run.safeDefaults().pass(Duration.ofSeconds(1)).sent()).hasSize(1);
  }

  @Test
  void aWriteThatMayBeRedirectedNeedsARuleOnceAToolIsGuarded() {
    assertThat(RunSimulator.of(REDIRECTED).safeDefaults().start("{}").sent()).hasSize(1);
    assertThat(besideGuardedTool(REDIRECTED).safeDefaults().start("{}").sent()).isEmpty();
    assertThat(
            besideGuardedTool(REDIRECTED)
                .policies(allowing("call:http", "true"))
                .safeDefaults()
                .start("{}")
                .sent())
        .hasSize(1);
  }

  @Test
  void everySpellingOfAGuardedOriginIsReserved() {
    String posts = "- a: {call: http, with: {method: post, endpoint: '%s'}}";
    for (String url :
        List.of(
            "https://SHOP.example.:443/x",
            "https://shop.example:0443",
            "https://a@shop.example/x")) {
      assertThat(besideGuardedTool(posts.formatted(url)).safeDefaults().start("{}").sent())
          .as(url)
          .isEmpty();
    }
    assertThat(
            besideGuardedTool(posts.formatted("https://shop.example:444/pay"))
                .safeDefaults()
                .start("{}")
                .sent())
        .hasSize(1);
  }
}
