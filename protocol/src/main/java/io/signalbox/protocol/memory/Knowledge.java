package io.signalbox.protocol.memory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Collections of documents, each searched as the scope {@code knowledge:NAME}. Every method waits,
 * and may throw {@link Refusing}.
 */
public interface Knowledge {
  /** Of one document. */
  int MOST_BYTES = 32 << 20;

  /** Where documents come from besides uploads, and how often changes are looked for. */
  record Sources(List<String> folders, List<String> urls, Duration every) {
    public Sources {
      folders = List.copyOf(folders);
      urls = List.copyOf(urls);
    }
  }

  /** {@code trouble} says why it could not be read the last time; what was read before stays. */
  record Document(String name, int passages, Instant readAt, Optional<String> trouble) {}

  /** {@code lookedAt} is absent until these sources have been read once. */
  record Library(
      String name, Sources sources, Optional<Instant> lookedAt, List<Document> documents) {
    public Library {
      documents = List.copyOf(documents);
    }
  }

  /** Its sources are read in the background from now on. */
  Library put(String tenant, String name, Sources sources);

  Library get(String tenant, String name);

  void delete(String tenant, String name);

  /** Takes the place of a document of the same name. */
  Document upload(String tenant, String name, String document, byte[] content);

  void remove(String tenant, String name, String document);
}
