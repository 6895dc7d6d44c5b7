package io.signalbox.knowledge.memory;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService.Memory;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds the memories and candidates of the search tests. */
final class MemoryExamples {
  static final Instant NOW = Instant.parse("2026-03-04T12:00:00Z");

  private MemoryExamples() {}

  /** Returns an untrusted note. An empty episode means that it has none. */
  static MemoryNote note(String text, String episode) {
    return note(text, episode, "ada", MemoryNote.UNTRUSTED);
  }

  static MemoryNote note(String text, String episode, String by, String trust) {
    return new MemoryNote(
        text,
        by,
        trust,
        NOW,
        Optional.of(episode).filter(it -> !it.isEmpty()),
        Optional.empty(),
        MemoryNote.DEFAULT_IMPORTANCE,
        Json.object());
  }

  static SearchCandidate candidate(String scope, long id, MemoryNote note, double score) {
    Memory memory =
        new Memory(
            scope,
            id,
            note,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            false);
    return new SearchCandidate(
        List.of(memory), 1, score, 0, Optional.empty(), Optional.empty(), MemoryRole.STATEMENT);
  }
}
