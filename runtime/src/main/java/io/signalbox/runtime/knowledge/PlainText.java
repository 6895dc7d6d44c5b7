package io.signalbox.runtime.knowledge;

import com.google.common.base.Utf8;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.signalbox.protocol.Refusing;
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
final class PlainText {
  private static final Pattern HEADING = Pattern.compile(" {0,3}(#{1,6})[ \\t](.*)");
  private static final Pattern UNDERLINE = Pattern.compile(" {0,3}(={3,}|-{3,})\\s*");

  private PlainText() {}

  static boolean is(String name) {
    return name.toLowerCase(Locale.ROOT).matches(".*\\.(txt|md|markdown|csv|rst)");
  }

  static List<Passages.Passage> read(byte[] content) {
    Passages passages = new Passages();
    PeekingIterator<String> lines = Iterators.peekingIterator(decoded(content).lines().iterator());
    boolean fenced = false;
    boolean apart = true;
    while (lines.hasNext()) {
      String line = lines.next();
      Matcher heading = HEADING.matcher(line);
      fenced ^= line.stripLeading().startsWith("```") || line.stripLeading().startsWith("~~~");
      if (!fenced && heading.matches()) {
        passages.heading(heading.group(1).length(), heading.group(2));
      } else if (!fenced
          && apart
          && !line.isBlank()
          && line.length() < 200
          && lines.hasNext()
          && UNDERLINE.matcher(lines.peek()).matches()) {
        passages.heading(lines.next().contains("=") ? 1 : 2, line);
      } else {
        passages.add(line + "\n");
      }
      apart = line.isBlank();
    }
    return passages.all();
  }

  /** Decodes UTF-8 or UTF-16 with a byte order mark, and falls back to Windows-1252. */
  private static String decoded(byte[] content) {
    boolean wide =
        content.length > 1
            && ((content[0] == -1 && content[1] == -2) || (content[0] == -2 && content[1] == -1));
    String text =
        new String(
            content,
            wide
                ? StandardCharsets.UTF_16
                : Utf8.isWellFormed(content)
                    ? StandardCharsets.UTF_8
                    : Charset.forName("windows-1252"));
    if (text.indexOf(0) >= 0) {
      throw Refusing.invalid(
          "The document contains NUL bytes, so it is not text; save it as UTF-8.");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
