package io.signalbox.agents.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the JSON values in a reply that also has reasoning, prose or code fences. It takes time in
 * proportion to the reply's length. All methods are pure.
 */
final class JsonReplyParser {
  private static final int MAX_CANDIDATES = 100;
  private static final Pattern REASONING_END =
      Pattern.compile("(?i)</(think|thinking|thought|reasoning)>|\\[/THINK]");
  private static final Pattern REASONING_START =
      Pattern.compile("(?i)\\s*(<(think|thinking|thought|reasoning)>|\\[THINK])");
  private static final Pattern JSON_START = Pattern.compile("\\{\\s*\"|\\[\\s*[{\"]");

  private JsonReplyParser() {}

  /** A value and the positions at which it begins and ends. */
  record Candidate(JsonNode value, int start, int end) {}

  /** Removes leading reasoning. Some servers put its opening tag into the prompt instead. */
  static String withoutReasoning(String reply) {
    if (parse(reply).isPresent()) {
      return reply;
    }
    Matcher end = REASONING_END.matcher(reply);
    if (end.find()) {
      boolean isInValue =
          candidates(reply).stream()
              .anyMatch(
                  it ->
                      it.value().isContainerNode()
                          && it.start() < end.start()
                          && end.end() < it.end());
      return isInValue ? reply : reply.substring(end.end()).stripLeading();
    }
    return REASONING_START.matcher(reply).lookingAt() ? "" : reply;
  }

  /** Returns the outermost objects and arrays, or else a last line that is a value. */
  static List<Candidate> candidates(String text) {
    List<Candidate> found = new ArrayList<>();
    int attempts = 0;
    for (int at = 0; at < text.length() && attempts < MAX_CANDIDATES; at++) {
      if (text.charAt(at) != '{' && text.charAt(at) != '[') {
        continue;
      }
      attempts++;
      int start = at;
      int end = closingPosition(text, start);
      if (end > 0) {
        parse(text.substring(start, end)).ifPresent(it -> found.add(new Candidate(it, start, end)));
        at = end - 1;
      } else if (JSON_START.matcher(text).region(start, text.length()).lookingAt()) {
        return List.of(); // The value is cut off, and a part of it must not stand for the whole.
      }
    }
    if (found.isEmpty()) {
      text.lines()
          .filter(it -> !it.isBlank() && !it.strip().startsWith("```"))
          .reduce((_, last) -> last)
          .flatMap(JsonReplyParser::parse)
          .ifPresent(it -> found.add(new Candidate(it, 0, text.length())));
    }
    return attempts < MAX_CANDIDATES ? found : List.of();
  }

  private static int closingPosition(String text, int start) {
    int depth = 0;
    boolean inString = false;
    for (int at = start; at < text.length(); at++) {
      char it = text.charAt(at);
      if (inString) {
        at += it == '\\' ? 1 : 0;
        inString = it != '"';
      } else if (it == '"') {
        inString = true;
      } else if (it == '{' || it == '[') {
        depth++;
      } else if ((it == '}' || it == ']') && --depth == 0) {
        return at + 1;
      }
    }
    return -1;
  }

  private static Optional<JsonNode> parse(String text) {
    try {
      return Optional.of(UntrustedJson.STRICT_READER.readTree(text))
          .filter(it -> !it.isMissingNode());
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }
}
