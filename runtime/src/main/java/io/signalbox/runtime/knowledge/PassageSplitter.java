package io.signalbox.runtime.knowledge;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Splits a document's text into passages. A passage never crosses a heading or a page, and long
 * text is split at paragraphs or sentences.
 */
final class PassageSplitter {
  private static final int MAX_PASSAGE_LENGTH = 1_200;
  private static final int MAX_PASSAGES = 10_000;
  private static final int MAX_HEADING_LENGTH = 200;
  private final List<Passage> passages = new ArrayList<>();
  private final TreeMap<Integer, String> headings = new TreeMap<>();
  private final StringBuilder text = new StringBuilder();
  private int page;

  /**
   * A passage. {@code heading} includes the parent headings, and {@code page} is 1 in a document
   * without pages.
   */
  record Passage(String heading, int page, String text) {}

  void startSection(int level, String title) {
    flush(text.length());
    headings.tailMap(level).clear();
    String plain = title.strip().replaceAll("\\s+", " ");
    if (!plain.isEmpty()) {
      headings.put(level, plain.substring(0, Math.min(plain.length(), MAX_HEADING_LENGTH)));
    }
  }

  void startPage() {
    flush(text.length());
    page++;
  }

  void add(String chunk) {
    for (int offset = 0; offset < chunk.length(); offset += MAX_PASSAGE_LENGTH) {
      text.append(chunk, offset, Math.min(chunk.length(), offset + MAX_PASSAGE_LENGTH));
      while (text.length() > MAX_PASSAGE_LENGTH) {
        flush(
            Stream.of("\n\n", ". ", "\n", " ")
                .map(it -> text.lastIndexOf(it, MAX_PASSAGE_LENGTH) + 1)
                .filter(it -> it > MAX_PASSAGE_LENGTH / 3)
                .findFirst()
                .orElse(
                    Character.isLowSurrogate(text.charAt(MAX_PASSAGE_LENGTH))
                        ? MAX_PASSAGE_LENGTH - 1
                        : MAX_PASSAGE_LENGTH));
      }
    }
  }

  private void flush(int end) {
    String piece = text.substring(0, end).replace('\0', ' ').strip();
    text.delete(0, end);
    if (!piece.isEmpty()) {
      if (passages.size() == MAX_PASSAGES) {
        throw RefusalException.invalid(
                "The document has more than "
                    + MAX_PASSAGES
                    + " passages; split it into smaller documents.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      passages.add(new Passage(String.join(" > ", headings.values()), Math.max(1, page), piece));
    }
  }

  List<Passage> finish() {
    flush(text.length());
    return List.copyOf(passages);
  }
}
