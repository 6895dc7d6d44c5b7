package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentDecoder;
import io.signalbox.knowledge.text.DocumentKind;
import io.signalbox.knowledge.text.ExtractedDocument;
import io.signalbox.knowledge.text.ReaderOutcome;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.pdfbox.pdmodel.encryption.InvalidPasswordException;
import org.apache.poi.EncryptedDocumentException;
import org.apache.poi.poifs.filesystem.DirectoryNode;
import org.apache.poi.poifs.filesystem.POIFSFileSystem;

/**
 * The main class of a child process that reads one document. The separate process keeps a file from
 * exhausting a node's memory or time.
 */
public final class DocumentReaderProcess {
  private final Path file;
  private SkippedParts skipped = new SkippedParts();
  private Optional<DocumentDecoder.DecodedText> decoded = Optional.empty();
  private String format = "";

  private DocumentReaderProcess(Path file) {
    this.file = file;
  }

  /**
   * Takes the input file, its {@link DocumentKind}, its content type, the output file for a {@link
   * ReaderOutcome}, and the time limit in milliseconds.
   */
  public static void main(String[] arguments) throws IOException {
    // Enforce the limit here too, in case the node has died and cannot stop this process.
    CompletableFuture.delayedExecutor(Long.parseLong(arguments[4]), TimeUnit.MILLISECONDS)
        .execute(() -> Runtime.getRuntime().halt(1));
    ReaderOutcome outcome;
    try {
      outcome =
          new ReaderOutcome(
              Optional.of(
                  read(Path.of(arguments[0]), DocumentKind.valueOf(arguments[1]), arguments[2])),
              Optional.empty(),
              "");
    } catch (RefusalException e) {
      outcome = new ReaderOutcome(Optional.empty(), e.refusal().code(), e.refusal().detail());
    }
    Json.MAPPER.writeValue(Path.of(arguments[3]).toFile(), outcome);
  }

  /** Reads a document in this process, or throws {@link RefusalException} with the cause. */
  static ExtractedDocument read(Path file, DocumentKind kind, String contentType) {
    DocumentReaderProcess reader = new DocumentReaderProcess(file);
    ExtractedDocument document;
    try {
      List<DocumentBlock> blocks = reader.read(kind, contentType);
      document = ExtractedDocument.of(reader.format, reader.decoded, blocks, reader.skipped);
    } catch (InvalidPasswordException | EncryptedDocumentException _) {
      throw passwordProtected();
    } catch (RefusalException e) {
      throw e;
    } catch (IOException | RuntimeException | StackOverflowError _) {
      throw RefusalException.invalid(
          "The document is damaged and cannot be read as "
              + reader.format
              + (reader.format.equals("ZIP")
                  ? ", the container of Office, OpenDocument and EPUB files. It may be incomplete."
                  : "."));
    }
    if (document.passages().isEmpty()) {
      throw RefusalException.invalid(
          "The document cannot be indexed: no text was found in it ("
              + reader.format
              + ")."
              + document.report().skipped().stream()
                  .limit(3)
                  .map(it -> " Skipped " + it.part() + ": " + it.reason())
                  .collect(Collectors.joining()));
    }
    return document;
  }

  static RefusalException passwordProtected() {
    return RefusalException.invalid(
        "The document is protected by a password. Remove the password and try again.");
  }

  private List<DocumentBlock> read(DocumentKind kind, String contentType) throws IOException {
    format = kind.name();
    return switch (kind) {
      case PDF -> PdfReader.read(file, skipped);
      case RTF -> RtfReader.read(Files.readAllBytes(file), skipped);
      case HTML -> {
        decoded = Optional.of(DocumentDecoder.decode(Files.readAllBytes(file), contentType));
        yield HtmlReader.read(decoded.get().text(), skipped);
      }
      case MAIL -> {
        format = "MIME message";
        yield new MailReader(skipped).read(Files.readAllBytes(file));
      }
      case FLAT_OPEN_DOCUMENT -> {
        format = "OpenDocument";
        yield OpenDocumentReader.read(
            XmlNode.parse(Files.newInputStream(file)), _ -> XmlNode.MISSING, skipped);
      }
      case ZIP -> {
        try (ZipFile zip = ZipFile.builder().setPath(file).get()) {
          yield readArchive(new ZipPackage(zip));
        }
      }
      case COMPOUND -> readCompound();
      case TEXT, PICTURE, BINARY ->
          throw new IllegalArgumentException("The node itself handles " + kind + ".");
    };
  }

  private List<DocumentBlock> readArchive(ZipPackage zip) throws IOException {
    if (zip.has("META-INF/container.xml")) {
      format = "EPUB";
      return EpubReader.read(zip, skipped);
    } else if (zip.has("content.xml")) {
      format = "OpenDocument";
      if (zip.optionalXml("META-INF/manifest.xml").first("encryption-data").exists()) {
        throw passwordProtected();
      }
      return OpenDocumentReader.read(zip.xml("content.xml"), zip::optionalXml, skipped);
    } else if (zip.has("encrypted-package")) {
      throw passwordProtected();
    } else if (!zip.has("[Content_Types].xml")) {
      throw RefusalException.invalid(
          "The file is a ZIP archive in a format that is not supported. Unpack it, or export the document as PDF.");
    }
    format = "Office Open XML";
    String part = zip.targets("", "officeDocument").stream().findFirst().orElse("");
    XmlNode root = part.endsWith(".xml") ? zip.xml(part) : XmlNode.MISSING;
    return switch (root.name()) {
      case "document" -> {
        format = "Word";
        yield WordReader.read(zip, part, root, skipped);
      }
      case "workbook" -> {
        format = "Excel";
        yield WorkbookReader.read(zip, part, root, skipped);
      }
      case "presentation" -> {
        format = "PowerPoint";
        yield PresentationReader.read(zip, part, root, skipped);
      }
      default -> TikaReader.read(file, skipped);
    };
  }

  private List<DocumentBlock> readCompound() throws IOException {
    format = "Microsoft Office";
    try (POIFSFileSystem container = new POIFSFileSystem(file.toFile(), true)) {
      DirectoryNode root = container.getRoot();
      if (root.hasEntryCaseInsensitive("WordDocument")) {
        format = "Word 97";
        return LegacyWordReader.read(root, skipped);
      } else if (root.hasEntryCaseInsensitive("Workbook")) {
        format = "Excel 97";
        return LegacyWorkbookReader.read(root, skipped);
      } else if (root.hasEntryCaseInsensitive("PowerPoint Document")) {
        format = "PowerPoint 97";
        return LegacyPresentationReader.read(root, skipped);
      }
    } catch (RefusalException | EncryptedDocumentException e) {
      throw e;
    } catch (IOException | RuntimeException _) {
      // Tika also reads older versions of these formats, and tolerates more faults in them.
      skipped = new SkippedParts();
      skipped.add(
          "formatting",
          "The file is very old or irregular, so tables and marks may have lost their form. Save it in a current format.");
    }
    return TikaReader.read(file, skipped);
  }
}
