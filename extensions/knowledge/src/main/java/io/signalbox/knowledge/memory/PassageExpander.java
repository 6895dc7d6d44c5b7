package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService.Memory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Extends the best hits of a search with the passages around them. Short passages are matched more
 * precisely, but an answer often stands just before or after the words of its question. A hit keeps
 * its id and source, stays within its document, and shares no passage with another hit.
 *
 * @param maxLength the length up to which the best hit is extended; the next two get half of it
 */
record PassageExpander(int maxLength, PassageReader reader) {
  /** Only so many hits are extended, so that a search adds a bounded amount to a prompt. */
  private static final int MAX_HITS = 3;

  /** The most passages that are added on each side. */
  private static final int REACH = 8;

  /** The most candidates that can become part of another hit. */
  static final int MAX_ABSORBED = 2 * REACH * MAX_HITS;

  /** What each step away from the match takes from a neighbour's score. */
  private static final double DISTANCE_PENALTY = 0.2;

  /** Chinese, Japanese and Korean begin here. Their characters need more tokens and count twice. */
  private static final char FIRST_WIDE_CHARACTER = 0x2E80;

  /** Reads the stored passages of a scope. A document's passages have consecutive ids. */
  interface PassageReader {
    List<Memory> read(String scope, long firstId, long lastId);
  }

  private record PassageKey(String scope, long id) {
    static PassageKey of(Memory memory) {
      return new PassageKey(memory.scope(), memory.id());
    }
  }

  /** Returns at most {@code limit} hits in their order. Memories are left as they are. */
  List<Memory> expand(List<Memory> ranked, int limit) {
    Map<PassageKey, Double> scores = new HashMap<>();
    ranked.forEach(it -> scores.put(PassageKey.of(it), it.score().orElse(0d)));
    Set<PassageKey> shown = new HashSet<>();
    List<Memory> hits = new ArrayList<>();
    int passages = 0;
    for (Memory hit : ranked) {
      if (hits.size() < limit && shown.add(PassageKey.of(hit))) {
        int place = hit.note().source().has("document") ? passages++ : MAX_HITS;
        int allowed = place == 0 ? maxLength : place < MAX_HITS ? maxLength / 2 : 0;
        hits.add(
            length(hit.note().text()) < allowed
                ? withText(hit, join(surround(hit, allowed, scores, shown)))
                : hit);
      }
    }
    return hits;
  }

  /** Adds the better of the two adjacent passages until neither fits. */
  private List<Memory> surround(
      Memory hit, int allowed, Map<PassageKey, Double> scores, Set<PassageKey> shown) {
    Map<Long, Memory> nearby = new HashMap<>();
    reader.read(hit.scope(), hit.id() - REACH, hit.id() + REACH).stream()
        .filter(it -> source(it, "document").equals(source(hit, "document")))
        .filter(it -> !shown.contains(PassageKey.of(it)))
        .forEach(it -> nearby.put(it.id(), it));
    Comparator<Memory> byPromise =
        Comparator.<Memory>comparingDouble(
                it ->
                    scores.getOrDefault(PassageKey.of(it), 0d)
                        - DISTANCE_PENALTY * Math.abs(it.id() - hit.id()))
            .thenComparingLong(Memory::id);
    List<Memory> parts = List.of(hit);
    while (true) {
      List<Memory> current = parts;
      Optional<Memory> next =
          Stream.of(current.getFirst().id() - 1, current.getLast().id() + 1)
              .flatMap(it -> Stream.ofNullable(nearby.get(it)))
              .filter(it -> length(join(with(current, it))) <= allowed)
              .max(byPromise);
      if (next.isEmpty()) {
        return parts;
      }
      shown.add(PassageKey.of(next.get()));
      parts = with(parts, next.get());
    }
  }

  private static List<Memory> with(List<Memory> parts, Memory added) {
    return Stream.concat(parts.stream(), Stream.of(added))
        .sorted(Comparator.comparingLong(Memory::id))
        .toList();
  }

  /** If the passages have different pages or headings, a line before each part names them. */
  private static String join(List<Memory> parts) {
    boolean pages = parts.stream().map(it -> source(it, "page")).distinct().count() > 1;
    boolean headings = parts.stream().map(it -> source(it, "heading")).distinct().count() > 1;
    List<String> texts = new ArrayList<>();
    String previous = "";
    for (Memory part : parts) {
      String heading = source(part, "heading");
      String place =
          (pages ? "[Page " + source(part, "page") + "]\n" : "")
              + (!headings
                  ? ""
                  : heading.isEmpty() ? "[No heading]\n" : "[Section: " + heading + "]\n");
      texts.add((place.equals(previous) ? "" : place) + part.note().text());
      previous = place;
    }
    return String.join("\n\n", texts);
  }

  private static long length(String text) {
    return text.length() + text.chars().filter(it -> it >= FIRST_WIDE_CHARACTER).count();
  }

  private static String source(Memory passage, String field) {
    return passage.note().source().path(field).asText("");
  }

  private static Memory withText(Memory hit, String text) {
    MemoryNote note = hit.note();
    return new Memory(
        hit.scope(),
        hit.id(),
        new MemoryNote(
            text,
            note.by(),
            note.trust(),
            note.at(),
            note.episode(),
            note.about(),
            note.importance(),
            note.source()),
        hit.supersededBy(),
        hit.expires(),
        hit.contradicts(),
        hit.score(),
        hit.duplicates(),
        hit.provisional());
  }
}
