package io.signalbox.knowledge.memory;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.memory.MemoryScope;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides when a node embeds the memories that have another model's vectors, and which scopes go
 * first. A pass runs at the start, and again after a search has met such a memory. It is
 * thread-safe.
 */
final class ReembeddingSchedule {
  /**
   * While nodes with two models share a cluster, each would undo the other's work. This delay lets
   * a rolling restart replace the node first.
   */
  static final Duration NEXT_PASS_AFTER = Duration.ofMinutes(5);

  private static final Duration POSTPONE_FOR = Duration.ofSeconds(30);
  private static final int SCOPES_PER_STEP = 5;
  private final InstantSource clock;
  private final Set<MemoryScope> searched = new LinkedHashSet<>();
  private final Cache<MemoryScope, Boolean> postponed =
      CacheBuilder.newBuilder().expireAfterWrite(POSTPONE_FOR).maximumSize(10_000).build();
  private Instant dueAt = Instant.MIN;

  ReembeddingSchedule(InstantSource clock) {
    this.clock = clock;
  }

  /** Notes that a search of the scope lacked vectors. */
  synchronized void request(MemoryScope scope) {
    if (searched.size() < SCOPES_PER_STEP) {
      searched.add(scope);
    }
    if (dueAt.equals(Instant.MAX)) {
      dueAt = clock.instant().plus(NEXT_PASS_AFTER);
    }
  }

  /** Makes a scope whose embedding was refused wait, so that other scopes get their turn. */
  void postpone(MemoryScope scope) {
    postponed.put(scope, true);
  }

  /** Returns the scopes to work on now. It asks for the outdated ones only during a pass. */
  List<MemoryScope> next(Supplier<List<MemoryScope>> outdated) {
    List<MemoryScope> first;
    synchronized (this) {
      if (clock.instant().isBefore(dueAt)) {
        return List.of();
      }
      first = new ArrayList<>(searched);
      searched.clear();
    }
    List<MemoryScope> all = outdated.get();
    if (all.isEmpty()) {
      synchronized (this) {
        dueAt = Instant.MAX;
      }
      return List.of();
    }
    return Stream.concat(first.stream(), all.stream())
        .distinct()
        .filter(it -> postponed.getIfPresent(it) == null)
        .limit(SCOPES_PER_STEP)
        .toList();
  }
}
