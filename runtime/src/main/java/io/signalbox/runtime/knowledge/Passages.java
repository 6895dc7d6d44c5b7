package io.signalbox.runtime.knowledge;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusing;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Splits a document's text into passages. A passage never crosses a heading or a page, and long
 * text is split at paragraphs or sentences.
 */
final class Passages {
  private static final int LONGEST = 1_200;
  private static final int MOST = 10_000;
  private static final int LONGEST_HEADING = 200;
  private final List<Passage> all = new ArrayList<>();
  private final TreeMap<Integer, String> headings = new TreeMap<>();
  private final StringBuilder text = new StringBuilder();
  private int page;

  /**
   * A passage. {@code heading} includes the parent headings, and {@code page} is 1 in a document
   * without pages.
   */
  record Passage(String heading, int page, String text) {}

  void heading(int level, String title) {
    cut(text.length());
    headings.tailMap(level).clear();
    String plain = title.strip().replaceAll("\\s+", " ");
    if (!plain.isEmpty()) {
      headings.put(level, plain.substring(0, Math.min(plain.length(), LONGEST_HEADING)));
    }
  }

  void page() {
    cut(text.length());
    page++;
  }

  void add(String more) {
    for (int at = 0; at < more.length(); at += LONGEST) {
      text.append(more, at, Math.min(more.length(), at + LONGEST));
      while (text.length() > LONGEST) {
        cut(
            Stream.of("\n\n", ". ", "\n", " ")
                .map(it -> text.lastIndexOf(it, LONGEST) + 1)
                .filter(it -> it > LONGEST / 3)
                .findFirst()
                .orElse(Character.isLowSurrogate(text.charAt(LONGEST)) ? LONGEST - 1 : LONGEST));
      }
    }
  }

  private void cut(int end) {
    String piece = text.substring(0, end).replace('\0', ' ').strip();
    text.delete(0, end);
    if (!piece.isEmpty()) {
      if (all.size() == MOST) {
        throw Refusing.invalid(
                "The document has more than "
                    + MOST
                    + " passages; split it into smaller documents.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      all.add(new Passage(String.join(" > ", headings.values()), Math.max(1, page), piece));
    }
  }

  List<Passage> all() {
    cut(text.length());
    return List.copyOf(all);
  }
}
