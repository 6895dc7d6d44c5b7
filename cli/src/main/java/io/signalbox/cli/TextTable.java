package io.signalbox.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** A text table whose columns are sized to fit their content. */
public final class TextTable {
  /** The text and style of one cell. */
  public record Cell(String text, AnsiStyle style) {
    public static Cell of(String text) {
      return new Cell(text, AnsiStyle.PLAIN);
    }
  }

  private final List<String> header;
  private final List<List<Cell>> rows = new ArrayList<>();

  public TextTable(String... header) {
    this.header = List.of(header);
  }

  public TextTable row(Cell... cells) {
    rows.add(List.of(cells));
    return this;
  }

  public TextTable row(String... cells) {
    return row(List.of(cells).stream().map(Cell::of).toArray(Cell[]::new));
  }

  public void print(PrintStream out) {
    int[] widths = new int[header.size()];
    for (int i = 0; i < widths.length; i++) {
      widths[i] = header.get(i).length();
      for (List<Cell> row : rows) {
        widths[i] = Math.max(widths[i], width(row.get(i).text()));
      }
    }
    out.println(
        formatRow(header.stream().map(title -> new Cell(title, AnsiStyle.BOLD)).toList(), widths));
    rows.forEach(row -> out.println(formatRow(row, widths)));
  }

  private static String formatRow(List<Cell> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < cells.size(); i++) {
      Cell cell = cells.get(i);
      line.append(cell.style() == AnsiStyle.PLAIN ? cell.text() : cell.style().apply(cell.text()));
      if (i < cells.size() - 1) {
        line.append(" ".repeat(widths[i] - width(cell.text()) + 2));
      }
    }
    return line.toString();
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
