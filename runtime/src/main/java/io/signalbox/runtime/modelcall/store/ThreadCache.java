package io.signalbox.runtime.modelcall.store;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Remembers committed threads and segments, so that most requests need no lookup. An entry may be
 * missing or out of date. The database then rejects the write, and the writer looks it up.
 */
final class ThreadCache {
  private static final int MAX_THREADS = 10_000;
  private static final int MAX_SEGMENT_BYTES = 8 << 20;
  private static final int ENTRY_BYTES = 160;
  private static final Duration KEY_LIFETIME = Duration.ofMinutes(10);

  private final Cache<UUID, ThreadVersion> threads =
      CacheBuilder.newBuilder().maximumSize(MAX_THREADS).expireAfterAccess(KEY_LIFETIME).build();
  private final Cache<SegmentKey, byte[]> segments =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_SEGMENT_BYTES)
          .<SegmentKey, byte[]>weigher((_, digests) -> ENTRY_BYTES + digests.length)
          .build();

  private record SegmentKey(long generation, UUID id) {}

  /** The first blocks of a chain that are stored, and the segment that has the last of them. */
  record StoredPrefix(int length, Optional<UUID> segment) {
    static final StoredPrefix NONE = new StoredPrefix(0, Optional.empty());

    /** Matches a chain against the further digests of the segment that begins at the index. */
    static StoredPrefix match(List<UUID> chain, int index, byte[] digests) {
      int more = 0;
      while (index + 1 + more < chain.size()
          && more < digests.length / ThreadDigests.BYTES
          && ThreadDigests.read(digests, more).equals(chain.get(index + 1 + more))) {
        more++;
      }
      return new StoredPrefix(index + 1 + more, Optional.of(chain.get(index)));
    }
  }

  Optional<ThreadVersion> find(UUID thread) {
    return Optional.ofNullable(threads.getIfPresent(thread));
  }

  void put(ThreadVersion thread) {
    threads.put(thread.id(), thread);
  }

  void putSegment(ThreadVersion thread, UUID id, byte[] digests) {
    segments.put(new SegmentKey(thread.generation(), id), digests);
  }

  /** Returns the longest prefix of a chain that is known to be stored. */
  StoredPrefix findPrefix(ThreadVersion thread, List<UUID> chain) {
    for (int i = chain.size() - 1; i >= 0; i--) {
      byte[] digests = segments.getIfPresent(new SegmentKey(thread.generation(), chain.get(i)));
      if (digests != null) {
        return StoredPrefix.match(chain, i, digests);
      }
    }
    return StoredPrefix.NONE;
  }

  /**
   * Forgets everything, because a new database server may lack it. The threads get a new
   * generation, so that the database rejects a write that was prepared from this cache.
   */
  int discard(Connection connection) throws SQLException {
    List<UUID> known = List.copyOf(threads.asMap().keySet());
    String sql =
        "update model_thread set generation = cast(random() * 9e18 as bigint)"
            + " where id = any (cast(? as uuid[]))";
    int changed = Sql.update(connection, sql, Sql.column(known, UUID::toString));
    threads.invalidateAll();
    segments.invalidateAll();
    return changed;
  }

  /** Drops the keys of idle threads, which would otherwise stay in memory on an idle node. */
  void expire() {
    threads.cleanUp();
  }
}
