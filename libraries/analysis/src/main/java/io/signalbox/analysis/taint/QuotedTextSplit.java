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
  private static final Pattern QUOTED_BLOCK =
      Pattern.compile(
          "```.*?(```|\\z)|\"\"\".*?(\"\"\"|\\z)|'''.*?('''|\\z)"
              + "|<([a-zA-Z][\\w-]*)[^>]*>.*?(</\\4>|\\z)|^[>|] ?.*?$"
              + "|-{3,} ?(original|forwarded|begin|start|urspr)[^\\n]*.*\\z"
              + "|(?<=:)\\s*\\n\\s*\\n.*\\z",
          Pattern.DOTALL | Pattern.MULTILINE | Pattern.CASE_INSENSITIVE);

  private static final Pattern ADDRESS_IN_LAST_LINE =
      Pattern.compile("<[\\w.+-]{1,64}@[\\w.-]{1,255}>([^<\\v]{0,300}+)\\s*+");
  private static final Pattern QUOTATION_SIGN = Pattern.compile("[:\"“”„«»]");

  public QuotedTextSplit {
    quoted = List.copyOf(quoted);
  }

  public static QuotedTextSplit split(String task) {
    List<String> quoted = new ArrayList<>();
    Matcher blocks = QUOTED_BLOCK.matcher(task);
    StringBuilder ownText = new StringBuilder();
    while (blocks.find()) {
      if (!isOwnAddress(blocks.group(), task)) {
        quoted.add(blocks.group());
        blocks.appendReplacement(ownText, " ");
      }
    }
    blocks.appendTail(ownText);
    return new QuotedTextSplit(ownText.toString(), quoted);
  }

  /**
   * An email address in angle brackets is no tag. But it also begins a pasted mail, so it is the
   * author's own only if nothing suggests a quotation and no instruction follows it.
   */
  private static boolean isOwnAddress(String block, String task) {
    Matcher address = ADDRESS_IN_LAST_LINE.matcher(block);
    return address.matches()
        && !QUOTATION_SIGN.matcher(task).find()
        && !QUOTED_BLOCK.matcher(address.group(1)).find()
        && !InstructionCues.isDirective(address.group(1));
  }
}
