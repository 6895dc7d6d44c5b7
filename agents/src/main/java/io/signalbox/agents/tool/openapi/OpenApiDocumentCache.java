package io.signalbox.agents.tool.openapi;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Caches documents up to a total size, of which one tenant may use half. The least recently used
 * document is evicted first, and every document expires.
 */
final class OpenApiDocumentCache {
  /**
   * The bytes of memory that one byte of an operation's text needs as a parsed tree with
   * validators.
   */
  private static final int EXPANSION_FACTOR = 40;

  /** The fixed memory cost of an operation. */
  private static final int OPERATION_OVERHEAD_BYTES = 32 << 10;

  private final OpenApiSettings settings;
  private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /** One cached document. A thread holds the lock while it reads the document. */
  static final class Entry {
    final ReentrantLock lock = new ReentrantLock();
    final Map<String, OpenApiOperation> operations = new HashMap<>();
    Optional<OpenApiSource.Compressed> text = Optional.empty();
    private final String tenant;
    private Instant expiresAt = Instant.MAX;
    private long bytes;

    private Entry(String tenant) {
      this.tenant = tenant;
    }
  }

  OpenApiDocumentCache(OpenApiSettings settings) {
    this.settings = settings;
  }

  /** Returns the document's entry, which is empty if it is new or has expired. */
  synchronized Entry entry(String tenant, String document, Instant now) {
    entries.values().removeIf(it -> !now.isBefore(it.expiresAt));
    var entry = entries.computeIfAbsent(tenant + " " + document, _ -> new Entry(tenant));
    if (entries.size() > settings.maxCached()) {
      entries.values().remove(entries.values().iterator().next());
    }
    return entry;
  }

  synchronized void put(Entry entry, OpenApiSource.Compressed text, Instant now) {
    entry.text = Optional.of(text);
    entry.expiresAt = now.plus(settings.cacheTtl());
    entry.bytes += text.size();
    evictToFit(entry.tenant);
  }

  synchronized void put(Entry entry, String name, OperationExtractor.Extracted extracted) {
    entry.operations.put(name, extracted.operation());
    entry.bytes += OPERATION_OVERHEAD_BYTES + (long) extracted.bytes() * EXPANSION_FACTOR;
    evictToFit(entry.tenant);
  }

  private void evictToFit(String tenant) {
    var all = entries.values();
    while (totalBytes(all.stream().filter(it -> it.tenant.equals(tenant)).toList())
        > settings.cacheSize() / 2) {
      all.remove(all.stream().filter(it -> it.tenant.equals(tenant)).findFirst().orElseThrow());
    }
    while (totalBytes(all) > settings.cacheSize()) {
      all.remove(all.iterator().next());
    }
  }

  private static long totalBytes(Collection<Entry> entries) {
    return entries.stream().mapToLong(it -> it.bytes).sum();
  }
}
