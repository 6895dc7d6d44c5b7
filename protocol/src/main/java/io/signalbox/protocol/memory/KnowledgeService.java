package io.signalbox.protocol.memory;

import io.signalbox.protocol.RefusalException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Manages collections of documents, each searchable as the scope {@code knowledge:NAME}. Every
 * method blocks and may throw {@link RefusalException}.
 */
public interface KnowledgeService {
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

  /**
   * An indexed document. {@code trouble} explains why the last read failed; the earlier content
   * then stays indexed.
   */
  record Document(String name, int passages, Instant readAt, Optional<String> trouble) {}

  /**
   * A collection and its documents. {@code lookedAt} is absent until the current sources have been
   * read once.
   */
  record KnowledgeCollection(
      String name, Sources sources, Optional<Instant> lookedAt, List<Document> documents) {
    public KnowledgeCollection {
      documents = List.copyOf(documents);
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

  /** Refuses the sources that {@link #put} would refuse. */
  void validate(String tenant, Sources sources);

  /** Creates or updates a collection. Its sources are then read in the background. */
  KnowledgeCollection put(String tenant, String name, Sources sources);

  KnowledgeCollection get(String tenant, String name);

  void delete(String tenant, String name);

  /** Adds a document, replacing any document of the same name. */
  Document upload(String tenant, String name, String document, byte[] content);

  void remove(String tenant, String name, String document);
}
