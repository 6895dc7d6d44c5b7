package io.signalbox.knowledge.document;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.knowledge.memory.MemorySettings;
import io.signalbox.knowledge.memory.PostgresMemoryStore;
import io.signalbox.knowledge.text.ExtractedDocument;
import io.signalbox.knowledge.text.ExtractedDocument.ReadReport;
import io.signalbox.knowledge.text.ExtractedDocument.SkippedPart;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.memory.KnowledgeDirectory;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Stores collections of documents, each searchable as the scope {@code knowledge:NAME}. A
 * document's old passages are replaced by its new ones in one transaction. Every method blocks and
 * may throw {@link RefusalException}.
 */
public final class KnowledgeRepository implements KnowledgeDirectory {
  /** The kind that a {@link Precondition} names for a document. */
  public static final String DOCUMENT = "document";

  /** The maximum size of one document in bytes. */
  static final int MAX_DOCUMENT_BYTES = 32 << 20;

  static final int MAX_DOCUMENTS = 10_000;
  private static final String UPSERT_DOCUMENT =
      """
      insert into library_document as d values (?, ?, ?, ?, ?, ?, now(), nullif(?, ''), ?, cast(nullif(?, '') as jsonb))
      on conflict (tenant, library, name) do update set source = excluded.source, digest = excluded.digest, read_at = now(),
        trouble = excluded.trouble, passages = case when excluded.trouble is null then excluded.passages else d.passages end,
        reader = excluded.reader, report = case when excluded.trouble is null then excluded.report else d.report end
      """;
  private final Database database;
  private final PostgresMemoryStore memories;
  private final MemorySettings settings;
  private final DocumentExtractor extractor;

  /**
   * The folders and URLs that supply documents besides uploads, and how often they are checked for
   * changes.
   */
  public record Sources(List<String> folders, List<String> urls, Duration every) {
    public Sources {
      folders = List.copyOf(folders);
      urls = List.copyOf(urls);
    }

    /** Returns the entity tag of a collection with these sources. A URL may hold a credential. */
    public String etag() {
      return Precondition.tagOf(
          DefinitionCredentials.mask(ResourceId.KNOWLEDGE, (ObjectNode) Json.tree(this)));
    }
  }

  /** The bytes of a document, and the Content-Type header that came with them, if any. */
  public record DocumentContent(ByteString bytes, String contentType) {}

  /**
   * An indexed document. {@code trouble} explains why the last read failed; the earlier content
   * then stays indexed. {@code outdated} tells that an earlier version's reader made the passages.
   */
  public record Document(
      String name,
      int passages,
      Instant readAt,
      Optional<String> trouble,
      @JsonUnwrapped ReadReport report,
      boolean outdated,
      String etag) {}

  /**
   * A collection and its documents. {@code lookedAt} is absent until the current sources have been
   * read once. {@code skipped} lists the files of its folders that are not documents.
   */
  public record KnowledgeCollection(
      String name,
      Sources sources,
      Optional<Instant> lookedAt,
      List<Document> documents,
      List<SkippedPart> skipped) {
    public KnowledgeCollection {
      documents = List.copyOf(documents);
      skipped = List.copyOf(skipped);
    }
  }

  /**
   * A collection without its documents.
   *
   * @param failedCount the number of documents whose last read failed
   */
  public record Overview(
      String name,
      int documentCount,
      long passageCount,
      int failedCount,
      Optional<Instant> lookedAt,
      @JsonIgnore String etag) {}

  /** Identifies one collection of one tenant. */
  record Id(String tenant, String name) {
    MemoryScope scope() {
      return new MemoryScope(tenant, MemoryScope.KNOWLEDGE + name);
    }
  }

  public KnowledgeRepository(
      Database database, PostgresMemoryStore memories, MemorySettings settings) {
    this.database = database;
    this.memories = memories;
    this.settings = settings;
    this.extractor = new DocumentExtractor(settings, Installation.current());
  }

  /** Refuses the sources that {@link #put} would refuse. */
  public void validate(String tenant, Sources sources) {
    sources.folders().forEach(it -> findAllowedRoot(tenant, it));
  }

