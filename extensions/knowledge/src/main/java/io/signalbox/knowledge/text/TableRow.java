package io.signalbox.knowledge.text;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A row of a table.
 *
 * @param line the row as it appears in a passage
 * @param header whether the document marks it as a header row
 */
public record TableRow(List<String> cells, String line, boolean header) {
  private static final Pattern NUMBER =
      Pattern.compile("[-+−–(<>~≈\\p{Sc} ]*+\\.?\\d[\\d.,'’ \\u00a0]*+[%)*\\p{Sc} ]*+");
  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");

  public TableRow {
    cells = List.copyOf(cells);
  }

  /** Returns a row that is written as in Markdown. */
  public static TableRow of(List<String> cells, boolean header) {
    return new TableRow(
        cells,
        cells.stream()
            .map(it -> it.replace("|", "\\|"))
            .collect(Collectors.joining(" | ", "| ", " |")),
        header);
  }

  /** Returns the number of cells that have text. */
  public int filled() {
    return (int) cells.stream().filter(it -> !it.isBlank()).count();
  }

  /** Returns whether a cell is a number. Years do not count, because they name columns. */
  public boolean hasFigures() {
    return cells.stream()
        .map(String::strip)
        .anyMatch(it -> NUMBER.matcher(it).matches() && !YEAR.matcher(it).matches());
  }
}
