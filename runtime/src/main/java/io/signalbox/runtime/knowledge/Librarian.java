package io.signalbox.runtime.knowledge;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.memory.Knowledge.Sources;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reindexes changed documents from folders and URLs. One instance runs on every node, and a lease
 * lets only one of them synchronize a collection at a time.
 */
public record Librarian(Database database, Libraries libraries, Function<URI, byte[]> fetcher) {
  /** If a node stops while synchronizing, another takes over when this lease expires. */
  private static final String LEASE = "now() + interval '5 minutes'";

  private static final String DUE =
      "update library set due = "
          + LEASE
          + " where (tenant, name) = (select tenant, name from library where due <= now() order by"
          + " due limit 1 for update skip locked) returning tenant, name, sources";
  private static final String UNCHANGED = " where tenant = ? and name = ? and due > now()";
  private static final Pattern READABLE =
      Pattern.compile("(?i)[^~].*\\.(txt|md|markdown|csv|rst|html?|pdf|rtf|docx?|xlsx?|pptx?)");

  private record Due(Libraries.Id id, Sources sources) {}

  private record Known(String source, String digest) {}

  /** Synchronizes up to 100 collections that are due. */
  public void look() {
    for (int i = 0; i < 100; i++) {
      List<Due> due =
          database.orBusy(
              c ->
                  Sql.all(
                      c,
                      DUE,
                      row ->
                          new Due(
                              new Libraries.Id(row.getString(1), row.getString(2)),
                              Sql.read(row.getString(3), Sources.class))));
      if (due.isEmpty()) {
        return;
      }
      look(due.getFirst().id(), due.getFirst().sources());
    }
  }

  private void look(Libraries.Id id, Sources sources) {
    Map<String, Known> unseen = new HashMap<>();
    database
        .orBusy(
            c ->
                Sql.all(
                    c,
                    "select name, source, digest from library_document where tenant = ? and library"
                        + " = ? and source <> ''",
                    row ->
                        Map.entry(row.getString(1), new Known(row.getString(2), row.getString(3))),
                    id.tenant(),
                    id.name()))
        .forEach(it -> unseen.put(it.getKey(), it.getValue()));
    sources.urls().forEach(url -> take(id, url, url, unseen, () -> fetcher.apply(URI.create(url))));
    for (String folder : sources.folders()) {
      try {
        for (Path file : files(id, folder)) {
          take(id, folder, file.toString(), unseen, () -> content(file));
        }
      } catch (IOException | UncheckedIOException | Refusing e) {
        // A temporarily unavailable folder keeps its documents.
        unseen.values().removeIf(it -> it.source().equals(folder));
        libraries.troubled(id, folder, folder, "", "The folder cannot be read: " + e.getMessage());
      }
    }
    unseen.keySet().forEach(it -> libraries.remove(id.tenant(), id.name(), it));
    database.orBusy(
        c ->
            Sql.update(
                c,
                "update library set looked_at = now(), due = now() + ? * interval '1 second'"
                    + UNCHANGED,
                sources.every().toSeconds(),
                id.tenant(),
                id.name()));
  }

  private void take(
      Libraries.Id id,
      String source,
      String name,
      Map<String, Known> unseen,
      Supplier<byte[]> document) {
    Known known = unseen.remove(name);
    String digest = "";
    try {
      byte[] content = document.get();
      digest = Libraries.digest(content);
      if (known == null || !known.digest().equals(digest)) {
        database.orBusy(
            c ->
                Sql.update(
                    c, "update library set due = " + LEASE + UNCHANGED, id.tenant(), id.name()));
        libraries.take(id, source, name, content);
      }
    } catch (Refusing e) {
      // An invalid file is not indexed again until it changes.
      libraries.troubled(
          id,
          source,
          name,
          e.refusal() instanceof Refusal.Invalid ? digest : "",
          e.refusal().detail());
    }
  }

  /**
   * Lists the supported files. Hidden files are skipped, and so are symbolic links, which could
   * point anywhere.
   */
  private List<Path> files(Libraries.Id id, String folder) throws IOException {
    Path root = Path.of(folder).toRealPath();
    if (!root.startsWith(libraries.allowed(id.tenant(), folder).toRealPath())) {
      throw new IOException("it is a link to a location that is not allowed");
    }
    try (Stream<Path> all =
        Files.find(
            root,
            20,
            (path, about) ->
                about.isRegularFile()
                    && READABLE.matcher(path.getFileName().toString()).matches()
                    && !("/" + root.relativize(path)).contains("/."))) {
      List<Path> files = all.limit(Libraries.MOST_DOCUMENTS + 1L).sorted().toList();
      if (files.size() > Libraries.MOST_DOCUMENTS) {
        throw new IOException("it has more than " + Libraries.MOST_DOCUMENTS + " documents");
      }
      return files;
    }
  }

  private static byte[] content(Path file) {
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] content = in.readNBytes(Knowledge.MOST_BYTES + 1);
      if (content.length > Knowledge.MOST_BYTES) {
        throw Refusing.invalid(
                "The document is larger than " + (Knowledge.MOST_BYTES >> 20) + " MiB.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      return content;
    } catch (IOException _) {
      throw Refusing.invalid("The file cannot be opened.");
    }
  }
}
