package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.GeneratedPdf.draw;
import static io.signalbox.knowledge.format.GeneratedPdf.font;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.pdfbox.cos.COSArray;
import org.apache.pdfbox.cos.COSDictionary;
import org.apache.pdfbox.cos.COSInteger;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.pdmodel.PDDocument;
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

  @Test
  void aMinusSignAndABulletWithoutACharacterAreRecognizedByTheirOutlines() throws IOException {
    COSDictionary font = embedded("House");
    map(font, "<96> <0003>", "<95> <0004>");

    GeneratedPdf pdf = GeneratedPdf.read(folder, font, draw("100 500 \225 Balance \2260.93"));

    assertThat(pdf.text()).isEqualTo("• Balance −0.93");
    assertThat(pdf.skipped()).isEmpty();
  }

  @Test
  void aBulletThatAFontOfSymbolsCallsAnExclamationMarkIsABullet() throws IOException {
    COSDictionary font = embedded("HouseSymbols");
    map(font, "<95> <0021>", "<21> <0021>");

    assertThat(GeneratedPdf.read(folder, font, draw("100 500 \225 Pay!")).text())
        .isEqualTo("• Pay!");
  }

  @Test
  void anUnknownSignBeforeAFigureOrBetweenWordsIsListed() throws IOException {
    COSDictionary font = embedded("House");
    map(font, "<B1> <0003>");

    assertThat(
            GeneratedPdf.read(
                    folder,
                    font,
                    draw("100 500 \261 5"),
                    draw("100 500 a \261 b"),
                    draw("100 500 a"))
                .skipped())
        .containsExactly("part of page 1", "part of page 2");
  }

  @Test
  void aSingleGlyphThatACompositeFontDoesNotMapIsListed() throws IOException {
    COSDictionary descendant = embedded("House");
    descendant.setItem(COSName.SUBTYPE, COSName.CID_FONT_TYPE2);
    COSDictionary font = font("House");
    font.setItem(COSName.SUBTYPE, COSName.TYPE0);
    font.setItem(COSName.ENCODING, COSName.IDENTITY_H);
    font.setItem(COSName.DESCENDANT_FONTS, new COSArray(List.of(descendant)));
    // The first glyph of a font is the box that stands for a missing character.
    String page =
        draw("100 500 Balance").replace("/F", "/B") + "BT /F 10 Tf 150 500 Td <0000> Tj ET";

    assertThat(GeneratedPdf.read(folder, font, page).skipped()).containsExactly("part of page 1");
  }

  @Test
  void aSpaceThatIsMappedToALineFeedIsASpace() throws IOException {
    COSDictionary font = withNames("Helvetica", "space");
    map(font, "<01> <000A>");

    GeneratedPdf pdf = GeneratedPdf.read(folder, font, draw("100 500 Final\1review"));

    assertThat(pdf.text()).isEqualTo("Final review");
    assertThat(pdf.skipped()).isEmpty();
  }

  @Test
  void aLargeBulletThatIsStoredTwiceAppearsOnceAndKeepsItsParagraph() throws IOException {
    COSDictionary font = embedded("Wingdings");
    map(font, "<6D> <0084>");
    // The bullet is 11.66 points wide.
    String page =
        "BT /B 14 Tf 111.66 500 Td (y) Tj /F 14 Tf -11.66 0 Td (m) Tj ET "
            + draw("120 500 They assign the cases to the panel of", "120 488 Private Lawyers")
                .replace("/F", "/B");

    assertThat(GeneratedPdf.read(folder, font, page).text())
        .isEqualTo("• They assign the cases to the panel of Private Lawyers");
  }

  @Test
  void theRunsOfAHebrewLineAreReadFromTheRight() throws IOException {
    COSDictionary font = font("Courier");
    map(font, "<61> <05D0>", "<62> <05D1>", "<63> <05D2>", "<64> <05D3>");
    // The line is drawn in three runs from the right, and its first word has two of them.
    String page = draw("160 500 ba", "136 500 dddc", "106 500 cccc", "100 450 bb", "200 450 aa");

    assertThat(GeneratedPdf.read(folder, font, page).text()).contains("אבגדדד גגגג", "אא בב");
  }

  /** Embeds the font that PDFBox ships, under another name. */
  private static COSDictionary embedded(String name) throws IOException {
    COSDictionary descriptor = new COSDictionary();
    descriptor.setInt(COSName.FLAGS, 32);
    try (InputStream file =
        PDDocument.class.getResourceAsStream(
            "/org/apache/pdfbox/resources/ttf/LiberationSans-Regular.ttf")) {
      descriptor.setItem(
          COSName.FONT_FILE2,
          GeneratedPdf.stream(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)));
    }
    COSDictionary font = font(name);
    font.setItem(COSName.SUBTYPE, COSName.TRUE_TYPE);
    font.setItem(COSName.FONT_DESC, descriptor);
    return font;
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
