package io.signalbox.runtime.knowledge;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.tika.exception.EncryptedDocumentException;
import org.apache.tika.exception.TikaException;
import org.apache.tika.io.TikaInputStream;
import org.apache.tika.metadata.Metadata;
import org.apache.tika.metadata.TikaCoreProperties;
import org.apache.tika.parser.AutoDetectParser;
import org.apache.tika.parser.EmptyParser;
import org.apache.tika.parser.ParseContext;
import org.apache.tika.parser.Parser;
import org.apache.tika.parser.html.JSoupParser;
import org.apache.tika.parser.microsoft.OfficeParser;
import org.apache.tika.parser.microsoft.ooxml.OOXMLParser;
import org.apache.tika.parser.microsoft.rtf.RTFParser;
import org.apache.tika.parser.pdf.PDFParser;
import org.apache.tika.parser.txt.TXTParser;
import org.apache.tika.sax.BodyContentHandler;
import org.xml.sax.Attributes;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * The main class of a child process that extracts one document's text with Apache Tika. The
 * separate process keeps a file from exhausting a node's memory or time.
 */
public final class TikaExtractionProcess extends DefaultHandler {
  private final PassageSplitter passages = new PassageSplitter();
  private final StringBuilder heading = new StringBuilder();
  private boolean inHeading;

  /**
   * Takes the input file, its name, the output file for a {@link DocumentExtractor.Result}, and the
   * time limit in milliseconds.
   */
  public static void main(String[] arguments) throws IOException {
    // Enforce the limit here too, in case the node has died and cannot stop this process.
    CompletableFuture.delayedExecutor(Long.parseLong(arguments[3]), TimeUnit.MILLISECONDS)
        .execute(() -> Runtime.getRuntime().halt(1));
    Json.MAPPER.writeValue(
        Path.of(arguments[2]).toFile(),
        new TikaExtractionProcess().extract(Path.of(arguments[0]), arguments[1]));
  }

  private DocumentExtractor.Result extract(Path file, String name) {
    Metadata metadata = new Metadata();
    metadata.set(TikaCoreProperties.RESOURCE_NAME_KEY, name);
    ParseContext context = new ParseContext();
    context.set(Parser.class, EmptyParser.INSTANCE); // Embedded files are not parsed.
    try (TikaInputStream stream = TikaInputStream.get(file)) {
      new AutoDetectParser(
              new PDFParser(),
              new OOXMLParser(),
              new OfficeParser(),
              new RTFParser(),
              new JSoupParser(),
              new TXTParser())
          .parse(stream, new BodyContentHandler(this), metadata, context);
      return new DocumentExtractor.Result(
          passages.finish(),
          "The document cannot be indexed: no text was found in it ("
              + metadata.get("Content-Type")
              + "). Scans and pictures are not supported.");
    } catch (EncryptedDocumentException _) {
      return new DocumentExtractor.Result(
          List.of(), "The document is protected by a password. Remove the password and try again.");
    } catch (IOException | SAXException | TikaException | RuntimeException e) {
      return new DocumentExtractor.Result(
          List.of(),
          e.getCause() instanceof RefusalException refused
              ? refused.refusal().detail()
              : "The document is damaged and cannot be read as "
                  + metadata.get("Content-Type")
                  + ".");
    }
  }

  @Override
  public void startElement(String uri, String name, String qualified, Attributes attributes) {
    inHeading |= name.matches("h[1-6]");
    if (name.equals("div")
        && Set.of("page", "slide-content", "sheet")
            .contains(String.valueOf(attributes.getValue("class")))) {
      passages.startPage();
    }
  }

  @Override
  public void endElement(String uri, String name, String qualified) {
    if (name.matches("h[1-6]")) {
      passages.startSection(name.charAt(1) - '0', heading.toString());
      heading.setLength(0);
      inHeading = false;
    }
  }

  @Override
  public void characters(char[] text, int from, int count) {
    if (inHeading) {
      heading.append(text, from, count);
    } else {
      passages.add(new String(text, from, count));
    }
  }

  @Override
  public void ignorableWhitespace(char[] text, int from, int count) {
    characters(text, from, count);
  }
}
