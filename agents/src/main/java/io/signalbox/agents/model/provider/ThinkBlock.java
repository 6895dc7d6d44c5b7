package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A response that begins with a {@code <think>} block, because its server has no separate field for
 * reasoning. Other tags are left alone, because an agent's instructions may have asked for them.
 *
 * @param text the text after the block
 */
public record ThinkBlock(String reasoning, String text) {
  /** Marks the metadata of tool calls whose {@code thoughts} were a block in their text. */
  public static final String MARKER = "thinkBlock";

  static final String OPEN = "<think>";
  static final String CLOSE = "</think>";

  /**
   * Splits a response. Some servers put the opening tag into the prompt. The closing tag then
   * counts only on a line of its own, so that a reply may mention it.
   */
  static Optional<ThinkBlock> find(String response) {
    String all = response.stripLeading();
    int end = all.indexOf(CLOSE);
    if (end < 0) {
      return Optional.empty();
    }
    String before = all.substring(0, end);
    String after = all.substring(end + CLOSE.length());
    if (before.startsWith(OPEN)) {
      return Optional.of(
          new ThinkBlock(before.substring(OPEN.length()).stripLeading(), after.stripLeading()));
    }
    boolean isOwnLine = (before.isEmpty() || before.endsWith("\n")) && after.startsWith("\n");
    return isOwnLine && !before.contains(OPEN) && !all.startsWith("```")
        ? Optional.of(new ThinkBlock(before, after.stripLeading()))
        : Optional.empty();
  }

  /** Returns the text of tool calls with its block, which some models need in their history. */
  public static String restore(String text, JsonNode metadata) {
    return metadata.has(MARKER) && metadata.has("thoughts")
        ? OPEN + "\n" + metadata.get("thoughts").asText() + CLOSE + "\n\n" + text
        : text;
  }
}
