package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.MemoryService.Memory;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One place in the results of a search, which equal memories share.
 *
 * @param copies some of the equal memories, of which the first is shown
 * @param count the number of all equal memories
 * @param newTerms the number of its terms that neither the query nor an earlier memory has
 * @param previous the memory before the shown one in its episode, if the search needs it
 * @param next the memory after the shown one, likewise
 */
record SearchCandidate(
    List<Memory> copies,
    int count,
    double score,
    int newTerms,
    Optional<MemoryNote> previous,
    Optional<MemoryNote> next,
    MemoryRole role) {
  /** The most equal memories that one hit names, including itself. */
  static final int MAX_COPIES = 6;

  Memory shown() {
    return copies.getFirst();
  }

  SearchCandidate withScore(double changed) {
    return new SearchCandidate(copies, count, changed, newTerms, previous, next, role);
  }

  /** Searches one scope. Passages are rescored, and a reranker reads them without a neighbour. */
  static List<SearchCandidate> find(
      MemoryScopeRows rows,
      MemorySearchIndex index,
      MemoryService.Query query,
      byte[] vector,
      boolean reranks)
      throws SQLException {
    if (!rows.name().startsWith(MemoryScope.KNOWLEDGE)) {
      return read(rows, index.search(query, vector, NodeClock.now()), reranks);
    }
    int limit = query.limit() + PassageExpander.MAX_ABSORBED;
    var pool = new MemoryService.Query(query.text(), limit, query.recency());
    return read(rows, index.search(pool, vector, NodeClock.now()), false).stream()
        .map(index.rescorer(query.text())::rescore)
        .toList();
  }

  /** Reads the hits of an index from the table. A memory that is no longer there is left out. */
  static List<SearchCandidate> read(
      MemoryScopeRows rows, List<MemorySearchIndex.Hit> hits, boolean withNeighbours)
      throws SQLException {
    Stream<MemorySearchIndex.Hit> expanded = hits.stream().filter(_ -> withNeighbours);
    Stream<Long> neighbours = expanded.flatMap(it -> Stream.of(it.previous(), it.next()));
    List<Long> ids =
        Stream.concat(hits.stream().flatMap(it -> it.ids().stream()), neighbours)
            .distinct()
            .toList();
    Map<Long, Memory> stored =
        rows.read("id = any (?)", Sql.longs(ids)).stream()
            .collect(Collectors.toMap(Memory::id, it -> it));
    return hits.stream()
        .map(
            hit ->
                new SearchCandidate(
                    hit.ids().stream().flatMap(it -> Stream.ofNullable(stored.get(it))).toList(),
                    hit.count(),
                    hit.score(),
                    hit.newTerms(),
                    neighbour(stored, hit, hit.previous()).filter(_ -> withNeighbours),
                    neighbour(stored, hit, hit.next()).filter(_ -> withNeighbours),
                    hit.role()))
        .filter(it -> !it.copies.isEmpty())
        .toList();
  }

  private static Optional<MemoryNote> neighbour(
      Map<Long, Memory> stored, MemorySearchIndex.Hit hit, long id) {
    return Optional.ofNullable(stored.get(id))
        .filter(_ -> id != hit.ids().getFirst())
        .map(Memory::note);
  }

  /** Sorts the candidates of several scopes, best first, and merges the equal ones. */
  static List<SearchCandidate> merge(List<SearchCandidate> candidates) {
    Map<Long, SearchCandidate> merged = new LinkedHashMap<>();
    candidates.stream()
        .sorted(Comparator.comparingDouble(SearchCandidate::score).reversed())
        .forEach(
            it ->
                merged.merge(EqualMemories.fingerprint(it.shown().note()), it, (a, b) -> a.and(b)));
    return List.copyOf(merged.values());
  }

  /** A trusted copy is shown first, so that repeating a text cannot take away its trust. */
  private SearchCandidate and(SearchCandidate worse) {
    boolean keepsPlace = isTrusted(shown()) || !isTrusted(worse.shown());
    SearchCandidate first = keepsPlace ? this : worse;
    SearchCandidate second = keepsPlace ? worse : this;
    return new SearchCandidate(
        Stream.concat(first.copies.stream(), second.copies.stream()).limit(MAX_COPIES).toList(),
        count + worse.count,
        score,
        first.newTerms,
        first.previous,
        first.next,
        first.role);
  }

  Memory toHit(boolean provisional) {
    Memory shown = shown();
    Function<Memory, MemoryService.Duplicate> toDuplicate =
        it ->
            new MemoryService.Duplicate(
                it.scope(),
                it.id(),
                // A trusted hit must not carry text from an untrusted memory.
                Optional.of(it.note().by()).filter(_ -> isTrusted(it) || !isTrusted(shown)));
    List<MemoryService.Duplicate> others = copies.stream().skip(1).map(toDuplicate).toList();
    return new Memory(
        shown.scope(),
        shown.id(),
        shown.note(),
        shown.supersededBy(),
        shown.expires(),
        shown.contradicts(),
        Optional.of(Math.round(score * 1e4) / 1e4),
        Optional.of(new MemoryService.Duplicates(count - 1, others)).filter(_ -> count > 1),
        provisional);
  }

  private static boolean isTrusted(Memory memory) {
    return memory.note().trust().equals(MemoryNote.TRUSTED);
  }
}
