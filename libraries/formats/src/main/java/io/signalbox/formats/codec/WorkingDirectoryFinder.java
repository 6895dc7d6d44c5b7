package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the working directory that a coding agent states at the beginning of its conversation. Tool
 * results and later messages are not read, because outsiders can write them.
 */
public final class WorkingDirectoryFinder {

  private static final int MAX_MESSAGES = 16;
  private static final String PATH = "((?:/|[A-Za-z]:[\\\\/])[^\\n<]{0,1000})";

  /** Claude Code and OpenCode state it among their instructions. */
  private static final Pattern IN_INSTRUCTIONS =
      Pattern.compile("(?m)^[ -]{0,8}(?:Primary working|Working) directory: " + PATH + "$");

  /** Codex, Gemini CLI and, for some models, Claude Code state it in a user text of their own. */
  private static final Pattern IN_CONTEXT =
      Pattern.compile(
          "(?s)\\s{0,8}(?:<environment_context>.{0,2000}?<cwd>"
              + "|<system-reminder>\\s{1,4}# Environment\\n.{0,200}?Primary working directory: "
              + "|<session_context>.{0,2000}?Workspace Directories:\\W{1,12}- )"
              + PATH);

  private WorkingDirectoryFinder() {}

  public static Optional<String> find(ClientRequest request) {
    Optional<String> found = inInstructions(request.body().field(request.api().systemField()));
    RequestMessages messages = RequestMessages.of(request);
    for (int i = 0; found.isEmpty() && i < Math.min(messages.size(), MAX_MESSAGES); i++) {
      String kind = messages.kind(i);
      if (RequestMessages.isFromModel(kind)) {
        break;
      }
      if (kind.equals("system") || kind.equals("developer")) {
        found = inInstructions(messages.parse(i));
      } else if (kind.equals("user")
          && (messages.contains(i, "_context")
              || messages.contains(i, "Primary working directory"))) {
        found = first(messages.parse(i), IN_CONTEXT, Matcher::lookingAt);
      }
    }
    return found;
  }

  private static Optional<String> inInstructions(JsonNode content) {
    return first(content, IN_INSTRUCTIONS, Matcher::find);
  }

  private static Optional<String> first(
      JsonNode content, Pattern pattern, Predicate<Matcher> matches) {
    return texts(content)
        .filter(it -> it.contains("orking directory: ") || it.contains("_context>"))
        .map(pattern::matcher)
        .filter(matches)
        .map(it -> it.group(1).strip())
        .findFirst();
  }

  private static Stream<String> texts(JsonNode content) {
    if (content.path("type").asText().equals("tool_result")) {
      return Stream.empty();
    }
    if (content.isObject()) {
      return Stream.of("content", "parts", "text").flatMap(it -> texts(content.path(it)));
    }
    return content.isTextual()
        ? Stream.of(content.textValue())
        : content.valueStream().flatMap(WorkingDirectoryFinder::texts);
  }
}
