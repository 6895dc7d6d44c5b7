package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.DocumentFormatsTest.skipped;
import static io.signalbox.knowledge.format.DocumentFormatsTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.knowledge.text.ExtractedDocument;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableRow;
import io.signalbox.knowledge.text.TextDocumentReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.poi.ss.util.CellRangeAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables keep their columns and values, and mails their headers, as programs save them. */
class SavedTablesAndMailsTest {
  private final SkippedParts parts = new SkippedParts();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      0.125 | 0.0% | 12.5%
      12.5 | 0.0"%" | 12.5%
      12.5 | 0.0" %" | 12.5 %
      12.5 | 0.0\\% | 12.5%
      2 | General\\ "h" | 2 h
      45293 | dd.mm.yyyy | 2024-01-02
      """)
  void aNumberIsWrittenAsItsSheetShowsIt(String stored, String pattern, String shown) {
    assertThat(SheetGrid.format(stored, pattern, false)).isEqualTo(shown);
  }

  @Test
  void aMergedHeaderInTheFirstColumnNamesAllItsColumns() {
    SheetGrid grid = new SheetGrid();
    List<String> cells = List.of("2023", "", "2024", "", "Q1", "Q2", "Q1", "Q2");
    for (int i = 0; i < cells.size(); i++) {
      grid.put(i / 4, i % 4, cells.get(i));
    }
    List.of("A1:B1", "C1:D1").forEach(it -> grid.merge(CellRangeAddress.valueOf(it)));

    assertThat(grid.toTable().rows())
        .extracting(TableRow::line)
        .startsWith("| 2023 | 2023 | 2024 | 2024 |");
  }

  @Test
  void aTableInMarkdownKeepsItsMergedCellsInTheirColumns() {
    String table =
        "<table><tr><th rowspan=2>City<th colspan='2'>2024<tr><th>Q1<th>Q2"
            + "<tr><td rowspan=\"2\">Oslo<td>1<td>2<tr><td>3<td>4</table>";

    assertThat(text(TextDocumentReader.read("a.md", "", table.getBytes(StandardCharsets.UTF_8))))
        .isEqualTo(
            ": | City | 2024 | 2024 |\n| City | Q1 | Q2 |\n| Oslo | 1 | 2 |\n| Oslo | 3 | 4 |");
  }

  @Test
  void aNestedTableDoesNotTakeTheColumnsFromItsOuterTable() {
    var blocks =
        HtmlReader.read(
            "<table><tr><td>Plan<td>Price<td>Limits<tr><td>Basic<td><td>"
                + "<table><tr><td>Users<td>3<tr><td>GB<td>10</table></table>",
            parts);

    assertThat(text(ExtractedDocument.of("HTML", Optional.empty(), blocks, parts)))
        .isEqualTo(": | Plan | Price | Limits |\n| Basic |  | [Users, 3; GB, 10] |");
  }

  @Test
  void aMailKeepsAnUnencodedSubjectAndListsAMissingEnd() throws IOException {
    String mail =
        """
        Subject: Отпуск сотрудников отдела
        Content-Type: multipart/mixed; boundary=b

        --b

        Take 30 da""";
    var blocks = new MailReader(parts).read(mail.getBytes(Charset.forName("windows-1251")));
    var read = ExtractedDocument.of("MIME", Optional.empty(), blocks, parts);

    assertThat(text(read)).isEqualTo("Отпуск сотрудников отдела: Take 30 da");
    assertThat(skipped(read)).containsExactly("end of the file");
  }
}
