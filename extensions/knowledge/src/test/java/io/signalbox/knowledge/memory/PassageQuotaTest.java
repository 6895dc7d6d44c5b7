package io.signalbox.knowledge.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PassageQuotaTest {
  private static final JsonNode DOCUMENT = Json.object().put("document", "terms.md");
  private static final JsonNode TURN = Json.object().put("run", "r").put("number", 1);
  private final List<SearchCandidate> ranked = new ArrayList<>();

  private static MemoryNote note(String text, JsonNode source) {
    return new MemoryNote(
        text,
        "ada",
        MemoryNote.UNTRUSTED,
        MemoryExamples.NOW,
        Optional.empty(),
        Optional.empty(),
        MemoryNote.DEFAULT_IMPORTANCE,
        source);
  }

  private void add(String text, JsonNode source) {
    ranked.add(
        MemoryExamples.candidate("agent:a", ranked.size(), note(text, source), 9 - ranked.size()));
  }

  private List<Long> order() {
    return PassageQuota.order("notice period", ranked).stream().map(it -> it.shown().id()).toList();
  }

  @Test
  void passagesGetEverySecondPlaceAndScoresDescend() {
    List.of("A.", "B.", "C.").forEach(it -> add(it, TURN));
    List.of("D.", "E.").forEach(it -> add(it, DOCUMENT));
    assertThat(order()).containsExactly(0L, 3L, 1L, 4L, 2L);
    assertThat(PassageQuota.withDescendingScores(PassageQuota.order("notice", ranked)))
        .extracting(SearchCandidate::score)
        .containsExactly(9.0, 8.0, 7.0, 6.0, 5.0);
  }

  @Test
  void theBestPassagePrecedesQuestionsAndTheirReplies() {
    add("How long is the notice period?", TURN);
    add("Notice period", TURN);
    add("I do not know the notice period.", TURN);
    ranked.set(
        2,
        new SearchCandidate(
            ranked.get(2).copies(),
            1,
            7,
            0,
            Optional.of(ranked.getFirst().shown().note()),
            Optional.empty(),
            MemoryRole.ANSWER));
    add("Either side gives three months of notice.", DOCUMENT);
    assertThat(order()).containsExactly(3L, 0L, 1L, 2L);
  }

  @Test
  void betterPassagesKeepTheirPlaces() {
    List.of("A.", "B.", "C.").forEach(it -> add(it, DOCUMENT));
    add("D.", TURN);
    assertThat(order()).containsExactly(0L, 1L, 2L, 3L);
  }
}
