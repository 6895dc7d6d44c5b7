package io.signalbox.protocol.memory;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * All that is remembered. Every method waits, so it is for virtual threads, and may throw {@link
 * Refusing}.
 */
public interface Memories {
  /**
   * A note on its way in.
   *
   * @param key the same for every attempt, so that it is kept once
   * @param supersedes the memory that it corrects. What is untrusted does not correct what is
   *     trusted: it contradicts it
   * @param keep after which it is forgotten
   */
  record Adding(String key, Note note, Optional<Long> supersedes, Optional<Duration> keep) {
    public Adding(String key, Note note) {
      this(key, note, Optional.empty(), Optional.empty());
    }
  }

  /**
   * A note as it is kept; {@code contradicts} has the newest others about the same that nothing has
   * superseded.
   */
  record Memory(
      String scope,
      long id,
      @JsonUnwrapped Note note,
      Optional<Long> supersededBy,
      Optional<Instant> expires,
      List<Other> contradicts,
      Optional<Double> score) {
    public Memory {
      contradicts = List.copyOf(contradicts);
    }
  }

  /** What another memory says of the same. */
  record Other(long id, String text, String trust) {}

  /** {@code recency} from 0 to 1: how much newer memories are preferred. */
  record Query(String text, int limit, double recency) {}

  /** Keeps all or none; answers their ids. */
  List<Long> add(MemoryScope scope, List<Adding> notes);

  /** The best first, without those that are superseded. */
  List<Memory> search(List<MemoryScope> scopes, Query query);

  /** The newest first, with ids below {@code before}. */
  List<Memory> list(MemoryScope scope, long before, int limit);

  /**
   * Forgets one memory with all that it has superseded, or without an id all of the scope; answers
   * how many.
   */
  int forget(MemoryScope scope, Optional<Long> id);

  /** The names of the scopes that hold anything, in their order, after this one. */
  List<String> scopes(String tenant, String after, int limit);
}
