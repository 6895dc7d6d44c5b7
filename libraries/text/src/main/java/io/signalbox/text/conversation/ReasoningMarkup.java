package io.signalbox.text.conversation;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the blocks in which a model writes its reasoning into its text. It is pure. */
public final class ReasoningMarkup {
  private static final Pattern TAG =
      Pattern.compile("(?i)</?(think|thinking|thought|reasoning)>|\\[/?THINK]");

  private static final Pattern POSSIBLE_TAG =
      Pattern.compile(TAG.pattern() + "|[<\\[]/?[a-z]{0,9}\\z");

  private ReasoningMarkup() {}

  /** Returns an unfinished text up to its first tag, or up to what may still become one. */
  public static String beforeTags(String text) {
    Matcher tag = POSSIBLE_TAG.matcher(text);
    return tag.find() ? text.substring(0, tag.start()) : text;
  }

  /**
   * Returns the text around the blocks. A block at the beginning may be cut off, and it may lack
   * its opening tag, which some servers put into the prompt.
   */
  public static String withoutBlocks(String text) {
    StringBuilder kept = new StringBuilder();
    int from = 0;
    String awaited = "";
    for (Matcher tag = TAG.matcher(text); tag.find(); ) {
      String name = tag.group().toLowerCase(Locale.ROOT);
      if (awaited.isEmpty() && name.charAt(1) != '/') {
        kept.append(text, from, tag.start());
        from = tag.start();
        awaited = name.charAt(0) + "/" + name.substring(1);
      } else if (name.equals(awaited)
          || (awaited.isEmpty() && from == 0 && name.contains("think"))) {
        from = tag.end();
        awaited = "";
      }
    }
    boolean isCutOff = !awaited.isEmpty() && kept.toString().isBlank();
    return isCutOff ? "" : kept.append(text, from, text.length()).toString().strip();
  }
}
