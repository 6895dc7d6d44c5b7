package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the installation of an agent's template against scripted responses. */
class AgentTemplateInstallTest {
  private static final String HOME = "{'agents': ['home']}";
  private static final String SHOP = "{'teams': ['shop']}";
  private static final String LOCAL = "{'tools': [':none'], 'localTools': ['refund']}";

  @Test
  void aReplacementKeepsEveryAgent() throws IOException {
    try (CliHarness cli = gateway(HOME, HOME)) {
      assertThat(install(cli, "--agent toys", 1)).contains("protection of home.", "--name");
      install(cli, "--team shop --local-tools refund", 1);
      assertThat(cli.bodies).allMatch(String::isEmpty);
      install(cli, "--agent home --agent toys", 0);
    }
  }

  @Test
  void aReplacementKeepsEveryCallerAndTool() throws IOException {
    try (CliHarness cli = gateway(SHOP, LOCAL)) {
      assertThat(install(cli, "--team toys --local-tools refund", 1)).contains("of shop.");
      assertThat(install(cli, "--team shop --local-tools send", 1)).contains("of refund.");
      assertThat(install(cli, "--team shop --principal user:a --local-tools refund", 1))
          .contains("of other principals.");
      assertThat(install(cli, "--team sh* --local-tools refund,send", 0)).isEmpty();
    }
  }

  @Test
  void misspeltNamesAreReported() throws IOException {
    try (CliHarness cli = gateway("{'teams': ['shop'], 'principals': ['service:bot']}", LOCAL)) {
      assertThat(
              install(
                  cli,
                  "--team shop,shpo --principal service:bot,service:bott,user:a --local-tools refund",
                  0))
          .contains("'shpo'", "'service:bott'")
          .doesNotContain("'shop'", "'service:bot'", "'user:a'");
      assertThat(install(cli, "--agent home --trusted order", 1)).contains("has orders, refund.");
    }
  }

  private static String install(CliHarness cli, String options, int exit) {
    CliHarness.Result result =
        cli.run(("resources templates install t --force " + options).split(" "));
    assertThat(result.exit()).as(result.err()).isEqualTo(exit);
    return result.err();
  }

  private static CliHarness gateway(String guardrail, String rule) throws IOException {
    return new CliHarness()
        .at(
            "/v1/policy-templates",
            200,
            json(
                "{'agentTemplates': [{'name': 't', 'description': '', 'guardrail': {}, 'taintRule': {}}]}"))
        .at("/v1/agents", 200, json("{'tools': ['orders', 'refund']}"))
        .at("/v1/teams", 200, json("{'items': [{'name': 'shop'}]}"))
        .at("/v1/keys", 200, json("{'items': [{'principal': 'service:bot'}]}"))
        .at("/v1/people", 200, json("{'items': [{'id': 'user:a'}]}"))
        .at("/v1/guardrails/t", 200, json(guardrail))
        .at("/v1/taint-rules/t", 200, json(rule));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
