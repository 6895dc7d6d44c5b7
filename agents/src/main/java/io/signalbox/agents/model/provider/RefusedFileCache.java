package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.Attachment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers on this node which files of a session a model had to do without, so that later calls do
 * not upload them only to be refused again. It holds only digests, and is thread-safe.
 */
final class RefusedFileCache {
  private static final int MAX_FILES = 50_000;

  private final Cache<Key, Set<String>> refused =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_FILES)
          .<Key, Set<String>>weigher((_, files) -> files.size() + 1)
          .expireAfterWrite(Duration.ofHours(1))
          .build();

  private record Key(String tenant, String session, String model) {
    static Key of(ModelRequest request) {
      JsonNode session = request.scriptInputs().path(ModelRequest.SESSION);
      return new Key(request.tenant(), session.asText(), request.agent().model());
    }
  }

  /** Returns the files to leave out. Those of a message that has just arrived get another try. */
  Set<Attachment> find(ModelRequest request) {
    Set<String> known = refused.getIfPresent(Key.of(request));
    if (known == null) {
      return Set.of();
    }
    List<Attachment> arrived =
        request.messages().getLast() instanceof PromptMessage.User it
            ? it.attachments()
            : List.of();
    return request
        .attachments()
        .filter(it -> !arrived.contains(it) && known.contains(digest(it)))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Records the files that were left out of a request which the provider has accepted. */
  void put(ModelRequest request, Set<Attachment> leftOut) {
    refused.put(
        Key.of(request),
        leftOut.stream().map(RefusedFileCache::digest).collect(Collectors.toUnmodifiableSet()));
  }

  private static String digest(Attachment file) {
    return Sha256.hex(file.mediaType() + file.data().or(file::url).orElse(""));
  }
}
