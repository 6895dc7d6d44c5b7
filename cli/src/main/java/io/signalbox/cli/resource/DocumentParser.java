package io.signalbox.cli.resource;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;

/** Parses the documents of a YAML or JSON text, and keeps the line of each value. */
public final class DocumentParser {
  static final int MAX_DEPTH = 200;
  static final String REMEDY = "Fix the file and try again.";

  private DocumentParser() {}

  /** Returns the documents that are not empty. The items of a top-level list are documents. */
  public static List<SourceDocument> parse(String text, String file) throws CliException {
    return parse(text, file, false).flatMap(DocumentParser::splitList).toList();
  }

  /**
   * Returns the documents that are not empty, for a file of a program that reads YAML 1.1. There,
   * {@code no} and {@code on} are booleans, and {@code 1_000} is a number.
   */
  public static List<SourceDocument> parseYaml11(String text, String file) throws CliException {
    return parse(text, file, true).toList();
  }

  private static Stream<SourceDocument> parse(String text, String file, boolean isYaml11)
      throws CliException {
    // Files that were concatenated have a byte order mark at the start of each part.
    String joined = text.replace("\n\uFEFF", "\n");
    boolean isJson =
        file.toLowerCase(Locale.ROOT).endsWith(".json")
            ? Pattern.compile("\\s*[\\[{]").matcher(joined).lookingAt()
            : Pattern.compile("[\\s\\[]*\\{\\s*\"").matcher(joined).lookingAt()
                && !Pattern.compile("(?m)^---").matcher(joined).find();
    return (isJson ? parseJson(joined, file) : parseYaml(joined, file, isYaml11))
        .stream().filter(it -> !it.value().isNull());
  }

  private static Stream<SourceDocument> splitList(SourceDocument document) {
    if (!document.value().isArray()) {
      return Stream.of(document);
    }
    Map<String, Map<String, Integer>> lines = new HashMap<>();
    for (var line : document.lines().entrySet()) {
      if (!line.getKey().isEmpty()) {
        String index = line.getKey().split("/", 3)[1];
        String pointer = line.getKey().substring(index.length() + 1);
        lines.computeIfAbsent(index, _ -> new HashMap<>()).put(pointer, line.getValue());
      }
    }
    IntFunction<Map<String, Integer>> linesOf =
        i -> lines.getOrDefault(Integer.toString(i), Map.of());
    return IntStream.range(0, document.value().size())
        .mapToObj(
            i -> new SourceDocument(document.file(), document.value().get(i), linesOf.apply(i)));
  }

  private static List<SourceDocument> parseJson(String text, String file) throws CliException {
    List<SourceDocument> documents = new ArrayList<>();
    try (JsonParser values = CliJson.strictParser(text);
        JsonParser positions = CliJson.strictParser(text)) {
      while (values.nextToken() != null) {
        JsonNode value = values.readValueAsTree();
        Map<String, Integer> lines = new HashMap<>();
        do {
          positions.nextToken();
          String pointer = positions.getParsingContext().pathAsPointer().toString();
          lines.putIfAbsent(pointer, positions.currentTokenLocation().getLineNr());
        } while (!positions.getParsingContext().inRoot());
        documents.add(new SourceDocument(file, value, lines));
      }
      return documents;
    } catch (JsonProcessingException e) {
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw error(file, line, "This is not valid JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<SourceDocument> parseYaml(String text, String file, boolean isYaml11)
      throws CliException {
    LoaderOptions options = new LoaderOptions();
    options.setNestingDepthLimit(MAX_DEPTH);
    options.setCodePointLimit(Integer.MAX_VALUE);
    options.setMaxAliasesForCollections(Integer.MAX_VALUE); // The converter limits the expansion.
    List<SourceDocument> documents = new ArrayList<>();
    try {
      var parser = new ParserImpl(new StreamReader(text), options);
      Composer composer = new Composer(parser, YamlConverter.UNTYPED, options);
      YamlConverter converter = new YamlConverter(file, isYaml11);
      while (composer.checkNode()) {
        documents.add(converter.convert(composer.getNode()));
      }
      return documents;
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1;
      throw error(file, line, describe(text, line, e.getProblem()));
    } catch (ReaderException e) {
      int line = (int) text.substring(0, text.indexOf(e.getCodePoint()) + 1).lines().count();
      throw error(
          file, line, "YAML does not allow the character U+%04X.".formatted(e.getCodePoint()));
    } catch (YAMLException e) {
      throw error(file, 1, "This is not valid YAML: " + e.getMessage());
    }
  }

  private static String describe(String text, int line, String problem) {
    String content = text.lines().skip(line - 1L).findFirst().orElse("");
    if (content.matches(" *\t.*")) {
      return "The line is indented with a tab. YAML allows only spaces.";
    }
    if (content.startsWith("```")) {
      return "The line is a Markdown code fence. Remove it.";
    }
    if (problem.startsWith("mapping values") && text.contains(":\u00a0")) {
      return "A colon on or before this line is followed by a no-break space. Use an ordinary space.";
    }
    return content.matches("(<{7}|={7}|>{7}).*") || text.contains("\n<<<<<<< ")
        ? "The file has the markers of a merge conflict. Resolve the conflict."
        : "This is not valid YAML: " + problem;
  }

  static CliException error(String file, int line, String message) {
    return CliException.local(file + ":" + line + ": " + message, REMEDY);
  }
}
