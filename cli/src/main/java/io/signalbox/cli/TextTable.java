package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A text table whose columns are sized to fit their content. */
public final class TextTable {
  private final List<String> header;
  private final List<List<StyledText>> rows = new ArrayList<>();

  public TextTable(String... header) {
    this.header = List.of(header);
  }

  /** Adds a row. A cell is a string or a {@link StyledText}. */
  public TextTable row(Object... cells) {
    rows.add(
        Stream.of(cells)
            .map(it -> it instanceof StyledText text ? text : StyledText.plain(it.toString()))
            .toList());
    return this;
  }

  /** Adds a row for each item. Each cell is a template of {@link JsonText}. */
  public TextTable rows(Iterable<JsonNode> items, String... cells) {
    items.forEach(item -> row(Stream.of(cells).map(it -> JsonText.fill(item, it)).toArray()));
    return this;
  }

  public void print(TerminalWriter out) {
    int[] widths = new int[header.size()];
    for (int i = 0; i < widths.length; i++) {
      widths[i] = header.get(i).length();
      for (List<StyledText> row : rows) {
        widths[i] = Math.max(widths[i], width(row.get(i).text()));
      }
    }
    var titles = header.stream().map(title -> new StyledText(title, AnsiStyle.BOLD)).toList();
    out.println(formatRow(titles, widths));
    rows.forEach(row -> out.println(formatRow(row, widths)));
  }

  private static List<StyledText> formatRow(List<StyledText> cells, int[] widths) {
    List<StyledText> line = new ArrayList<>();
    for (int i = 0; i < cells.size(); i++) {
      StyledText cell = cells.get(i);
      line.add(cell);
      if (i < cells.size() - 1) {
        line.add(StyledText.plain(" ".repeat(widths[i] - width(cell.text()) + 2)));
      }
    }
    return line;
  }

  private static int width(String text) {
    String escaped = TerminalEscaper.escape(text);
    return escaped.codePointCount(0, escaped.length());
  }
}
