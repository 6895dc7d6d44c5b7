package io.signalbox.knowledge.document;

import io.signalbox.knowledge.text.DocumentKind;
import io.signalbox.knowledge.text.ExtractedDocument.SkippedPart;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sorts every entry of a folder into the documents to read and the entries to skip, with reasons.
 */
final class FolderListing extends SimpleFileVisitor<Path> {
  private static final int MAX_DEPTH = 20;
  private static final int MAX_SKIPPED = 10_000;
  private static final int MAX_ENTRIES = 1_000_000;

  /** These files are always tried, so that a damaged one counts as a failure. */
  private static final Pattern USUAL_EXTENSIONS =
      Pattern.compile("txt|md|markdown|csv|rst|html?|pdf|rtf|docx?|xlsx?|pptx?");

  private static final Pattern PRIVATE_KEY = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY");
  private final List<Path> documents = new ArrayList<>();
  private final List<Path> others = new ArrayList<>();
  private final List<SkippedPart> skipped = new ArrayList<>();
  private final List<String> unreachable = new ArrayList<>();
  private final Path root;

  private FolderListing(Path root) {
    this.root = root;
  }

  static FolderListing of(Path root) throws IOException {
    FolderListing listing = new FolderListing(root);
    Files.walkFileTree(root, Set.of(), MAX_DEPTH, listing);
    if (listing.documents.size() > KnowledgeRepository.MAX_DOCUMENTS) {
      throw new IOException("it has more than " + KnowledgeRepository.MAX_DOCUMENTS + " documents");
    }
    listing.others.stream().sorted().forEach(listing::addIfReadable);
    return listing;
  }

  List<Path> documents() {
    return documents.stream().sorted().toList();
  }

  List<SkippedPart> skipped() {
    return skipped.stream().sorted(Comparator.comparing(SkippedPart::part)).toList();
  }

  /** Returns whether a document lies where the folder could not be opened this time. */
  boolean isUnreachable(String document) {
    return unreachable.stream().anyMatch(it -> (document + "/").startsWith(it + "/"));
  }

  /** Returns the first entries, and one that counts the rest. */
  static List<SkippedPart> limit(List<SkippedPart> all) {
    if (all.size() <= MAX_SKIPPED) {
      return all;
    }
    String reason = "Only the first " + MAX_SKIPPED + " skipped files are named.";
    SkippedPart rest = new SkippedPart((all.size() - MAX_SKIPPED) + " more files", reason);
    return Stream.concat(all.stream().limit(MAX_SKIPPED), Stream.of(rest)).toList();
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    if (!folder.equals(root) && folder.getFileName().toString().startsWith(".")) {
      skip(folder, "Hidden folders are not read.");
      return FileVisitResult.SKIP_SUBTREE;
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
    String name = file.getFileName().toString();
    if (documents.size() + others.size() + skipped.size() > MAX_ENTRIES) {
      throw new IOException("it has more than " + MAX_ENTRIES + " files");
    } else if (attributes.isSymbolicLink()) {
      skip(file, "Symbolic links are not followed, because they could point anywhere.");
    } else if (attributes.isDirectory()) {
      skip(file, "The folder is more than " + MAX_DEPTH + " levels deep.");
    } else if (!attributes.isRegularFile()) {
      skip(file, "It is not a regular file.");
    } else if (name.startsWith(".") || name.startsWith("~") || name.endsWith("~")) {
      skip(file, "Hidden and temporary files are not read.");
    } else {
      (USUAL_EXTENSIONS.matcher(DocumentKind.extension(name)).matches() ? documents : others)
          .add(file);
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException cause) throws IOException {
    if (file.equals(root)) {
      throw cause;
    }
    skipUnreachable(file);
    return FileVisitResult.CONTINUE;
  }

  private void addIfReadable(Path file) {
    try (InputStream stream = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] start = stream.readNBytes(8_192);
      Optional<String> unreadable = DocumentKind.of(file.toString(), "", start).whyUnreadable();
      if (unreadable.isPresent()) {
        skip(file, unreadable.get());
      } else if (PRIVATE_KEY.matcher(new String(start, StandardCharsets.ISO_8859_1)).find()) {
        skip(file, "The file contains a private key.");
      } else if (documents.size() >= KnowledgeRepository.MAX_DOCUMENTS) {
        skip(file, "The folder has more than " + KnowledgeRepository.MAX_DOCUMENTS + " documents.");
      } else {
        documents.add(file);
      }
    } catch (IOException _) {
      skipUnreachable(file);
    }
  }

  private void skipUnreachable(Path file) {
    unreachable.add(file.toString());
    skip(file, "It cannot be opened. Check its permissions.");
  }

  private void skip(Path file, String reason) {
    skipped.add(new SkippedPart(file.toString(), reason));
  }
}
