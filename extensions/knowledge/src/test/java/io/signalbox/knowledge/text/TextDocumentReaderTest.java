package io.signalbox.knowledge.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.knowledge.text.PassageSplitter.Passage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Text formats keep their rows, headers and headings. */
class TextDocumentReaderTest {
  private static List<Passage> read(String name, String text) {
    return TextDocumentReader.read(name, "", text.getBytes(StandardCharsets.UTF_8)).passages();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '@',
      quoteCharacter = '\'',
      textBlock =
          """
      a.csv @ 'part,name,stock' @ 'P%d,"Bolt no. 1, long\\nsecond line",7'
      a.csv @ 'Stock list;;\\n\\npart;name;stock' @ 'P%d;Bolt no. 1;7,5'
      a.xls @ 'part\\tname\\tstock' @ 'P%d\\tBolt. Long\\t7'
      a.md @ 'Intro\\n\\n| part | name | stock |\\n|---|---|--:|' @ '| P%d | Bolt. Long | 7 |'
      """)
  void everyPassageOfATableHasTheHeaderAndWholeRows(String name, String header, String row) {
    List<String> rows =
        IntStream.range(0, 300).mapToObj(i -> row.translateEscapes().formatted(i)).toList();
    List<Passage> passages = read(name, header.translateEscapes() + "\n" + String.join("\n", rows));

    assertThat(passages)
        .hasSizeGreaterThan(3)
        .allMatch(it -> it.text().matches("(?s).*part.+name.+stock.*"));
    assertThat(rows)
        .allMatch(it -> passages.stream().anyMatch(passage -> passage.text().contains(it)));
  }

  @Test
  void anEmptyFileIsListedAsSkipped() {
    assertThat(TextDocumentReader.read("a.csv", "", new byte[0]).report().skipped())
        .singleElement()
        .matches(it -> it.part().equals("whole file"));
  }

  @Test
  void aTableBelowAnotherHasItsOwnHeader() {
    String rows = "Zone,%1$d,%1$d\n";
    List<Passage> passages =
        read(
            "a.csv",
            "2023,Sales,Profit\n"
                + rows.formatted(11).repeat(150)
                + "\n2022,Sales,Profit\n"
                + rows.formatted(77).repeat(150));

    assertThat(passages)
        .allMatch(
            it ->
                it.text().contains("77") == it.text().contains("2022")
                    && it.text().contains("11") == it.text().contains("2023"));
  }

  @Test
  void aRowThatIsTooLongNamesItsColumns() {
    assertThat(read("a.csv", "id,story,price\nA7," + "word ".repeat(900) + ",42\nA8,short,1"))
        .anyMatch(it -> it.text().contains("id: A7") && it.text().contains("price: 42"));
  }

  @Test
  void noHeadingIsLost() {
    assertThat(
            read(
                "a.md",
                "# News\n## Closed on Friday\n## Parking\nNorth gate\n# "
                    + "long ".repeat(60)
                    + "end"))
        .contains(
            new Passage("News", 1, "Closed on Friday"),
            new Passage("News > Parking", 1, "North gate"))
        .anyMatch(it -> it.text().endsWith("end"));
    assertThat(read("a.txt", "Order\n# of boxes: 4"))
        .containsExactly(new Passage("", 1, "Order\n# of boxes: 4"));
  }

  @Test
  void theContentDecidesTheKind() {
    Map<String, DocumentKind> kinds =
        Map.of(
            "%PDF-1.4",
            DocumentKind.PDF,
            "{\\rtf1 a}",
            DocumentKind.RTF,
            "<!DOCTYPE html><p>",
            DocumentKind.HTML,
            "PK\3\4",
            DocumentKind.ZIP,
            "GIF89a",
            DocumentKind.PICTURE,
            "Only words",
            DocumentKind.TEXT);
    for (String name : List.of("a.txt", "a.pdf", "a.docx", "a")) {
      kinds.forEach(
          (content, kind) ->
              assertThat(DocumentKind.of(name, "", content.getBytes(StandardCharsets.UTF_8)))
                  .isEqualTo(kind));
    }
  }
}