  /** Creates or updates a collection. Its sources are then read in the background. */
  public KnowledgeCollection put(String tenant, String name, Sources sources) {
    validate(tenant, sources);
    var createScope = memories.prepareReplace(new Id(tenant, name).scope(), "", List.of());
    String sql =
        "insert into library values (?, ?, cast(? as jsonb), now()) on conflict (tenant, name)"
            + " do update set sources = excluded.sources, due = now(), looked_at = null";
    database.callOrRefuse(
        AuditOutbox.withEntry(
            connection -> {
              lockAndCheck(connection, tenant, name);
              Sql.update(connection, sql, tenant, name, Json.tree(sources).toString());
              return createScope.execute(connection);
            }));
    return get(tenant, name);
  }

  /** Returns the allowed root folder that contains the given folder. */
  Path findAllowedRoot(String tenant, String folder) {
    Path path = Path.of(folder).toAbsolutePath().normalize();
    for (Path root : settings.folders().getOrDefault(tenant, List.of())) {
      if (path.startsWith(root)) {
        return root;
      }
    }
    throw RefusalException.invalid(
        "The folder %s is in none of the folders allowed by signalbox.runtime.memories.folders.%s."
            .formatted(folder, tenant));
  }

  public KnowledgeCollection get(String tenant, String name) {
    String sql =
        "select name, sources, looked_at, coalesce(skipped, '[]') as skipped"
            + " from library where tenant = ? and name = ?";
    return database
        .callOrRefuse(
            it -> Sql.first(it, sql, row -> readCollection(it, tenant, row), tenant, name))
        .orElseThrow(KnowledgeRepository::collectionNotFound);
  }

  private static KnowledgeCollection readCollection(
      Connection connection, String tenant, ResultSet row) throws SQLException {
    String name = row.getString("name");
    String sql =
        "select name, passages, read_at, trouble, report, reader, digest from library_document"
            + " where tenant = ? and library = ? order by name limit ?";
    return new KnowledgeCollection(
        name,
        Sql.json(row, "sources", Sources.class),
        Sql.optionalInstant(row, "looked_at"),
        Sql.query(connection, sql, KnowledgeRepository::readDocument, tenant, name, MAX_DOCUMENTS),
        List.of(Sql.json(row, "skipped", SkippedPart[].class)));
  }

  private static Document readDocument(ResultSet row) throws SQLException {
    Optional<String> trouble = Sql.optionalText(row, "trouble");
    Optional<ReadReport> report =
        Sql.optionalText(row, "report").map(it -> Sql.parseJson(it, ReadReport.class));
    boolean current =
        report.isPresent()
            && (trouble.isPresent()
                || readMark(row.getString("digest")).equals(row.getString("reader")));
    return new Document(
        row.getString("name"),
        row.getInt("passages"),
        Sql.instant(row, "read_at"),
        trouble,
        report.orElse(ReadReport.NONE),
        !current && row.getInt("passages") > 0,
        Precondition.tagOf(row.getString("digest")));
  }

  private static void lockAndCheck(Connection connection, String tenant, String name)
      throws SQLException {
    Sql.lock(connection, tenant, ResourceId.KNOWLEDGE, name);
    String sql = "select sources from library where tenant = ? and name = ?";
    Sql.RowMapper<String> tag = row -> Sql.json(row, "sources", Sources.class).etag();
    Precondition.current()
        .check(ResourceId.KNOWLEDGE, () -> Sql.first(connection, sql, tag, tenant, name));
  }

  private static void lockAndCheck(Connection connection, Id collection, String document)
      throws SQLException {
    Sql.lock(connection, collection.tenant(), DOCUMENT, collection.name(), document);
    String sql =
        "select digest from library_document where tenant = ? and library = ? and name = ?";
    Sql.RowMapper<String> tag = row -> Precondition.tagOf(row.getString("digest"));
    Precondition.current()
        .check(
            DOCUMENT,
            () ->
                Sql.first(connection, sql, tag, collection.tenant(), collection.name(), document));
  }

  /** Names the reader's version and a content that it has read. */
  private static String readMark(String digest) {
    return DocumentExtractor.VERSION + ":" + digest;
  }

  /** Names a content that was refused. With other limits, it is worth another attempt. */
  private String refusalMark(String digest) {
    return readMark(digest) + ":" + settings.readerHeap() + ":" + settings.readerTimeout();
  }

  /** Returns whether a document's stored mark says that this reader has had this content. */
  boolean isCurrent(String mark, String digest) {
    return mark.equals(readMark(digest)) || mark.equals(refusalMark(digest));
  }

