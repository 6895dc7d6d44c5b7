package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.DocumentFormatsTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.knowledge.text.DocumentKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values that a document stores outside its running text are kept. */
class FormsAndIconsTest {
  @TempDir private Path folder;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private String read(byte[] content) throws IOException {
    return text(
        DocumentReaderProcess.read(
            Files.write(folder.resolve("a"), content), DocumentKind.of("a", "", content), ""));
  }

  @Test
  void anIconIsTheValueOfAnOtherwiseEmptyCell() throws IOException {
    String page =
        """
        <html><table><tr><th>Plan<th>Mail<th>Chat<th>Phone
        <tr><td>Pro <i aria-label=Star></i><td><i aria-label=Included></i>
        <td><svg><title>Extra</title></svg><td><i class='fa fa-times'></i></table>""";

    assertThat(read(bytes(page))).contains("Pro | Included | Extra | ✗");
  }

  @Test
  void anAriaTableHasCellsAndKeepsItsOtherText() throws IOException {
    String page =
        """
        <html><div role=table><p>Sizes</p>
        <div role=row><span role=columnheader>Min</span><span role=columnheader>Max</span></div>
        <div role=row><span role=cell>10</span><span role=cell>25</span></div>
        <del><div role=row><span role=cell>5</span><span role=cell><i class=fa-x-twitter></i></span></div></del></div>""";

    assertThat(read(bytes(page)))
        .contains("Sizes", "Min | Max", "10 | 25", "~~5~~")
        .doesNotContain("✗");
  }

  @Test
  void theControlsOfAnOpenDocumentFormStandInTheirPlace() throws IOException {
    String document =
        """
        <office:document xmlns:office='urn:o'><body><text><forms><form>
        <text id='a' value='Default' current-value='Ada'/><password id='c' current-value='secret'/>
        <checkbox id='b' label='Agree' current-state='checked'/></form></forms>
        <p>Name:<control control='a'/><control control='c'/></p><control control='b'/></text></body></office:document>""";

    assertThat(read(bytes(document))).contains("Name: Ada", "[x] Agree").doesNotContain("secret");
  }

  @Test
  void aChaptersCharacterDataIsText() throws IOException {
    String[][] parts = {
      {"mimetype", "application/epub+zip"},
      {"META-INF/container.xml", "<container><rootfile full-path='b.opf'/></container>"},
      {
        "b.opf",
        "<package><manifest><item id='c' href='c.xhtml' media-type='text/html'/></manifest></package>"
      },
      {"c.xhtml", "<html><body><p>If <![CDATA[a<b & $1]]> holds</p></body></html>"}
    };
    var file = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(file)) {
      for (String[] part : parts) {
        zip.putNextEntry(new ZipEntry(part[0]));
        zip.write(bytes(part[1]));
      }
    }

    assertThat(read(file.toByteArray())).contains("If a<b & $1 holds");
  }

  @Test
  void textWithAngleBracketsIsNoPage() {
    assertThat(DocumentKind.of("a.txt", "", bytes("<html> is the root. Use <name> here.")))
        .isEqualTo(DocumentKind.TEXT);
    assertThat(DocumentKind.of("a.html", "", bytes("A,B\nx<y,<open>\n")))
        .isEqualTo(DocumentKind.TEXT);
    assertThat(DocumentKind.of("a.txt", "", bytes("<html><p>Hello"))).isEqualTo(DocumentKind.HTML);
    assertThat(DocumentKind.of("a.html", "", bytes("Hello<br>you"))).isEqualTo(DocumentKind.HTML);
  }
}
