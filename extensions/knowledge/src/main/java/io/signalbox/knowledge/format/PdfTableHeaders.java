package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import io.signalbox.knowledge.text.TableRow;
import io.signalbox.knowledge.text.TableSections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a table that continues on the next page the header that it had, and lists a table whose
 * header or columns are uncertain.
 */
final class PdfTableHeaders {
  private static final int MIN_REPORTED_ROWS = 4;
  private final PdfLineJoiner joiner;
  private final SkippedParts skipped;

  /** The last table that ended a page. The rows are the last few, which show its columns. */
  private record OpenTable(int page, List<PdfBand> header, List<PdfBand> rows) {}

  /** The header of the open table, if that table is ruled. */
  private record RuledHeader(PdfGrid grid, List<List<String>> rows) {}

  private Optional<RuledHeader> ruled = Optional.empty();
  private OpenTable open = new OpenTable(-1, List.of(), List.of());

  PdfTableHeaders(PdfLineJoiner joiner, SkippedParts skipped) {
    this.joiner = joiner;
    this.skipped = skipped;
  }

  /**
   * Returns the table that the bands from {@code start} to {@code end} of a page form. If they form
   * no columns, they are returned as lines of text, so that no table is invented.
   */
  DocumentBlock assemble(List<PdfBand> bands, int start, int end, int page) {
    List<PdfBand> own = bands.subList(start, end);
    PdfAlignedTable aligned = PdfAlignedTable.of(own, joiner);
    if (open.page() == page - 1 && start <= 3 && continues(own, aligned.table(), start)) {
      own = concat(open.header(), own);
      aligned = PdfAlignedTable.of(own, joiner);
    }
    switch (aligned.fit()) {
      case CLEAR -> {}
      case AMBIGUOUS_HEADER ->
          skipped.add(
              "column names of a table on page " + page,
              "The header has several lines, and it is uncertain which columns each name belongs"
                  + " to. Add the table as CSV or as a spreadsheet.");
      case SHARED_COLUMNS ->
          skipped.add(
              "columns of a table on page " + page,
              "The columns are uncertain, so some cells may be joined or misplaced. Add the table"
                  + " as CSV or as a spreadsheet.");
      case NONE -> {
        return asText(bands.subList(start, end), page);
      }
    }
    if (remember(aligned.table(), own, end >= bands.size() - 3, page)) {
      ruled = Optional.empty();
    }
    return aligned.table();
  }

  /** Returns bands that are no table as lines of text, and lists their page. */
  Paragraph asText(List<PdfBand> bands, int page) {
    skipped.add(
        "layout of page " + page,
        "Texts stand side by side without clear columns, as in a form, diagram or formula."
            + " They are indexed line by line, so labels may be apart from their values.");
    return new Paragraph(
        bands.stream().map(it -> joiner.join(it.asLines())).collect(Collectors.joining("\n")));
  }

  /** Returns a ruled table, whose rows are the bands of a page from {@code start}. */
  DocumentBlock assemble(PdfRuledTable drawn, List<PdfBand> bands, int start, int page) {
    int end = start + drawn.rows().size();
    List<PdfBand> own = bands.subList(start, end);
    List<List<String>> rows = drawn.texts(joiner);
    int headerRows = drawn.headerRows();
    Table table = toTable(rows, headerRows);
    if (open.page() == page - 1 && start <= 3) {
      Optional<RuledHeader> header = ruled.filter(it -> it.grid().hasColumnsOf(drawn.grid()));
      if (header.isEmpty() && continues(own, table, start)) {
        return assemble(bands, start, end, page);
      } else if (header.isPresent() && startsWithData(own, table, start)) {
        own = concat(open.header(), own);
        rows.addAll(0, header.get().rows());
        headerRows = header.get().rows().size();
        table = toTable(rows, headerRows);
      }
    }
    if (remember(table, own, end >= bands.size() - 3, page)) {
      int from = own.indexOf(open.header().getFirst());
      ruled =
          Optional.of(
              new RuledHeader(drawn.grid(), rows.subList(from, from + open.header().size())));
    }
    return table;
  }

  /** A header of one row is not marked, because the first row can also be a title. */
  private static Table toTable(List<List<String>> rows, int headerRows) {
    return TableAssembler.table(
        rows,
        IntStream.range(0, headerRows > 1 ? headerRows : 0).boxed().collect(Collectors.toSet()));
  }

  /** Lists a missing header, and returns whether the table may continue on the next page. */
  private boolean remember(Table table, List<PdfBand> own, boolean endsPage, int page) {
    List<TableSections.TableSection> sections = TableSections.of(table.rows());
    List<TableRow> header = sections.getLast().header();
    boolean opens =
        endsPage && !header.isEmpty() && header.stream().noneMatch(TableRow::hasFigures);
    if (opens) {
      // Each band gives one row.
      int from = table.rows().lastIndexOf(header.getFirst());
      int to = Math.min(own.size(), from + header.size());
      open =
          new OpenTable(
              page, own.subList(from, to), own.subList(Math.max(to, own.size() - 10), own.size()));
    }
    if (sections.stream().anyMatch(PdfTableHeaders::lacksHeader)) {
      skipped.add(
          "header of a table on page " + page,
          "The rows are indexed, but the names of their columns were not found. Add the table as"
              + " CSV or as a spreadsheet.");
    }
    return opens;
  }

  /** A first row of words is no header if it is set unlike the open table's header. */
  private boolean startsWithData(List<PdfBand> own, Table table, int start) {
    PdfFragment first = own.getFirst().first();
    PdfFragment header = open.header().getFirst().first();
    return table.rows().getFirst().hasFigures() || (start <= 1 && header.bold() && !first.bold());
  }

  /** A table continues if it has the open table's columns and no header of its own. */
  private boolean continues(List<PdfBand> own, Table table, int start) {
    List<PdfBand> before = concat(open.header(), open.rows());
    int width = width(PdfAlignedTable.of(before, joiner).table());
    return startsWithData(own, table, start)
        && (width(table) == width
            || (2 * width(table) > width
                && width(table) < width
                && width(PdfAlignedTable.of(concat(before, own), joiner).table()) == width));
  }

  private static boolean lacksHeader(TableSections.TableSection section) {
    return section.rows().size() >= MIN_REPORTED_ROWS
        && section.titles().stream().allMatch(it -> it.filled() < 2)
        && (section.header().stream().anyMatch(it -> it.filled() > 2 && it.hasFigures())
            || namesFewColumns(section));
  }

  /** A letterhead above a table can be taken for its header. */
  private static boolean namesFewColumns(TableSections.TableSection section) {
    int widest = section.rows().stream().mapToInt(TableRow::filled).max().orElse(0);
    return widest > 3 && 2 * section.header().stream().mapToInt(TableRow::filled).sum() < widest;
  }

  private static int width(Table table) {
    return table.rows().stream().mapToInt(it -> it.cells().size()).max().orElse(0);
  }

  private static List<PdfBand> concat(List<PdfBand> first, List<PdfBand> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
