package io.signalbox.cli.regression;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the variables that an agent under test gets. */
class AgentEnvironmentTest {
  private static final String GATEWAY = "https://gateway.example";
  private static final String PROXY = "http://127.0.0.1:1";

  private static Map<String, String> apply(
      String task, boolean isProxied, Map<String, String> shell) {
    return new AgentEnvironment(
            new OpenedReplay("new", "new.job", task, "/replays/new"), PROXY, "own", isProxied)
        .apply(shell, GATEWAY, Optional.of("secret-of-gateway"));
  }

  @Test
  void noKeyOfAProviderOrTheGatewayReachesTheAgent() {
    Map<String, String> variables =
        apply(
            "Refund.",
            true,
            Map.of(
                "OPENAI_API_KEY", "secret-of-openai",
                "MY_LLM_TOKEN", "secret-of-openai",
                "GROQ_API_KEY", "secret-of-groq",
                "ANTHROPIC_AUTH_TOKEN", "secret-of-anthropic",
                "GOOGLE_API_KEY", "secret-of-google",
                "AUTHORIZATION", "Bearer secret-of-gateway",
                "CLAUDE_CODE_USE_BEDROCK", "1",
                "HOME", "/home/ada"));

    assertThat(variables.values()).noneMatch(it -> it.contains("secret-of"));
    assertThat(variables)
        .containsEntry("OPENAI_API_KEY", "own")
        .containsEntry("AUTHORIZATION", "Bearer own")
        .containsEntry("HOME", "/home/ada")
        .containsEntry("TASK", "Refund.")
        .containsKey("GROQ_API_KEY")
        .doesNotContainKey("CLAUDE_CODE_USE_BEDROCK");
  }

  @Test
  void everyAddressOfTheGatewayLeadsToTheReplay() {
    Map<String, String> shell =
        Map.of(
            "MY_MCP", GATEWAY + "/jobs/real/mcp", "MY_API", GATEWAY + "/v1", "no_proxy", "intra");

    assertThat(apply("", true, shell))
        .containsEntry("MY_MCP", PROXY + "/replays/new/mcp")
        .containsEntry("MY_API", PROXY + "/v1")
        .containsEntry("OPENAI_BASE_URL", PROXY + "/replays/new/v1")
        .containsEntry("NO_PROXY", "intra,127.0.0.1");
    assertThat(apply("", false, shell))
        .containsEntry("MY_API", PROXY + "/replays/new/v1")
        .containsEntry("TOOLS_URL", PROXY + "/replays/new/mcp");
  }

  @Test
  void withoutTheProxyAnEarlierSdkGetsTheAddressFromWhichItFindsTheGateway() {
    assertThat(apply("", false, Map.of("MY_GATEWAY", GATEWAY + "/")))
        .containsEntry("SIGNALBOX_URL", PROXY + "/jobs/new")
        .containsEntry("SIGNALBOX_REPLAY", PROXY + "/jobs/new")
        .containsEntry("MY_GATEWAY", PROXY + "/jobs/new")
        .doesNotContainValue(PROXY);
  }

  @Test
  void aTaskThatNoVariableCanHoldIsNotReplacedByAnOlderOne() {
    assertThat(apply("a\0b", true, Map.of("TASK", "old"))).doesNotContainKey("TASK");
    assertThat(apply("é".repeat(70_000), true, Map.of())).doesNotContainKey("SIGNALBOX_TASK");
  }

  @Test
  void anAddressIsFoundWithinATextAndUnderAnotherNameOfTheLoopbackInterface() {
    Map<String, String> shell =
        Map.of(
            "SERVERS", "{\"url\": \"http://localhost:8080/jobs/real/mcp\"}",
            "MY_MCP", "http://127.0.0.1:8080/mcp?key=secret-of-gateway",
            "OTHER", "http://localhost:80801/mcp");

    assertThat(
            new AgentEnvironment(
                    new OpenedReplay("new", "new.job", "", "/replays/new"), PROXY, "own", true)
                .apply(shell, "http://127.0.0.1:8080", Optional.of("secret-of-gateway")))
        .containsEntry("SERVERS", "{\"url\": \"" + PROXY + "/replays/new/mcp\"}")
        .containsEntry("MY_MCP", PROXY + "/mcp?key=own")
        .containsEntry("OTHER", "http://localhost:80801/mcp");
  }
}
