package io.signalbox.knowledge.format;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.knowledge.format.PdfBand.PdfCell;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds running headers and footers: the first and last lines of a page that recur on other pages,
 * apart from their numbers. They stay in the text, because such a line can also be an invoice's
 * number or total.
 */
final class PdfRunningLines {
  private static final int MIN_PAGES = 3;

  private static final int MAX_PARTS = 3;
  private static final int MIN_TITLE_LENGTH = 30;
  private static final Pattern PAGE_LABEL =
      Pattern.compile(
          "(?iu)(?:page|página|pagina|pág\\.|seite|sida|side|strona|стр\\.|страница) ?\\d{1,4}"
              + "(?: ?(?:/|\\p{L}{1,3}) ?\\d{1,4})?");

  private final Set<LineStart> starts;

  /** The recurring lines of any size, which include titles. */
  private final Set<LineStart> recurring;

  /** A line that is joined from several fragments starts where its first fragment does. */
  private record LineStart(float left, float y, float size) {
    static LineStart of(PdfFragment line) {
      return new LineStart(line.left(), line.y(), line.size());
    }
  }

  /** A first line that is larger than {@code maxSize} is a title, even if it recurs. */
  PdfRunningLines(List<List<PdfFragment>> pages, float maxSize) {
    recurring = findRecurring(pages, Float.MAX_VALUE);
    starts = findRecurring(pages, maxSize);
    pages.forEach(it -> addNumberedHeader(upright(it)));
  }

  private static Set<LineStart> findRecurring(List<List<PdfFragment>> pages, float maxSize) {
    List<List<PdfFragment>> edges = pages.stream().map(it -> edges(upright(it), maxSize)).toList();
    Multiset<String> counts = HashMultiset.create();
    edges.forEach(
        page -> counts.addAll(page.stream().map(PdfRunningLines::key).collect(Collectors.toSet())));
    return edges.stream()
        .flatMap(List::stream)
        .filter(it -> counts.count(key(it)) >= MIN_PAGES)
        .map(LineStart::of)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** A long first line with a number after it is a running header, even on a single page. */
  private void addNumberedHeader(List<PdfFragment> page) {
    double top = page.stream().mapToDouble(PdfFragment::y).min().orElse(0);
    List<PdfFragment> line = page.stream().filter(it -> it.y() < top + 1).toList();
    if (line.size() == 2
        && line.getFirst().text().length() > MIN_TITLE_LENGTH
        && line.getLast().text().matches("\\d{1,3}")
        && line.getLast().left() > line.getFirst().right()) {
      line.forEach(it -> starts.add(LineStart.of(it)));
    }
  }

  /** Joins the parts of a running header or footer into one line, so that it is no table row. */
  List<PdfBand> joinParts(List<PdfBand> bands, List<PdfFragment> fragments) {
    List<PdfFragment> page = upright(fragments);
    DoubleSummaryStatistics range = page.stream().mapToDouble(PdfFragment::y).summaryStatistics();
    return bands.stream()
        .map(
            it ->
                (it.top() < range.getMin() + 1 || it.bottom() > range.getMax() - 1)
                        && it.cells().size() > 1
                        && it.cells().size() <= MAX_PARTS
                        && it.asLines().size() == 1
                        && isRunning(it, page)
                    ? PdfBand.of(it.asLines().getFirst())
                    : it)
        .toList();
  }

  /** The header of a long table recurs too, but it is aligned with its rows or close to them. */
  private boolean isRunning(PdfBand band, List<PdfFragment> page) {
    PdfFragment first = band.first();
    List<PdfFragment> near =
        page.stream()
            .filter(
                it -> !it.sharesLine(first) && Math.abs(it.y() - first.y()) < 4.5 * first.size())
            .toList();
    boolean aligned =
        near.stream().collect(Collectors.groupingBy(it -> Math.round(it.y()))).values().stream()
            .map(line -> new PdfBand(line.stream().map(it -> new PdfCell(List.of(it))).toList()))
            .anyMatch(row -> band.cells().stream().allMatch(row::isAlignedWith));
    boolean apart = near.stream().allMatch(it -> Math.abs(it.y() - first.y()) > 2.2 * first.size());
    return !aligned
        && (band.fragments().anyMatch(it -> PAGE_LABEL.matcher(it.text()).matches())
            || (apart && band.fragments().map(LineStart::of).allMatch(recurring::contains)));
  }

  boolean contains(PdfFragment line) {
    return starts.contains(LineStart.of(line));
  }

  /** Leaves out turned text, such as a note along the margin, whose coordinates differ. */
  private static List<PdfFragment> upright(List<PdfFragment> page) {
    return page.stream()
        .collect(Collectors.groupingBy(PdfFragment::angle, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .max(Comparator.comparingInt(List::size))
        .orElse(page);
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
