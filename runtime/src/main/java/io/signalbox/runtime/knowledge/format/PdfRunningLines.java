package io.signalbox.runtime.knowledge.format;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds running headers and footers: the first and last lines of a page that recur on other pages,
 * apart from their numbers. They stay in the text, because such a line can also be an invoice's
 * number or total.
 */
final class PdfRunningLines {
  private static final int MIN_PAGES = 3;

  private final Set<LineStart> starts = new HashSet<>();

  /** A line that is joined from several fragments starts where its first fragment does. */
  private record LineStart(float left, float y, float size) {
    static LineStart of(PdfFragment line) {
      return new LineStart(line.left(), line.y(), line.size());
    }
  }

  /** A first line that is larger than {@code maxSize} is a title, even if it recurs. */
  PdfRunningLines(List<List<PdfFragment>> pages, float maxSize) {
    List<List<PdfFragment>> edges = pages.stream().map(it -> edges(it, maxSize)).toList();
    Multiset<String> counts = HashMultiset.create();
    edges.forEach(
        page -> counts.addAll(page.stream().map(PdfRunningLines::key).collect(Collectors.toSet())));
    edges.stream()
        .flatMap(List::stream)
        .filter(it -> counts.count(key(it)) >= MIN_PAGES)
        .forEach(it -> starts.add(LineStart.of(it)));
  }

  boolean contains(PdfFragment line) {
    return starts.contains(LineStart.of(line));
  }

  private static List<PdfFragment> edges(List<PdfFragment> page, float maxSize) {
    DoubleSummaryStatistics range = page.stream().mapToDouble(PdfFragment::y).summaryStatistics();
    return page.stream()
        .filter(
            it ->
                it.y() < range.getMin() + it.size()
                    ? it.size() <= maxSize
                    : it.y() > range.getMax() - it.size())
        .toList();
  }

  /** The page number changes sides between odd and even pages. */
  private static String key(PdfFragment line) {
    return line.text().replaceAll("[\\d\\s]", "");
  }
}
