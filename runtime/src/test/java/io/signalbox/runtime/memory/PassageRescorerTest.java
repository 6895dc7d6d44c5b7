package io.signalbox.runtime.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassageRescorerTest {
  private final MemorySearchIndex index = new MemorySearchIndex();
  private final List<MemoryNote> stored = new ArrayList<>();

  private void store(String document, String... texts) {
    for (String text : texts) {
      MemoryNote note =
          new MemoryNote(
              text,
              document,
              MemoryNote.UNTRUSTED,
              MemoryExamples.NOW,
              Optional.empty(),
              Optional.empty(),
              MemoryNote.DEFAULT_IMPORTANCE,
              Json.object().put("document", document));
      index.put(stored.size(), note, new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
      stored.add(note);
    }
  }

  private double score(String query, int id) {
    return index
        .rescorer(query)
        .rescore(MemoryExamples.candidate("knowledge:a", id, stored.get(id), 0))
        .score();
  }

  @Test
  void theTitleOfADocumentCountsForItsLaterPassagesUntilItIsReplaced() {
    String query = "What is the notice for Lakeland?";
    store("one.pdf", "Contract with Tampa", "Notice is 30 days.");
    store("two.pdf", "Contract with Lakeland", "Notice is 90 days.");

    assertThat(score(query, 3)).isGreaterThan(score(query, 1));

    store("two.pdf", "Contract with Orlando", "Notice is 60 days.");
    index.remove(2);
    index.remove(3);

    assertThat(score(query, 5)).isEqualTo(score(query, 1));
  }

  @Test
  void aDerivedWordCountsLessThanTheWordItself() {
    String query = "What is the price in Europe?";
    store("one.pdf", "Prices", "Price: Europe", "Price: European", "Price: Asian");

    assertThat(score(query, 2)).isStrictlyBetween(score(query, 3), score(query, 1));
  }
}
