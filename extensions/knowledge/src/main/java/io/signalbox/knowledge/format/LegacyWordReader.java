package io.signalbox.knowledge.format;

import com.google.common.base.Splitter;
import io.signalbox.knowledge.text.BoldHeadings;
import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.apache.poi.hwpf.HWPFDocument;
import org.apache.poi.hwpf.model.Ffn;
import org.apache.poi.hwpf.model.StyleDescription;
import org.apache.poi.hwpf.model.StyleSheet;
import org.apache.poi.hwpf.usermodel.CharacterRun;
import org.apache.poi.hwpf.usermodel.Range;
import org.apache.poi.poifs.filesystem.DirectoryNode;
import org.apache.tika.parser.microsoft.ListManager;

/** Reads the binary format of Word 97 to 2003, with its tracked changes accepted. */
final class LegacyWordReader {
  private final HWPFDocument document;
  private final ListManager numbering;
  private final SkippedParts skipped;

  /** For each open field, whether the text is its instruction and not yet its result. */
  private final Deque<Boolean> fields = new ArrayDeque<>();

  private LegacyWordReader(HWPFDocument document, SkippedParts skipped) {
    this.document = document;
    this.numbering = new ListManager(document);
    this.skipped = skipped;
  }

  static List<DocumentBlock> read(DirectoryNode root, SkippedParts skipped) throws IOException {
    HWPFDocument document = new HWPFDocument(root);
    LegacyWordReader reader = new LegacyWordReader(document, skipped);
    List<DocumentBlock> blocks = new ArrayList<>();
    reader
        .texts(document.getHeaderStoryRange())
        .distinct()
        .filter(it -> !it.matches("\\d+"))
        .forEach(it -> blocks.add(new Paragraph(it)));
    blocks.addAll(reader.blocks(document.getRange()));
    blocks.addAll(reader.blocks(document.getMainTextboxRange()));
    Stream.concat(
            reader.texts(document.getFootnoteRange()), reader.texts(document.getEndnoteRange()))
        .forEach(it -> blocks.add(new Paragraph("[Footnote: " + it + "]")));
    reader
        .texts(document.getCommentsRange())
        .forEach(it -> blocks.add(new Paragraph(InlineMarkup.comment("", it))));
    if (root.hasEntry("ObjectPool") && root.getEntry("ObjectPool") instanceof DirectoryNode pool) {
      pool.forEach(it -> skipped.addEmbeddedFile(it.getName()));
    }
    return blocks;
  }

  private Stream<String> texts(Range range) {
    return blocks(range).stream()
        .map(it -> DocumentBlock.flatten(List.of(it)))
        .filter(it -> !it.isEmpty());
  }

  private List<DocumentBlock> blocks(Range range) {
    List<DocumentBlock> blocks = new ArrayList<>();
    List<DocumentBlock> cell = new ArrayList<>();
    TableAssembler table = new TableAssembler();
    boolean inRow = false;
    fields.clear();
    for (int i = 0;
        range.getEndOffset() > range.getStartOffset() && i < range.numParagraphs();
        i++) {
      var paragraph = range.getParagraph(i);
      DocumentBlock block = block(paragraph);
      boolean endsCell = paragraph.text().endsWith("\7");
      // The flags are unreliable in files that were saved incrementally, so the text counts too.
      boolean endsRow = endsCell && paragraph.isTableRowEnd() && paragraph.text().length() == 1;
      if (!paragraph.isInTable() && !endsCell) {
        blocks.addAll(table.build());
        blocks.addAll(cell);
        blocks.add(block);
        cell = new ArrayList<>();
        table = new TableAssembler();
        inRow = false;
      } else if (endsRow) {
        inRow = false;
      } else {
        cell.add(block);
        if (endsCell) {
          if (!inRow) {
            table.startRow(false);
          }
          table.addCell(cell, 1, 1);
          cell = new ArrayList<>();
          inRow = true;
        }
      }
    }
    blocks.addAll(table.build());
    blocks.addAll(cell);
    return blocks;
  }

  private DocumentBlock block(org.apache.poi.hwpf.usermodel.Paragraph paragraph) {
    InlineMarkup line = new InlineMarkup();
    Splitter.on('\23')
        .splitToStream(paragraph.text())
        .skip(1)
        .filter(WordReader::isLinkField)
        .forEach(_ -> skipped.addLink());
    boolean bold = true;
    for (int i = 0; i < paragraph.numCharacterRuns(); i++) {
      CharacterRun run = paragraph.getCharacterRun(i);
      int script = run.getSubSuperScriptIndex();
      String text =
          run.isSymbol()
              ? visible(symbol(run))
              : SymbolFonts.translate(String.valueOf(run.getFontName()), visible(run.text()));
      if (!run.isMarkedDeleted()) {
        bold &= run.isBold() || text.isBlank();
        line.append(
            text,
            run.isVanished()
                ? RunStyle.HIDDEN
                : RunStyle.of(
                    run.isStrikeThrough() || run.isDoubleStrikeThrough(),
                    script == 2 ? -1 : script));
      }
    }
    String text = line.take().strip();
    if (text.isEmpty()) {
      return new Paragraph("");
    }
    String marker =
        paragraph.isInList()
            ? numbering.getFormattedNumber(paragraph).replaceAll("[·\\p{Co}]", "-")
            : "";
    StyleSheet styles = document.getStyleSheet();
    StyleDescription style =
        paragraph.getStyleIndex() < styles.numStyles()
            ? styles.getStyleDescription(paragraph.getStyleIndex())
            : null;
    int level = style == null ? -1 : WordReader.headingLevel(String.valueOf(style.getName()));
    return level < 0
        ? BoldHeadings.paragraph(marker + text, bold)
        : new Heading(level, marker + text);
  }

  private static String symbol(CharacterRun run) {
    Ffn font = run.getSymbolFont();
    return SymbolFonts.translate(
        font == null ? "Symbol" : font.getMainFontName(), String.valueOf(run.getSymbolCharacter()));
  }

  private String visible(String stored) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < stored.length(); i++) {
      char it = stored.charAt(i);
      if (it == 0x13) {
        fields.push(true);
      } else if (it == 0x14 || it == 0x15) {
        if (fields.poll() != null && it == 0x14) {
          fields.push(false);
        }
      } else if (it == 0x01 && !fields.contains(true)) {
        skipped.addPicture();
      } else if (!fields.contains(true)) {
        text.append(
            it == 0x1E
                ? "-"
                : it == 0x0B || it == 0x0C
                    ? "\n"
                    : it >= ' ' || it == '\t' ? String.valueOf(it) : "");
      }
    }
    return text.toString();
  }
}
