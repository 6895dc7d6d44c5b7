package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentDecoder;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.io.ByteArrayOutputStream;
import java.io.UnsupportedEncodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.poi.common.usermodel.fonts.FontCharset;
import org.apache.poi.util.CodePageUtil;

/** Reads RTF with its tables, code pages, lists, comments and footnotes. */
final class RtfReader {
  private static final Pattern CONTROL =
      Pattern.compile("\\\\(?:([a-zA-Z]{1,32})(-?\\d{1,9})? ?|'(\\p{XDigit}{2})|(?s:(.)))");
  private static final Set<String> IGNORED =
      Set.of(
          "colortbl",
          "stylesheet",
          "info",
          "listtable",
          "listoverridetable",
          "revtbl",
          "fldinst",
          "nonshppict",
          "objdata",
          "xe",
          "tc",
          "sn",
          "sv",
          "shprslt",
          "nonesttables");
  private static final Set<String> READ_ALTHOUGH_OPTIONAL =
      Set.of("annotation", "atnauthor", "shppict", "shpinst", "footnote", "nesttableprops", "do");
  private static final Map<String, String> CHARACTERS =
      Map.ofEntries(
          Map.entry("tab", "\t"),
          Map.entry("line", "\n"),
          Map.entry("emdash", "—"),
          Map.entry("endash", "–"),
          Map.entry("bullet", "•"),
          Map.entry("lquote", "‘"),
          Map.entry("rquote", "’"),
          Map.entry("ldblquote", "“"),
          Map.entry("rdblquote", "”"),
          Map.entry("emspace", " "),
          Map.entry("enspace", " "),
          Map.entry("nestcell", ", "),
          Map.entry("nestrow", "; "));
  private final Map<Integer, Charset> fonts = new HashMap<>();
  private final Map<Integer, String> fontNames = new HashMap<>();
  private final Deque<RtfGroup> groups = new ArrayDeque<>();
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final List<DocumentBlock> blocks = new ArrayList<>();
  private final List<DocumentBlock> cell = new ArrayList<>();
  private final List<DocumentBlock> notes = new ArrayList<>();
  private final List<List<DocumentBlock>> row = new ArrayList<>();
  private final SkippedParts skipped;
  private TableAssembler table = new TableAssembler();
  private RtfGroup group = new RtfGroup();
  private Charset codePage = Charset.forName("windows-1252");
  private String author = "";
  private int defaultFont;
  private int toSkip;

  private RtfReader(SkippedParts skipped) {
    this.skipped = skipped;
  }

  static List<DocumentBlock> read(byte[] content, SkippedParts skipped) {
    RtfReader reader = new RtfReader(skipped);
    String source = new String(content, StandardCharsets.ISO_8859_1);
    WordReader.LINK_FIELD.matcher(source).results().forEach(_ -> skipped.addLink());
    Matcher control = CONTROL.matcher(source);
    int at = 0;
    while (at < source.length()) {
      char next = source.charAt(at++);
      if (next == '\\' && control.region(at - 1, source.length()).lookingAt()) {
        at = (int) Math.min(source.length(), (long) control.end() + reader.control(control));
      } else if (next == '{') {
        reader.decodeBytes();
        reader.groups.push(reader.group);
        reader.group = reader.group.copy();
      } else if (next == '}') {
        reader.endGroup();
      } else if (next >= ' ' || next == '\t') {
        reader.addByte(next);
      }
    }
    reader.decodeBytes();
    reader.endRow();
    reader.group.inTable = false;
    reader.endParagraph();
    if (!reader.groups.isEmpty()) {
      skipped.add("end of the file", "The file ends early, so text may be missing.");
    }
    return reader.blocks;
  }

  /** Returns the number of bytes of binary data that follow. */
  private int control(Matcher control) {
    if (control.group(3) != null) {
      addByte(Integer.parseInt(control.group(3), 16));
      return 0;
    }
    String name = control.group(1) == null ? control.group(4) : control.group(1);
    int number = control.group(2) == null ? 1 : Integer.parseInt(control.group(2));
    if (name.equals("\\") || name.equals("{") || name.equals("}")) {
      addByte(name.charAt(0));
      return 0;
    }
    decodeBytes();
    group.ignored |=
        IGNORED.contains(name) || (group.optional && !READ_ALTHOUGH_OPTIONAL.contains(name));
    group.optional = name.equals("*");
    if (!group.ignored) {
      apply(name, number);
    }
    return name.equals("bin") ? Math.max(0, number) : 0;
  }

