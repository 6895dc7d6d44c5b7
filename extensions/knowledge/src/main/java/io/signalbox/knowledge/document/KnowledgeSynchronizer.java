package io.signalbox.knowledge.document;

import io.signalbox.agents.model.call.MemoryCallGuard;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.agents.tool.http.DocumentFetcher;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.knowledge.document.KnowledgeRepository.DocumentContent;
import io.signalbox.knowledge.document.KnowledgeRepository.Sources;
import io.signalbox.knowledge.text.ExtractedDocument.SkippedPart;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.text.credential.PlainCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * Reindexes changed documents from folders and URLs. One instance runs on every node, and a lease
 * lets only one of them synchronize a collection at a time. The collections of a frozen tenant wait
 * for the thaw.
 */
public record KnowledgeSynchronizer(
    Database database,
    KnowledgeRepository collections,
    ToolSettings tools,
    Supplier<MemoryCallGuard> guard,
    Predicate<String> isFrozen) {
  /** If a node stops while synchronizing, another takes over when this lease expires. */
  private static final String LEASE = "now() + interval '5 minutes'";

  private static final String CLAIM_DUE =
      "update library set due = "
          + LEASE
          + " where (tenant, name) = (select tenant, name from library where due <= now() order by"
          + " due limit 1 for update skip locked) returning tenant, name, sources";
  private static final String UNCHANGED = " where tenant = ? and name = ? and due > now()";
  private static final Duration FREEZE_RECHECK = Duration.ofSeconds(5);

  private record DueCollection(KnowledgeRepository.Id id, Sources sources) {
    static DueCollection read(ResultSet row) throws SQLException {
      var id = new KnowledgeRepository.Id(row.getString("tenant"), row.getString("name"));
      return new DueCollection(id, Sql.json(row, "sources", Sources.class));
    }
  }

  private record IndexedDocument(String name, String source, String mark) {}

  /** Synchronizes up to 100 collections that are due. */
  public void synchronize() {
    for (int i = 0; i < 100; i++) {
      List<DueCollection> due =
          database.callOrRefuse(
              it -> Sql.queryReadable(it, "library", CLAIM_DUE, DueCollection::read));
      if (due.isEmpty()) {
        return;
      }
      KnowledgeRepository.Id id = due.getFirst().id();
      if (isFrozen.test(id.tenant()) || !synchronize(id, due.getFirst().sources())) {
        String sql = "update library set due = now() + ? * interval '1 second'" + UNCHANGED;
        update(sql, FREEZE_RECHECK.toSeconds(), id.tenant(), id.name());
      }
    }
  }

  /** Returns false if a freeze has interrupted the work. */
  private boolean synchronize(KnowledgeRepository.Id id, Sources sources) {
    Map<String, IndexedDocument> unseen = new HashMap<>();
    String sql =
        "select name, source, case when split_part(reader, ':', 2) = digest then reader else '' end as reader"
            + " from library_document where tenant = ? and library = ? and source <> ''";
    Sql.RowMapper<IndexedDocument> indexed =
        row ->
            new IndexedDocument(
                row.getString("name"), row.getString("source"), row.getString("reader"));
    List<IndexedDocument> documents =
        database.callOrRefuse(it -> Sql.query(it, sql, indexed, id.tenant(), id.name()));
    documents.forEach(it -> unseen.put(it.name(), it));
    for (String url : sources.urls()) {
      String name = PlainCredentials.maskText(url);
      if (!indexIfChanged(id, url, name, unseen, () -> fetch(id.tenant(), URI.create(url)))) {
        return false;
      }
    }
    List<SkippedPart> skipped = new ArrayList<>();
    for (String folder : sources.folders()) {
      try {
        FolderListing listing = listFiles(id, folder);
        skipped.addAll(listing.skipped());
        unseen.keySet().removeIf(listing::isUnreachable);
        for (Path file : listing.documents()) {
          if (!indexIfChanged(id, folder, file.toString(), unseen, () -> readFile(file))) {
            return false;
          }
        }
      } catch (IOException | UncheckedIOException | RefusalException e) {
        // A temporarily unavailable folder keeps its documents.
        unseen.values().removeIf(it -> it.source().equals(folder));
        collections.recordFailure(
            id, folder, folder, "", "The folder cannot be read: " + e.getMessage());
      }
    }

    unseen.keySet().forEach(it -> collections.remove(id.tenant(), id.name(), it));
    update(
        "update library set skipped = cast(? as jsonb), looked_at = now(), due = now() + ? * interval '1 second'"
            + UNCHANGED,
        Json.tree(FolderListing.limit(skipped)).toString(),
        sources.every().toSeconds(),
        id.tenant(),
        id.name());
    return true;
  }

  /** Returns false if a freeze has refused the work. */
  private boolean indexIfChanged(
      KnowledgeRepository.Id id,
      String source,
      String name,
      Map<String, IndexedDocument> unseen,
      Supplier<DocumentContent> document) {
    IndexedDocument indexed = unseen.remove(name);
    String digest = "";
    try {
      DocumentContent content = document.get();
      digest = KnowledgeRepository.digest(content);
      if (indexed == null || !collections.isCurrent(indexed.mark(), digest)) {
        update("update library set due = " + LEASE + UNCHANGED, id.tenant(), id.name());
        var _ = collections.index(id, source, name, content);
      }
    } catch (RefusalException e) {
      if (e.refusal().code().equals(ErrorCode.FROZEN.asField())) {
        return false;
      }
      // An invalid file is not indexed again until it, the reader or the reader's limits change.
      String refused = e.refusal() instanceof Refusal.Invalid ? digest : "";
      collections.recordFailure(id, source, name, refused, e.refusal().detail());
    }
    return true;
  }

  private void update(String statement, Object... values) {
    database.callOrRefuse(connection -> Sql.update(connection, statement, values));
  }

  private FolderListing listFiles(KnowledgeRepository.Id id, String folder) throws IOException {
    Path root = Path.of(folder).toRealPath();
    if (!root.startsWith(collections.findAllowedRoot(id.tenant(), folder).toRealPath())) {
      throw new IOException("it is a link to a location that is not allowed");
    }
    return FolderListing.of(root);
  }

  private static DocumentContent readFile(Path file) {
    try (InputStream stream = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] content = stream.readNBytes(KnowledgeRepository.MAX_DOCUMENT_BYTES + 1);
      if (content.length > KnowledgeRepository.MAX_DOCUMENT_BYTES) {
        int mebibytes = KnowledgeRepository.MAX_DOCUMENT_BYTES >> 20;
        throw RefusalException.invalid("The document is larger than " + mebibytes + " MiB.")
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      return new DocumentContent(ByteString.fromArrayUnsafe(content), "");
    } catch (IOException _) {
      throw RefusalException.invalid("The file cannot be opened.");
    }
  }

  /** Downloads a document, subject to the egress rules and to the tenant's freezes and budgets. */
  private DocumentContent fetch(String tenant, URI address) {
    return guard.get().fetch(tenant, () -> download(address));
  }

  private DocumentContent download(URI address) {
    try (var transport = tools.openTransport()) {
      Duration timeout = Duration.ofMinutes(1);
      var scope = transport.scope(timeout).withMaxBytes(KnowledgeRepository.MAX_DOCUMENT_BYTES);
      var response =
          DocumentFetcher.fetch(scope, address, RequestAuthorization.NONE, "the document");
      return new DocumentContent(
          response.body(), response.headers().firstValue("content-type").orElse(""));
    } catch (CallException e) {
      throw RefusalException.invalid(
          e.outcome() instanceof Outcome.Failed failed
              ? failed.detail()
              : "No response was received for the document.");
    }
  }
}