  /** Lists the tenant's collections by name. */
  public List<Overview> list(String tenant) {
    return database.callOrRefuse(
        connection ->
            Sql.query(
                connection,
                """
                select l.name, count(d.name) as documents, coalesce(sum(d.passages), 0) as passages,
                        count(d.trouble) as failed, l.looked_at, l.sources
                from library l left join library_document d on d.tenant = l.tenant and d.library = l.name
                where l.tenant = ? group by l.name, l.looked_at, l.sources order by l.name collate "C"
                """,
                row ->
                    new Overview(
                        row.getString("name"),
                        row.getInt("documents"),
                        row.getLong("passages"),
                        row.getInt("failed"),
                        Sql.optionalInstant(row, "looked_at"),
                        Sql.json(row, "sources", Sources.class).etag()),
                tenant));
  }

  @Override
  public List<String> names(String tenant) {
    return list(tenant).stream().map(Overview::name).toList();
  }

  private static RefusalException collectionNotFound() {
    return RefusalException.notFound("The knowledge collection does not exist.");
  }

  public void delete(String tenant, String name) {
    String sql = "delete from library where tenant = ? and name = ?";
    database.callOrRefuse(
        AuditOutbox.withEntry(
            connection -> {
              lockAndCheck(connection, tenant, name);
              if (Sql.update(connection, sql, tenant, name) == 0) {
                throw collectionNotFound();
              }
              return memories.forgetAll(connection, new Id(tenant, name).scope());
            }));
  }

  /** Adds a document, replacing any document of the same name. */
  public Document upload(String tenant, String name, String document, DocumentContent content) {
    String sql = "select 1 from library where tenant = ? and name = ?";
    if (!database.callOrRefuse(it -> Sql.exists(it, sql, tenant, name))) {
      throw collectionNotFound();
    }
    return index(new Id(tenant, name), "", document, content);
  }

  public void remove(String tenant, String name, String document) {
    var removePassages = memories.prepareReplace(new Id(tenant, name).scope(), document, List.of());
    String sql = "delete from library_document where tenant = ? and library = ? and name = ?";
    database.callOrRefuse(
        AuditOutbox.withEntry(
            connection -> {
              lockAndCheck(connection, new Id(tenant, name), document);
              if (Sql.update(connection, sql, tenant, name, document) == 0) {
                throw RefusalException.notFound(
                    "There is no such document in this knowledge collection.");
              }
              return removePassages.execute(connection);
            }));
  }

  Document index(Id collection, String source, String document, DocumentContent content) {
    ExtractedDocument extracted =
        extractor.extract(document, content.contentType(), content.bytes().toArrayUnsafe());
    String digest = digest(content);
    List<MemoryNote> notes = new ArrayList<>();
    for (var it : extracted.passages()) {
      ObjectNode origin = Json.object().put("document", document).put("page", it.page());
      notes.add(
          new MemoryNote(
              it.text(),
              document.substring(document.lastIndexOf('/') + 1),
              MemoryNote.UNTRUSTED,
              NodeClock.now(),
              Optional.of(document + "#" + (it.heading().isEmpty() ? it.page() : it.heading())),
              Optional.empty(),
              MemoryNote.DEFAULT_IMPORTANCE,
              it.heading().isEmpty() ? origin : origin.put("heading", it.heading())));
    }
    var replace = memories.prepareReplace(collection.scope(), document, notes);
    database.callOrRefuse(
        AuditOutbox.withEntry(
            connection -> {
              lockAndCheck(connection, collection, document);
              Sql.update(
                  connection,
                  UPSERT_DOCUMENT,
                  collection.tenant(),
                  collection.name(),
                  document,
                  source,
                  digest,
                  notes.size(),
                  "",
                  readMark(digest),
                  Json.tree(extracted.report()).toString());
              return replace.execute(connection);
            }));
    return new Document(
        document,
        notes.size(),
        NodeClock.now(),
        Optional.empty(),
        extracted.report(),
        false,
        Precondition.tagOf(digest));
  }

  void recordFailure(Id collection, String source, String document, String digest, String reason) {
    database.callOrRefuse(
        connection ->
            Sql.update(
                connection,
                UPSERT_DOCUMENT,
                collection.tenant(),
                collection.name(),
                document,
                source,
                digest,
                0,
                reason,
                refusalMark(digest),
                ""));
  }

  static String digest(DocumentContent content) {
    return Sha256.hex(content.bytes().toArrayUnsafe());
  }
}
