package io.signalbox.knowledge.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the text formats, which need no child process. */
public final class TextDocumentReader {
  /** Lines cost more memory than their characters, so their number has a limit of its own. */
  static final int MAX_LINES = 1_000_000;

  private static final Pattern MARKDOWN_SIGN =
      Pattern.compile("(?m)^(?:#{2,6} \\S|```)|\\A# \\S.*\\n\\n");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u([0-9a-fA-F]{4}))");

  private TextDocumentReader() {}

  public static ExtractedDocument read(String name, String contentType, byte[] content) {
    DocumentDecoder.DecodedText decoded = DocumentDecoder.decode(content, contentType);
    String text = decoded.text().replace("\r\n", "\n").replace('\r', '\n');
    String extension = DocumentKind.extension(name);
    SkippedParts skipped = new SkippedParts();
    if (text.isBlank()) {
      skipped.add("whole file", "The file is empty. Check the program that wrote it.");
    }
    BiFunction<String, List<DocumentBlock>, ExtractedDocument> result =
        (format, blocks) -> ExtractedDocument.of(format, Optional.of(decoded), blocks, skipped);
    boolean calledTable = extension.matches("[ct]sv|tab") || contentType.startsWith("text/csv");
    String start = InlineMarkup.clip(text, 200).stripLeading();
    if (start.matches("(?s)(?:\\[\\s*)?\\{\\s*\".*")) {
      Optional<List<DocumentBlock>> notebook =
          text.contains("\"nbformat\"") ? readNotebook(text, skipped) : Optional.empty();
      return notebook.isPresent()
          ? result.apply("Jupyter notebook", notebook.get())
          : result.apply("JSON", List.of(new Paragraph(unescape(text))));
    }
    MarkdownReader.TextDialect dialect = findDialect(extension, contentType, text);
    Optional<Table> table =
        calledTable || dialect == MarkdownReader.TextDialect.PLAIN
            ? DelimitedTextReader.read(text, calledTable)
            : Optional.empty();
    return table.isPresent()
        ? result.apply("CSV", List.of(table.get()))
        : result.apply(dialect.title, MarkdownReader.read(text, dialect));
  }

  private static MarkdownReader.TextDialect findDialect(
      String extension, String contentType, String text) {
    return switch (extension) {
      case "md", "markdown", "mdx", "qmd", "rmd" -> MarkdownReader.TextDialect.MARKDOWN;
      case "rst" -> MarkdownReader.TextDialect.RST;
      case "adoc", "asciidoc" -> MarkdownReader.TextDialect.ASCIIDOC;
      case "org" -> MarkdownReader.TextDialect.ORG;
      default ->
          contentType.startsWith("text/markdown")
                  || (extension.matches("txt|") && MARKDOWN_SIGN.matcher(text).find())
              ? MarkdownReader.TextDialect.MARKDOWN
              : MarkdownReader.TextDialect.PLAIN;
    };
  }

  /** Many programs write the letters outside ASCII as escapes, which no query would match. */
  private static String unescape(String json) {
    return ESCAPE
        .matcher(json)
        .replaceAll(
            it -> {
              int code = it.group(1) == null ? 0 : Integer.parseInt(it.group(1), 16);
              return Matcher.quoteReplacement(
                  code > 127 ? String.valueOf((char) code) : it.group());
            });
  }

  private static Optional<List<DocumentBlock>> readNotebook(String text, SkippedParts skipped) {
    JsonNode cells;
    try {
      cells = Json.MAPPER.readTree(text).path("cells");
    } catch (IOException _) {
      return Optional.empty();
    }
    List<DocumentBlock> blocks = new ArrayList<>();
    for (JsonNode cell : cells) {
      String source = joinLines(cell.path("source"));
      if (cell.path("cell_type").asText().equals("markdown")) {
        blocks.addAll(MarkdownReader.read(source, MarkdownReader.TextDialect.MARKDOWN));
      } else if (!source.isBlank()) {
        blocks.add(new Paragraph("```\n" + source + "\n```"));
      }
      for (JsonNode output : cell.path("outputs")) {
        blocks.add(
            new Paragraph(
                joinLines(output.path("text"))
                    + joinLines(output.path("evalue"))
                    + joinLines(output.path("data").path("text/plain"))));
        if (output.path("data").properties().stream()
            .anyMatch(it -> it.getKey().startsWith("image/"))) {
          skipped.addPicture();
        }
      }
    }
    return cells.isArray() ? Optional.of(blocks) : Optional.empty();
  }

  private static String joinLines(JsonNode lines) {
    return lines.isArray()
        ? lines.valueStream().map(JsonNode::asText).collect(Collectors.joining())
        : lines.asText("");
  }
}
