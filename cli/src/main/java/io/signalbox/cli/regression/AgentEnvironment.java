package io.signalbox.cli.regression;

import io.signalbox.cli.CliPathEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The environment of an agent under test. It has the addresses of the replay, and none of the
 * shell's keys for the gateway or a model provider.
 *
 * @param url the address at which the agent reaches the gateway
 * @param key the key that the agent sends there
 * @param isProxied whether the address is that of a {@link ReplayProxy}
 */
record AgentEnvironment(OpenedReplay replay, String url, String key, boolean isProxied) {
  /** Linux allows 128 KiB for one variable or argument. */
  private static final int MAX_TASK_BYTES = 100_000;

  /** A shorter value, such as "1" or "none", may be in other variables by chance. */
  private static final int MIN_SECRET_LENGTH = 12;

  private static final String WITHHELD = "withheld-by-signalbox-replay";
  private static final Pattern PROVIDER_KEY =
      Pattern.compile(
          "(?:OPENAI|AZURE|AZURE_OPENAI|AZURE_AI|ANTHROPIC|CLAUDE_CODE|CODEX|GEMINI|GOOGLE"
              + "|GOOGLE_GENERATIVE_AI|VERTEX|MISTRAL|GROQ|CO|COHERE|DEEPSEEK|XAI|GROK|OPENROUTER"
              + "|TOGETHER|TOGETHERAI|TOGETHER_AI|FIREWORKS|FIREWORKS_AI|PERPLEXITY|PERPLEXITYAI"
              + "|CEREBRAS|SAMBANOVA|NVIDIA|NVIDIA_NIM|DEEPINFRA|MOONSHOT|DASHSCOPE|OLLAMA|LITELLM"
              + "|AI_GATEWAY|PYDANTIC_AI_GATEWAY)_(?:API_KEY|AUTH_TOKEN|OAUTH_TOKEN|AD_TOKEN)"
              + "|AWS_BEARER_TOKEN_BEDROCK");

  /** These make a client ignore its base URL or its key, or lead the CLI to the admin key. */
  private static final Pattern REMOVED =
      Pattern.compile(
          "CLAUDE_CODE_USE_(?:BEDROCK|VERTEX|FOUNDRY)|GOOGLE_GENAI_USE_(?:VERTEXAI|ENTERPRISE)"
              + "|CLAUDE_CODE_OAUTH_TOKEN|ANTHROPIC_AUTH_TOKEN|SIGNALBOX_DATA|SIGNALBOX_TASK|TASK");

  private static final Pattern LOOPBACK =
      Pattern.compile("(?<=//)(?:localhost|127\\.0\\.0\\.1|\\[::1])(?![\\w.-])");

  /** Returns the shell's variables, changed for the replay. */
  Map<String, String> apply(
      Map<String, String> shell, String gatewayUrl, Optional<String> gatewayKey) {
    Set<String> providerKeys = new HashSet<>();
    shell.forEach(
        (name, value) -> {
          if (PROVIDER_KEY.matcher(name).matches() && value.length() >= MIN_SECRET_LENGTH) {
            providerKeys.add(value);
          }
        });
    gatewayKey.ifPresent(providerKeys::remove);
    Pattern gateway = addressPattern(gatewayUrl);
    Map<String, String> variables = new HashMap<>();
    shell.forEach(
        (name, value) -> {
          // A withheld key stays set, so that a .env file does not supply it again.
          if (PROVIDER_KEY.matcher(name).matches() || providerKeys.contains(value)) {
            variables.put(name, WITHHELD);
          } else {
            variables.put(name, redirect(value, gateway, gatewayKey));
          }
        });
    variables.keySet().removeIf(REMOVED.asMatchPredicate());
    variables.replace("GOOGLE_API_KEY", key);
    variables.putAll(addresses());
    String noProxy = shell.getOrDefault("NO_PROXY", shell.getOrDefault("no_proxy", ""));
    if (!noProxy.equals("*")) {
      String exempt = (noProxy.isEmpty() ? "" : noProxy + ",") + "127.0.0.1";
      set(variables, exempt, "NO_PROXY", "no_proxy");
    }
    return variables;
  }

  /** Covers variables of the agent's own, such as one that holds the address of a real job. */
  private String redirect(String value, Pattern gateway, Optional<String> gatewayKey) {
    if (!isProxied && gateway.matcher(value.replaceFirst("/$", "")).matches()) {
      return sdkUrl();
    }
    String redirected =
        gateway
            .matcher(value)
            .replaceAll(it -> Matcher.quoteReplacement(it.group(1) == null ? baseUrl() : jobUrl()));
    Optional<String> secret = gatewayKey.filter(it -> it.length() >= MIN_SECRET_LENGTH);
    return secret.map(it -> redirected.replace(it, key)).orElse(redirected);
  }

  /** Matches the gateway's address under any name of the loopback interface, with a job's path. */
  private static Pattern addressPattern(String gatewayUrl) {
    var parts = LOOPBACK.splitAsStream(gatewayUrl + " ").map(it -> Pattern.quote(it.strip()));
    String address = parts.collect(Collectors.joining(LOOPBACK.pattern()));
    return Pattern.compile("(?i:" + address + ")(?![\\w.:@-])(/(?:jobs|replays)/[\\w.:@%~+-]++)?");
  }

  private Map<String, String> addresses() {
    Map<String, String> variables = new HashMap<>();
    set(variables, isProxied ? url : sdkUrl(), "SIGNALBOX_URL");
    set(variables, isProxied ? jobUrl() : sdkUrl(), "SIGNALBOX_REPLAY");
    set(variables, jobUrl(), "ANTHROPIC_BASE_URL", "ANTHROPIC_API_URL", "GOOGLE_GEMINI_BASE_URL");
    set(variables, jobUrl() + "/v1", "MODEL_URL", "OPENAI_BASE_URL", "OPENAI_API_BASE");
    set(variables, jobUrl() + "/mcp", "TOOLS_URL");
    set(variables, key, "SIGNALBOX_KEY", "KEY", "OPENAI_API_KEY", "CODEX_API_KEY");
    set(variables, key, "ANTHROPIC_API_KEY", "GEMINI_API_KEY");
    set(variables, replay.job(), "SIGNALBOX_JOB");
    if (fitsInVariable(replay.task())) {
      set(variables, replay.task(), "SIGNALBOX_TASK", "TASK");
    }
    return variables;
  }

  /** Without the proxy, the job's own address is the base, because it leads to no other job. */
  private String baseUrl() {
    return isProxied ? url : jobUrl();
  }

  /**
   * An SDK of an earlier version finds the gateway's address by removing /jobs/NAME from this one.
   * Every SDK confirms that the job is a replay before it joins it.
   */
  private String sdkUrl() {
    return url + "/jobs/" + CliPathEncoder.encode(replay.job());
  }

  private String jobUrl() {
    return url + replay.path();
  }

  static boolean fitsInVariable(String text) {
    return text.indexOf('\0') < 0 && text.getBytes(StandardCharsets.UTF_8).length <= MAX_TASK_BYTES;
  }

  private static void set(Map<String, String> variables, String value, String... names) {
    List.of(names).forEach(name -> variables.put(name, value));
  }
}
