package io.signalbox.knowledge.memory;

import static io.signalbox.knowledge.memory.MemoryExamples.note;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Floats;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CandidateRerankerTest {
  private static final String QUERY = "Where is the key?";
  private final List<String> read = new ArrayList<>();
  private final List<SearchCandidate> ranked = new ArrayList<>();

  /** A stand-in for a cross-encoder. It favours texts with "Berlin" and fails on "broken". */
  private record KeywordModel(int candidates, boolean isEnglishOnly, List<String> read)
      implements TextReranker {
    @Override
    public Optional<float[]> score(String query, List<String> texts) {
      read.addAll(texts);
      return Optional.of(
              Floats.toArray(texts.stream().map(it -> it.contains("Berlin") ? 5 : -5).toList()))
          .filter(_ -> !query.contains("broken"));
    }
  }

  private void add(String text, String episode) {
    ranked.add(
        MemoryExamples.candidate(
            "agent:a", ranked.size(), note(text, episode), 1 - ranked.size() / 100.0));
  }

  private Optional<List<SearchCandidate>> rerank(
      String query, int candidates, boolean englishOnly) {
    return new CandidateReranker(new KeywordModel(candidates, englishOnly, read))
        .rerank(query, ranked);
  }

  private List<Long> order(String query, int candidates, boolean englishOnly) {
    return rerank(query, candidates, englishOnly).orElseThrow().stream()
        .map(it -> it.shown().id())
        .toList();
  }

  @Test
  void onlyTheCandidatesMoveAndScoresStayInOrder() {
    add("The key is lost.", "");
    add("The key is in Berlin.", "");
    add("The lock is in Berlin.", "");
    assertThat(order(QUERY, 2, true)).containsExactly(1L, 0L, 2L);
    assertThat(rerank(QUERY, 2, true).orElseThrow())
        .extracting(SearchCandidate::score)
        .containsExactly(1.0, 0.99, 0.98);
  }

  @Test
  void oneEpisodeDoesNotSupplyEveryCandidate() {
    for (int i = 0; i < 8; i++) {
      add("The key is lost.", "long");
    }
    add("The key is in Berlin.", "short");
    assertThat(order(QUERY, 5, true)).startsWith(8L).doesNotHaveDuplicates().hasSize(9);
  }

  @Test
  void aGoodMessageLiftsItsEpisodeAndLeadsIt() {
    add("The key is lost.", "a");
    add("The key was found.", "b");
    add("It is in Berlin.", "b");
    assertThat(order(QUERY, 3, true)).containsExactly(2L, 1L, 0L);
  }

  @Test
  void theModelReadsAMessageWithItsDateAndBothNeighbours() {
    add("Yes.", "a");
    add("The key is lost.", "b");
    ranked.set(
        0,
        new SearchCandidate(
            ranked.getFirst().copies(),
            1,
            1,
            0,
            Optional.of(note("Have you the key?", "a")),
            Optional.of(note("Good.", "a")),
            MemoryRole.ANSWER));
    order(QUERY, 2, false);
    assertThat(read)
        .containsExactly(
            "4 March 2026. ada: Have you the key? ada: Yes. ada: Good.",
            "4 March 2026. ada: The key is lost.");
  }

  @Test
  void theModelReadsTheThirdPersonOnlyIfTheQueryNamesAnAuthor() {
    add("I’ve lost my key.", "a");
    add("It is with me, I think.", "b");
    order("Where is my key?", 2, false);
    order("Where is Ada's key?", 2, false);
    assertThat(read)
        .map(it -> it.replace("4 March 2026. ada: ", ""))
        .containsExactly(
            "I’ve lost my key.",
            "It is with me, I think.",
            "ada has lost ada's key.",
            "It is with ada, ada think.");
  }

  @Test
  void aMessageThatAddsNewWordsPrecedesOneThatRepeatsTheQuery() {
    add("The key is there.", "a");
    add("The key is under the blue pot.", "b");
    ranked.set(
        1,
        new SearchCandidate(
            ranked.get(1).copies(),
            1,
            0.9,
            3,
            Optional.empty(),
            Optional.empty(),
            MemoryRole.STATEMENT));
    assertThat(order(QUERY, 2, true)).containsExactly(1L, 0L);
  }

  @Test
  void anEnglishModelMovesNoTextInAnotherLanguage() {
    add("The key is lost.", "");
    add("Der Schlüssel ist nicht in Berlin.", "");
    add("钥匙在 Berlin 的办公室里。", "");
    add("The key is in Berlin.", "");
    assertThat(order(QUERY, 4, true)).containsExactly(3L, 1L, 2L, 0L);
    assertThat(order("Wo ist der Schlüssel?", 4, true)).containsExactly(0L, 1L, 2L, 3L);
    assertThat(order("Wo ist der Schlüssel?", 4, false)).containsExactly(1L, 2L, 3L, 0L);
  }

  @Test
  void aFailedModelYieldsNoOrder() {
    add("The key is lost.", "");
    add("The key is in Berlin.", "");
    assertThat(rerank("Where is the broken key?", 2, true)).isEmpty();
  }
}
