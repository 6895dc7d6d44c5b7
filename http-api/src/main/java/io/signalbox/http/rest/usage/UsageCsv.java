package io.signalbox.http.rest.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.thread.UsageQuery;
import java.math.BigDecimal;
import java.time.YearMonth;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes usage totals as CSV (RFC 4180) that a spreadsheet can open without running formulas. */
public final class UsageCsv {
  private static final Pattern FORMULA = Pattern.compile("^(?:[\\t\\r\\n]|\\s*[=+@-])");
  private static final Pattern PLAIN = Pattern.compile("[\\w:/.@-]*");

  /** Scripts read columns by their position, so the total that came later is the last column. */
  static final List<String> TOTALS =
      UsageQuery.TOTALS.stream().filter(it -> !it.equals("estimatedCalls")).toList();

  private UsageCsv() {}

  /** A file is passed on without its request, so each row says which days and calls it covers. */
  static String write(UsageQuery query, String covers, List<ObjectNode> items) {
    List<String> columns = Stream.concat(query.by().stream(), TOTALS.stream()).toList();
    Stream<String> extraColumns =
        Stream.of("costDollars", "from", "to", "covers", "estimatedCalls");
    StringBuilder csv = new StringBuilder(line(Stream.concat(columns.stream(), extraColumns)));
    for (ObjectNode item : items) {
      String dollars = new BigDecimal(item.path("costMicros").bigIntegerValue(), 6).toPlainString();
      String prefix =
          item.has("hour")
              ? item.path("hour").asText().replaceFirst("T.*", "")
              : item.path("day").asText(item.path("month").asText(""));
      String estimated = item.path("estimatedCalls").asText("0");
      var extraCells =
          Stream.of(dollars, firstDay(query, prefix), lastDay(query, prefix), covers, estimated);
      csv.append(
          line(Stream.concat(columns.stream().map(it -> item.path(it).asText("")), extraCells)));
    }
    return csv.toString();
  }

  private static String firstDay(UsageQuery query, String dayOrMonth) {
    String first = query.firstDay().toString();
    return first.startsWith(dayOrMonth) ? first : (dayOrMonth + "-01").substring(0, first.length());
  }

  private static String lastDay(UsageQuery query, String dayOrMonth) {
    String last = query.lastDay().toString();
    if (last.startsWith(dayOrMonth)) {
      return last;
    }
    return dayOrMonth.length() == last.length()
        ? dayOrMonth
        : YearMonth.parse(dayOrMonth).atEndOfMonth().toString();
  }

  /** Returns one row with its line break. */
  public static String line(Stream<String> cells) {
    return cells.map(UsageCsv::cell).collect(Collectors.joining(",", "", "\r\n"));
  }

  /** Callers choose tags and model names, so a cell that looks like a formula is made a text. */
  private static String cell(String value) {
    String text = FORMULA.matcher(value).find() ? "'" + value : value;
    return PLAIN.matcher(text).matches() ? text : '"' + text.replace("\"", "\"\"") + '"';
  }
}
