package io.signalbox.runtime.knowledge;

import com.google.common.base.Utf8;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.signalbox.protocol.RefusalException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts passages from plain text and Markdown. The text is kept as written and needs no child
 * process.
 */
final class PlainTextExtractor {
  private static final Pattern HEADING = Pattern.compile(" {0,3}(#{1,6})[ \\t](.*)");
  private static final Pattern UNDERLINE = Pattern.compile(" {0,3}(={3,}|-{3,})\\s*");

  private PlainTextExtractor() {}

  static boolean supports(String name) {
    return name.toLowerCase(Locale.ROOT).matches(".*\\.(txt|md|markdown|csv|rst)");
  }

  static List<PassageSplitter.Passage> extract(byte[] content) {
    PassageSplitter passages = new PassageSplitter();
    PeekingIterator<String> lines = Iterators.peekingIterator(decode(content).lines().iterator());
    boolean fenced = false;
    boolean afterBlankLine = true;
    while (lines.hasNext()) {
      String line = lines.next();
      Matcher heading = HEADING.matcher(line);
      fenced ^= line.stripLeading().startsWith("```") || line.stripLeading().startsWith("~~~");
      if (!fenced && heading.matches()) {
        passages.startSection(heading.group(1).length(), heading.group(2));
      } else if (!fenced
          && afterBlankLine
          && !line.isBlank()
          && line.length() < 200
          && lines.hasNext()
          && UNDERLINE.matcher(lines.peek()).matches()) {
        passages.startSection(lines.next().contains("=") ? 1 : 2, line);
      } else {
        passages.add(line + "\n");
      }
      afterBlankLine = line.isBlank();
    }
    return passages.finish();
  }

  /** Decodes UTF-8 or UTF-16 with a byte order mark, and falls back to Windows-1252. */
  private static String decode(byte[] content) {
    boolean utf16 =
        content.length > 1
            && ((content[0] == -1 && content[1] == -2) || (content[0] == -2 && content[1] == -1));
    String text =
        new String(
            content,
            utf16
                ? StandardCharsets.UTF_16
                : Utf8.isWellFormed(content)
                    ? StandardCharsets.UTF_8
                    : Charset.forName("windows-1252"));
    if (text.indexOf(0) >= 0) {
      throw RefusalException.invalid(
          "The document contains NUL bytes, so it is not text; save it as UTF-8.");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
