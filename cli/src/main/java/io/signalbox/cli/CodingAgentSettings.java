package io.signalbox.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes the settings with which each coding agent calls a model through the gateway. */
final class CodingAgentSettings {
  /**
   * Returns the settings. Each agent gets a model of its own provider if the list has one.
   *
   * @param keyCommand the command that prints the key
   * @param models the models that the person may use, of which there is at least one
   */
  static String describe(String url, String keyCommand, List<String> models) {
    String openAi = choose(models, "openai/gpt-5", "gpt-5");
    String claude = quote(choose(models, "anthropic/claude-sonnet", "anthropic/", "claude-"));
    String gemini = quote(choose(models, "gemini/gemini-", "gemini-"));
    String prefixed = quote("openai/" + openAi);
    var asJson = CliJson.object().textNode(openAi);
    return """
      In each shell, first run:
        KEY=$(%1$s)

      Claude Code
        ANTHROPIC_BASE_URL=%2$s ANTHROPIC_API_KEY=$KEY claude --model %3$s

      Codex, with these lines in ~/.codex/config.toml:
        openai_base_url = "%7$s/v1"
        web_search = "disabled"
      Then run:
        CODEX_API_KEY=$KEY codex exec --model %4$s "Summarize README.md."

      Gemini CLI, with this in ~/.gemini/settings.json:
        {"security": {"auth": {"selectedType": "gemini-api-key"}}}
      Then run:
        GOOGLE_GEMINI_BASE_URL=%2$s GEMINI_API_KEY=$KEY gemini --model %5$s

      OpenCode, with this in ~/.config/opencode/opencode.json:
        {"provider": {"openai": {"options": {"baseURL": "%7$s/v1"}, "models": {%8$s: {}}}}}
      Then run:
        OPENAI_API_KEY=$KEY opencode --model %6$s
      """
        .formatted(keyCommand, quote(url), claude, quote(openAi), gemini, prefixed, url, asJson);
  }

  /** Of the names with a prefix, the last one in alphabetical order is usually the newest. */
  private static Optional<String> findNewest(List<String> models, String... prefixes) {
    return Stream.of(prefixes)
        .map(prefix -> models.stream().filter(it -> it.startsWith(prefix)).max(String::compareTo))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /** Prefers a model with one of the prefixes, then a route, then a new model of any provider. */
  private static String choose(List<String> models, String... prefixes) {
    List<String> chat = models.stream().filter(it -> !it.contains("embed")).toList();
    return findNewest(chat, prefixes)
        .or(() -> chat.stream().filter(it -> !it.contains("/")).findFirst())
        .or(() -> findNewest(chat, "anthropic/claude-sonnet", "openai/gpt-5", "gemini/gemini-"))
        .orElse((chat.isEmpty() ? models : chat).getFirst());
  }

  /** Returns the text as one word of a POSIX shell. */
  static String quote(String text) {
    return text.matches("[\\w./:@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
