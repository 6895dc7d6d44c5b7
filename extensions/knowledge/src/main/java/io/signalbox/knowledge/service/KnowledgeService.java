package io.signalbox.knowledge.service;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.memory.KnowledgeDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Manages collections of documents, each searchable as the scope {@code knowledge:NAME}. Every
 * method blocks and may throw {@link RefusalException}.
 */
public interface KnowledgeService extends KnowledgeDirectory {
  /** The maximum size of one document in bytes. */
  int MAX_DOCUMENT_BYTES = 32 << 20;

  /**
   * The folders and URLs that supply documents besides uploads, and how often they are checked for
   * changes.
   */
  record Sources(List<String> folders, List<String> urls, Duration every) {
    public Sources {
      folders = List.copyOf(folders);
      urls = List.copyOf(urls);
    }
  }

  /** The bytes of a document, and the Content-Type header that came with them, if any. */
  record DocumentContent(ByteString bytes, String contentType) {}

  /** A file, or a part of a document, that is not indexed. */
  record SkippedPart(String part, String reason) {}

  /**
   * How a document was read.
   *
   * @param encodingDetected whether the encoding was inferred from the statistics of the bytes
   */
  record ReadReport(
      Optional<String> format,
      Optional<String> encoding,
      boolean encodingDetected,
      List<SkippedPart> skipped) {
    public static final ReadReport NONE =
        new ReadReport(Optional.empty(), Optional.empty(), false, List.of());

    public ReadReport {
      skipped = List.copyOf(skipped);
    }
  }

  /**
   * An indexed document. {@code trouble} explains why the last read failed; the earlier content
   * then stays indexed. {@code outdated} tells that an earlier version's reader made the passages.
   */
  record Document(
      String name,
      int passages,
      Instant readAt,
      Optional<String> trouble,
      @JsonUnwrapped ReadReport report,
      boolean outdated) {}

  /**
   * A collection and its documents. {@code lookedAt} is absent until the current sources have been
   * read once. {@code skipped} lists the files of its folders that are not documents.
   */
  record KnowledgeCollection(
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
  record Overview(
      String name,
      int documentCount,
      long passageCount,
      int failedCount,
      Optional<Instant> lookedAt) {}

  /** Lists the tenant's collections by name. */
  List<Overview> list(String tenant);

  @Override
  default List<String> names(String tenant) {
    return list(tenant).stream().map(Overview::name).toList();
  }

  /** Refuses the sources that {@link #put} would refuse. */
  void validate(String tenant, Sources sources);

  /** Creates or updates a collection. Its sources are then read in the background. */
  KnowledgeCollection put(String tenant, String name, Sources sources);

  KnowledgeCollection get(String tenant, String name);

  void delete(String tenant, String name);

  /** Adds a document, replacing any document of the same name. */
  Document upload(String tenant, String name, String document, DocumentContent content);

  void remove(String tenant, String name, String document);
}
