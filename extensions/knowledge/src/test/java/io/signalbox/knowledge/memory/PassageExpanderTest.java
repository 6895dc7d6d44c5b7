package io.signalbox.knowledge.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService.Memory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PassageExpanderTest {
  private final List<MemoryNote> stored = new ArrayList<>();

  private void store(String document, int page, String heading, String... texts) {
    for (String text : texts) {
      stored.add(
          new MemoryNote(
              text,
              document,
              MemoryNote.UNTRUSTED,
              MemoryExamples.NOW,
              Optional.empty(),
              Optional.empty(),
              MemoryNote.DEFAULT_IMPORTANCE,
              Json.object().put("document", document).put("page", page).put("heading", heading)));
    }
  }

  private Memory hit(int id, double score) {
    return MemoryExamples.candidate("knowledge:a", id, stored.get(id), score).toHit(false);
  }

  /** Expands the passages with these ids, which are in the order of their scores. */
  private List<Memory> expand(int maxLength, int... ids) {
    return new PassageExpander(
            maxLength,
            (_, first, last) ->
                IntStream.range(0, stored.size())
                    .filter(it -> it >= first && it <= last)
                    .mapToObj(it -> hit(it, 0))
                    .toList())
        .expand(IntStream.range(0, ids.length).mapToObj(i -> hit(ids[i], 9 - i)).toList(), 5);
  }

  private List<String> texts(int maxLength, int... ids) {
    return expand(maxLength, ids).stream().map(it -> it.note().text()).toList();
  }

  @Test
  void aHitTakesItsBetterNeighbourAndNoPassageIsShownTwice() {
    store("a", 1, "", "aa", "bb", "cc", "dd");

    assertThat(texts(6, 1)).containsExactly("bb\n\ncc");
    assertThat(texts(6, 1, 0, 2)).containsExactly("aa\n\nbb", "cc");
    assertThat(texts(12, 0, 1, 3)).containsExactly("aa\n\nbb\n\ncc", "dd");
    assertThat(texts(0, 1, 0, 2)).containsExactly("bb", "aa", "cc");
  }

  @Test
  void aHitStaysInItsDocumentKeepsItsSourceAndNamesThePlacesOfItsParts() {
    store("other", 1, "", "Before.");
    store("a", 1, "Leave", "Ask first.", "Take 30 days.");
    store("a", 2, "Pay", "Monthly.");
    store("other", 1, "", "After.");

    Memory hit = expand(4_000, 3).getFirst();

    assertThat(hit.note().text())
        .isEqualTo(
            "[Page 1]\n[Section: Leave]\nAsk first.\n\nTake 30 days.\n\n[Page 2]\n[Section: Pay]\nMonthly.");
    assertThat(hit.id()).isEqualTo(3);
    assertThat(hit.note().source()).isEqualTo(stored.get(3).source());
  }

  @Test
  void onlyThreeHitsAreExtendedAndMemoriesNever() {
    List.of("a", "b", "c", "d").forEach(it -> store(it, 1, "", it, "x"));
    stored.add(MemoryExamples.note("m", ""));
    stored.add(MemoryExamples.note("n", ""));

    assertThat(texts(100, 8, 0, 2, 4, 6, 7))
        .containsExactly("m", "a\n\nx", "b\n\nx", "c\n\nx", "d");
  }

  @Test
  void chineseCharactersCountTwice() {
    store("a", 1, "", "休假", "工资");

    assertThat(texts(9, 0)).containsExactly("休假");
    assertThat(texts(10, 0)).containsExactly("休假\n\n工资");
  }
}
