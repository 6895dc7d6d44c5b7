package io.signalbox.analysis.taint;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A task split into the author's own text and pasted blocks. Pasted text is untrusted even though
 * the author passed it on.
 */
public record QuotedTextSplit(String ownText, List<String> quoted) {
  private static final String GAP_AFTER_COLON = "(?<=:)(?:[\\s&&[^\\n]]*+\\n){2,}+";
  private static final Pattern GAP = Pattern.compile(GAP_AFTER_COLON);
  private static final Pattern QUOTED_BLOCK =
      Pattern.compile(
          "```.*?(```|\\z)|\"\"\".*?(\"\"\"|\\z)|'''.*?('''|\\z)"
              + "|<([a-zA-Z][\\w-]*)[^>]*>.*?(</\\4>|\\z)|^[>|] ?.*?$"
              + "|-{3,} ?(original|forwarded|begin|start|urspr)[^\\n]*.*\\z"
              + "|"
              + GAP_AFTER_COLON
              + ".*\\z",
          Pattern.DOTALL | Pattern.MULTILINE | Pattern.CASE_INSENSITIVE);

  public QuotedTextSplit {
    quoted = List.copyOf(quoted);
  }

  /** Returns the text in a form in which a list after a colon does not count as pasted. */
  public static String withOwnLists(String text) {
    return GAP.matcher(text).replaceAll("\n");
  }

  public static QuotedTextSplit split(String task) {
    List<String> quoted = new ArrayList<>();
    Matcher blocks = QUOTED_BLOCK.matcher(task);
    StringBuilder ownText = new StringBuilder();
    while (blocks.find()) {
      quoted.add(blocks.group());
      blocks.appendReplacement(ownText, " ");
    }
    blocks.appendTail(ownText);
    return new QuotedTextSplit(ownText.toString(), quoted);
  }
}
