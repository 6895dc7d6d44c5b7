package io.signalbox.knowledge.format;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.common.primitives.Doubles;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.PassageSplitter;
import io.signalbox.knowledge.text.TableAssembler;
import io.signalbox.knowledge.text.TableRow;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.poi.ss.usermodel.DataFormatter;
import org.apache.poi.ss.usermodel.DateUtil;
import org.apache.poi.ss.util.CellRangeAddress;

/** The cells of a sheet. It stores only those with text, however far apart they lie. */
final class SheetGrid {
  private static final int MAX_CELLS = 5_000_000;
  private static final int MAX_MERGE = 100;
  private static final char LITERAL_PERCENT = '％';
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*+\"");
  private static final Pattern GENERAL_WITH_UNIT =
      Pattern.compile("(?i)General((?: |\\\\.|\"[^\"]*+\"){1,40}+)");
  private static final ThreadLocal<DataFormatter> FORMATTER =
      ThreadLocal.withInitial(() -> new DataFormatter(Locale.US));
  private final TreeMap<Integer, TreeMap<Integer, String>> rows = new TreeMap<>();
  private final TreeSet<Integer> columns = new TreeSet<>();
  private final RangeSet<Integer> hiddenRows = TreeRangeSet.create();
  private final RangeSet<Integer> hiddenColumns = TreeRangeSet.create();

  void hideRows(int first, int last) {
    hiddenRows.add(Range.closed(first, Math.max(first, last)));
  }

  void hideColumns(int first, int last) {
    hiddenColumns.add(Range.closed(first, Math.max(first, last)));
  }

  void put(int row, int column, String text) {
    if (!text.isBlank()) {
      rows.computeIfAbsent(row, _ -> new TreeMap<>()).put(column, InlineMarkup.oneLine(text));
      columns.add(column);
      if ((long) rows.size() * columns.size() > 4L * MAX_CELLS) {
        throw PassageSplitter.tooLarge();
      }
    }
  }

  /** Adds a remark to a cell, so that it stays with its row. */
  void annotate(int row, int column, String remark) {
    put(row, column, get(row, column) + " " + remark);
  }

  private String get(int row, int column) {
    TreeMap<Integer, String> cells = rows.get(row);
    return cells == null ? "" : cells.getOrDefault(column, "");
  }

  /** Repeats a merged cell in the rows that it covers, and in the columns that it names. */
  void merge(CellRangeAddress range) {
    int top = range.getFirstRow();
    int left = range.getFirstColumn();
    String text = get(top, left);
    if (text.isEmpty()
        || text.length() > 200
        || range.getLastRow() < top
        || range.getLastColumn() < left) {
      return;
    }
    rows.subMap(top, false, range.getLastRow(), true)
        .values()
        .forEach(it -> it.putIfAbsent(left, text));
    // Only a cell above several filled cells names columns. Others are merged to make room.
    Map.Entry<Integer, TreeMap<Integer, String>> below = rows.higherEntry(range.getLastRow());
    // In the first column, such a cell is a title or a label, unless it begins a row of names.
    boolean beginsNames =
        top == rows.firstKey() && rows.firstEntry().getValue().lastKey() > range.getLastColumn();
    if (below != null && (left > columns.first() || beginsNames)) {
      below.getValue().subMap(left, false, range.getLastColumn(), true).keySet().stream()
          .limit(MAX_MERGE)
          .filter(it -> get(top, it).isEmpty())
          .toList()
          .forEach(it -> put(top, it, text));
    }
  }

  Table toTable() {
    List<List<String>> cells = new ArrayList<>();
    BitSet hidden = new BitSet();
    int next = rows.isEmpty() ? 0 : rows.firstKey();
    for (Map.Entry<Integer, TreeMap<Integer, String>> row : rows.entrySet()) {
      if (row.getKey() > next) {
        cells.add(List.of());
      }
      cells.add(
          columns.headSet(row.getValue().lastKey(), true).stream()
              .map(
                  it ->
                      InlineMarkup.mark(
                          row.getValue().getOrDefault(it, ""),
                          hiddenColumns.contains(it) ? RunStyle.HIDDEN : RunStyle.NORMAL))
              .toList());
      hidden.set(cells.size() - 1, hiddenRows.contains(row.getKey()));
      next = row.getKey() + 1;
    }
    List<TableRow> table = new ArrayList<>(TableAssembler.table(cells, Set.of()).rows());
    hidden.stream()
        .forEach(
            i ->
                table.set(
                    i,
                    new TableRow(
                        table.get(i).cells(), table.get(i).line() + " [Hidden row]", false)));
    return new Table(table);
  }

  /**
   * Formats a number as the sheet shows it. Dates are written in ISO 8601, because their display
   * depends on the reader's locale, and numbers without a format keep all their digits.
   */
  static String format(String stored, String pattern, boolean since1904) {
    Double number = Doubles.tryParse(stored);
    if (number == null || !Double.isFinite(number)) {
      return stored;
    }
    if (pattern.isEmpty() || pattern.equalsIgnoreCase("General") || pattern.equals("@")) {
      return BigDecimal.valueOf(number)
          .round(new MathContext(15))
          .stripTrailingZeros()
          .toPlainString();
    }
    Matcher unit = GENERAL_WITH_UNIT.matcher(pattern);
    if (unit.matches()) {
      return format(stored, "", since1904) + unit.group(1).replaceAll("[\"\\\\]", "");
    }
    String letters = pattern.replaceAll("\\[[^\\]]*]|\"[^\"]*\"", "").toLowerCase(Locale.ROOT);
    if (number >= 1
        && number < 2_958_466
        && letters.contains("d")
        && !letters.contains("mmm")
        && DateUtil.isADateFormat(-1, pattern)) {
      LocalDateTime time = DateUtil.getLocalDateTime(number, since1904, true);
      return time.toLocalDate() + (letters.contains("h") ? " " + time.toLocalTime() : "");
    }
    try {
      String shown =
          FORMATTER
              .get()
              .formatRawCellContents(number, -1, protectPercent(pattern), since1904)
              .replace(LITERAL_PERCENT, '%')
              .replaceAll("^\\*|(?<=\\p{Sc})\\*", "");
      return shown.isBlank() ? format(stored, "", since1904) : shown;
    } catch (IllegalArgumentException _) {
      return format(stored, "", since1904);
    }
  }

  /** A percent sign in quotes is only text, but the formatter would multiply the number by 100. */
  private static String protectPercent(String pattern) {
    return QUOTED
        .matcher(pattern)
        .replaceAll(it -> Matcher.quoteReplacement(it.group().replace('%', LITERAL_PERCENT)));
  }

  /** Returns the text of a page header or footer without its codes for fonts and fields. */
  static String withoutCodes(String header) {
    return InlineMarkup.oneLine(
        Pattern.compile("&(?:\"[^\"]*\"|K[0-9A-Fa-f+-]{6}|\\d+|[A-Za-z&])")
            .matcher(header)
            .replaceAll(
                it ->
                    it.group().equals("&&")
                        ? "&"
                        : it.group().matches("&[LCRPNDTAFZ]") ? " " : ""));
  }
}
