package io.signalbox.agents.session;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the tool calls that a model without tools writes into its text. It is pure. */
final class ToolCallMarkup {
  private static final Pattern FENCE_OR_CALL =
      Pattern.compile(
          "```|`?(<(\\w{1,20}:)?(tool_calls?|function_calls?)>|<function=|\\[TOOL_CALLS]"
              + "|<[|｜](python_tag|tool[_▁]call|DSML))");

  private ToolCallMarkup() {}

  /** Returns the text before the first call. Markup that is quoted as code is no call. */
  static String textBefore(String text) {
    boolean inFence = false;
    for (Matcher found = FENCE_OR_CALL.matcher(text); found.find(); ) {
      if (found.group().equals("```")) {
        inFence = !inFence;
      } else if (!inFence && !found.group().startsWith("`")) {
        return text.substring(0, found.start()).strip();
      }
    }
    return text;
  }
}