  private void apply(String name, int number) {
    switch (name) {
      case "ansicpg" -> codePage = codePage(number).orElse(codePage);
      case "mac" -> codePage = codePage(10_000).orElse(codePage);
      case "pc", "pca" -> codePage = codePage(850).orElse(codePage);
      case "f" -> group.font = number;
      case "deff" -> {
        defaultFont = number;
        group.font = number;
      }
      case "fcharset" ->
          Optional.ofNullable(FontCharset.valueOf(number))
              .filter(_ -> number > 2)
              .map(FontCharset::getCharset)
              .flatMap(it -> DocumentDecoder.forLabel(it.name()))
              .ifPresent(it -> fonts.put(group.font, it));
      case "uc" -> group.fallbackLength = number;
      case "u" -> {
        addText(String.valueOf((char) number));
        toSkip = group.fallbackLength;
      }
      case "~" -> addText(" ");
      case "_" -> addText("-");
      case "strike", "striked" -> group.struck = number != 0;
      case "v" -> group.hidden = number != 0;
      case "deleted" -> group.deleted = number != 0;
      case "super", "up" -> group.offset = number;
      case "sub", "dn" -> group.offset = -number;
      case "nosupersub" -> group.offset = 0;
      case "plain" -> {
        group.font = defaultFont;
        group.offset = 0;
        group.struck = false;
        group.hidden = false;
        group.deleted = false;
      }
      case "pard" -> {
        group.inTable = false;
        group.outline = -1;
      }
      case "intbl" -> group.inTable = true;
      case "outlinelevel" -> group.outline = number;
      case "par", "sect", "page", "\n", "\r" -> endParagraph();
      case "cell" -> endCell();
      case "row" -> endRow();
      case "pict" -> {
        skipped.addPicture();
        group.ignored = true;
      }
      case "object" -> skipped.addEmbeddedFile("");
      case "fonttbl",
          "annotation",
          "atnauthor",
          "footnote",
          "header",
          "headerl",
          "headerr",
          "headerf",
          "footer",
          "footerl",
          "footerr",
          "footerf",
          "shptxt",
          "dptxbxtext" -> {
        group.destination = name;
        group.hidden = false;
        group.line = new InlineMarkup();
        group.offset = 0;
      }
      default -> addText(CHARACTERS.getOrDefault(name, ""));
    }
  }

  private static Optional<Charset> codePage(int number) {
    try {
      return DocumentDecoder.forLabel(CodePageUtil.codepageToEncoding(number));
    } catch (UnsupportedEncodingException _) {
      return Optional.empty();
    }
  }

  private void addByte(int value) {
    if (toSkip > 0) {
      toSkip--;
    } else if (!group.ignored) {
      bytes.write(value);
    }
  }

  private void decodeBytes() {
    if (bytes.size() > 0) {
      String text = bytes.toString(fonts.getOrDefault(group.font, codePage));
      if (group.destination.equals("fonttbl")) {
        fontNames.putIfAbsent(group.font, text.replace(";", "").strip());
      } else {
        addText(SymbolFonts.translate(fontNames.getOrDefault(group.font, ""), text));
      }
      bytes.reset();
    }
  }

  private void addText(String text) {
    if (!group.deleted) {
      group.line.append(
          text, group.hidden ? RunStyle.HIDDEN : RunStyle.of(group.struck, group.offset));
    }
  }

  private void endGroup() {
    decodeBytes();
    toSkip = 0;
    RtfGroup ended = group;
    group = groups.isEmpty() ? group : groups.pop();
    if (!ended.destination.equals(group.destination)) {
      String text = InlineMarkup.oneLine(ended.line.take());
      switch (text.isEmpty() ? "fonttbl" : ended.destination) {
        case "fonttbl" -> {}
        case "atnauthor" -> author = text;
        case "annotation" -> notes.add(new Paragraph(InlineMarkup.comment(author, text)));
        case "footnote" -> notes.add(new Paragraph("[Footnote: " + text + "]"));
        default -> notes.add(new Paragraph(text));
      }
    }
  }

  private void endParagraph() {
    if (!group.destination.isEmpty()) {
      group.line.append(" ");
      return;
    }
    String text = group.line.take().strip().replaceFirst("^[·∙•\\p{Co}]\\s+", "- ");
    if (!group.inTable && row.isEmpty()) {
      blocks.addAll(table.build());
      blocks.addAll(cell);
      cell.clear();
      table = new TableAssembler();
    }
    List<DocumentBlock> target = group.inTable || !row.isEmpty() ? cell : blocks;
    target.add(
        group.outline >= 0 && group.outline < 9 && !text.isEmpty()
            ? new Heading(group.outline + 1, text)
            : new Paragraph(text));
    target.addAll(notes);
    notes.clear();
  }

  private void endCell() {
    group.inTable = true;
    endParagraph();
    if (group.destination.isEmpty()) {
      row.add(List.copyOf(cell));
      cell.clear();
    }
  }

  private void endRow() {
    if (group.destination.isEmpty() && !row.isEmpty()) {
      table.startRow(false);
      row.forEach(it -> table.addCell(it, 1, 1));
      row.clear();
    }
  }
}
