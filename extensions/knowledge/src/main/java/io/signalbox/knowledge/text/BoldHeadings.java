package io.signalbox.knowledge.text;

import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the headings that a writer made with bold type instead of a heading style. */
public final class BoldHeadings {
  /** A bold heading lies below every heading that the document declares. */
  private static final int LEVEL = 100;

  private static final int MAX_LINE_LENGTH = 100;
  private static final int MAX_JOINED_LENGTH = 200;

  /** List items, sentences, captions, and the lines of a table of contents. */
  private static final Pattern NO_HEADING =
      Pattern.compile(
          "(?isu)\\s*[-•].*|.*[.,;!。]|(?:tab|fig|abb|табл|рис|图|表|図)\\p{L}{0,4}\\.?\\h*\\d.*"
              + "|.*(?:\\t|\\.\\.|…)\\h*\\d+");

  private BoldHeadings() {}

  /** Returns a heading if a paragraph is bold throughout, short, and not a sentence. */
  public static DocumentBlock paragraph(String text, boolean bold) {
    return bold
            && text.length() <= MAX_LINE_LENGTH
            && !NO_HEADING.matcher(text).matches()
            && text.codePoints().filter(Character::isLetter).count()
                > Math.max(2, text.strip().length() / 2)
        ? new Heading(LEVEL, text)
        : new Paragraph(text);
  }

  /** Joins consecutive bold lines to one heading. If they are too long for that, they are text. */
  static List<DocumentBlock> join(List<DocumentBlock> blocks) {
    List<DocumentBlock> result = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (DocumentBlock block : blocks) {
      if (block instanceof Heading it && it.level() == LEVEL) {
        lines.add(it.text());
      } else if (!(block instanceof Paragraph it && it.text().isBlank())) {
        // A bold line with nothing below it, such as a signature, heads nothing.
        end(lines, block instanceof Paragraph || block instanceof DocumentBlock.Table, result);
        result.add(block);
      }
    }
    end(lines, false, result);
    return result;
  }

  private static void end(List<String> lines, boolean heads, List<DocumentBlock> result) {
    String joined = String.join(" ", lines);
    if (heads && !lines.isEmpty() && joined.length() <= MAX_JOINED_LENGTH) {
      result.add(new Heading(LEVEL, joined));
    } else {
      lines.forEach(it -> result.add(new Paragraph(it)));
    }
    lines.clear();
  }
}
