package io.signalbox.runtime.knowledge.format;

import static io.signalbox.runtime.knowledge.format.GeneratedPdf.draw;
import static io.signalbox.runtime.knowledge.format.GeneratedPdf.font;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.pdfbox.cos.COSArray;
import org.apache.pdfbox.cos.COSDictionary;
import org.apache.pdfbox.cos.COSInteger;
import org.apache.pdfbox.cos.COSName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The words of a PDF stay whole although its fonts are incomplete, or the page is listed. */
class PdfFontsTest {
  @TempDir private Path folder;

  @Test
  void aStandardFontWithItsOwnEncodingHasItsPublishedWidths() throws IOException {
    // Each letter of Courier is 6 points wide.
    String page = draw("100 500 little fi", "154 500 lter", "184 500 WWW", "208 500 now");

    GeneratedPdf pdf = GeneratedPdf.read(folder, withNames("Courier", "endash"), page);

    assertThat(pdf.text()).isEqualTo("little filter WWW now");
    assertThat(pdf.skipped()).isEmpty();
  }

  @Test
  void aPageWithAFontOfUnknownWidthsIsListed() throws IOException {
    String known = draw("100 500 Known words").replace("/F", "/B");

    assertThat(GeneratedPdf.read(folder, font("House"), draw("100 500 Words"), known).skipped())
        .containsExactly("spaces on page 1");
  }

  @Test
  void glyphNamesCompleteTheLigaturesAndFullStopsOfAWrongUnicodeMap() throws IOException {
    COSDictionary font = withNames("Helvetica", "f_f_i", "fl", "period", "a");
    map(font, "<01> <0069>", "<02> <006C>", "<03> <0020>", "<04> <0436>");

    assertThat(GeneratedPdf.read(folder, font, draw("100 500 O\1ce \2oor 1\0035 \4")).text())
        .isEqualTo("Office floor 1.5 ж");
  }

  @Test
  void aLetterInAFontOfOrnamentsIsABullet() throws IOException {
    COSDictionary font = font("ZapfDingbats");
    map(font, "<6C> <FF72>");
    String page = draw("100 500 l") + draw("112 500 Pay on time").replace("/F", "/B");

    assertThat(GeneratedPdf.read(folder, font, page).text()).isEqualTo("• Pay on time");
  }

  @Test
  void symbolsThatAreStoredAsOtherCharactersAreTranslated() throws IOException {
    for (String sample :
        List.of("SymbolMT F06D μ", "Wingdings F0FE ☑", "ITFRupee 0060 ₹", "Arial 0080 €")) {
      String[] parts = sample.split(" ", 3);
      COSDictionary font = font(parts[0]);
      map(font, "<6D> <" + parts[1] + ">");
      String page = draw("100 500 m") + draw("112 500 each").replace("/F", "/B");

      assertThat(GeneratedPdf.read(folder, font, page).text()).startsWith(parts[2]);
    }
  }

  @Test
  void aSingleUnknownGlyphInAWordIsListed() throws IOException {
    COSDictionary font = withNames("Helvetica", "g17");

    assertThat(
            GeneratedPdf.read(folder, font, draw("100 500 Take 5 \1g"), draw("100 500 \1 Take 5 g"))
                .skipped())
        .containsExactly("part of page 1");
  }

  @Test
  void aPageWithAGarbledLineIsListed() throws IOException {
    assertThat(
            GeneratedPdf.read(
                    folder, draw("100 500 tÜx aÇb wÉá"), draw("100 500 ÉTÉ à Évry, Århus"))
                .skipped())
        .containsExactly("part of page 1");
  }

  @Test
  void aDamagedPageKeepsTheTextBeforeTheDamageAndIsListed() throws IOException {
    String overflow = "1000000000 0 0 1000000000 0 0 cm ".repeat(5);

    GeneratedPdf pdf =
        GeneratedPdf.read(folder, draw("100 500 First") + overflow, draw("100 500 Second"));

    assertThat(pdf.text()).isEqualTo("First\nSecond");
    assertThat(pdf.skipped()).containsExactly("page 1");
  }

  /** The names get the codes from 1. */
  private static COSDictionary withNames(String base, String... names) {
    COSArray differences = COSArray.ofCOSNames(List.of(names));
    differences.add(0, COSInteger.ONE);
    COSDictionary encoding = new COSDictionary();
    encoding.setItem(COSName.DIFFERENCES, differences);
    COSDictionary font = font(base);
    font.setItem(COSName.ENCODING, encoding);
    return font;
  }

  private static void map(COSDictionary font, String... pairs) throws IOException {
    font.setItem(
        COSName.TO_UNICODE,
        GeneratedPdf.stream(
            "1 begincodespacerange <00> <FF> endcodespacerange %d beginbfchar %s endbfchar"
                .formatted(pairs.length, String.join(" ", pairs))));
  }
}
