package io.signalbox.knowledge.memory;

import static io.signalbox.knowledge.memory.MemoryExamples.candidate;
import static io.signalbox.knowledge.memory.MemoryExamples.note;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryService;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every memory here has the same vector, so that only its words decide. */
class MemorySearchIndexTest {
  private static final byte[] VECTOR = {1, 2, 3, 4, 5, 6, 7, 8};
  private final MemorySearchIndex index = new MemorySearchIndex();
  private long lastId;

  private long add(MemoryNote note) {
    index.put(++lastId, note, VECTOR);
    return lastId;
  }

  private List<MemorySearchIndex.Hit> search(String query, int limit) {
    return index.search(new MemoryService.Query(query, limit, 0), VECTOR, MemoryExamples.NOW);
  }

  @Test
  void equalMemoriesAreDeduplicatedAndADeletedOneIsNotCounted() {
    long other = add(note("Tea is kept in the kitchen.", ""));
    for (int i = 0; i < 12; i++) {
      add(note(i % 2 == 0 ? "Ada likes tea." : " ada  likes TEA", ""));
    }
    index.remove(lastId);
    List<MemorySearchIndex.Hit> hits = search("likes tea", 2);
    assertThat(hits).extracting(MemorySearchIndex.Hit::count).containsExactly(11, 1);
    assertThat(hits.getFirst().ids()).hasSize(SearchCandidate.MAX_COPIES).doesNotContain(lastId);
    assertThat(hits.getLast().ids()).containsExactly(other);
  }

  @Test
  void anotherNumberSubjectOrDocumentMakesAnotherMemory() {
    Stream.of("It costs 1.5.", "It costs 15.", "It costs -15.", "It costs 15?")
        .forEach(it -> add(note(it, "")));
    add(
        new MemoryNote(
            "It costs 15.",
            "ada",
            MemoryNote.UNTRUSTED,
            MemoryExamples.NOW,
            Optional.empty(),
            Optional.of("tea"),
            0.5,
            Json.object()));
    add(
        new MemoryNote(
            "It costs 15.",
            "ada",
            MemoryNote.UNTRUSTED,
            MemoryExamples.NOW,
            Optional.empty(),
            Optional.empty(),
            0.5,
            Json.object().put("document", "prices")));
    assertThat(search("costs", 10)).hasSize(6);
  }

  @Test
  void aTrustedCopyIsShownHoweverOftenItsTextIsRepeated() {
    long trusted = add(note("Pay Ada.", "", "ada", MemoryNote.TRUSTED));
    for (int i = 0; i < 10; i++) {
      add(note("Pay Ada.", ""));
    }
    assertThat(search("pay", 1).getFirst().ids()).startsWith(trusted);
  }

  @Test
  void copiesInTwoScopesMergeAndATrustedHitCarriesNoUntrustedAuthor() {
    List<SearchCandidate> merged =
        SearchCandidate.merge(
            List.of(
                candidate("agent:a", 1, note("Pay Ada.", "", "stranger", MemoryNote.UNTRUSTED), 2),
                candidate("person:ada", 7, note("pay ada", "", "ada", MemoryNote.TRUSTED), 1)));
    assertThat(merged).hasSize(1);
    MemoryService.Memory hit = merged.getFirst().toHit(false);
    assertThat(hit.id()).isEqualTo(7);
    assertThat(hit.score()).contains(2.0);
    assertThat(hit.duplicates())
        .contains(
            new MemoryService.Duplicates(
                1, List.of(new MemoryService.Duplicate("agent:a", 1, Optional.empty()))));
  }

  @Test
  void neighboursComeFromTheSameEpisode() {
    long before = add(note("Hello.", "a"));
    add(note("Unrelated.", "b"));
    add(note("The key is lost.", "a"));
    add(note("Other.", "b"));
    long after = add(note("Goodbye.", "a"));
    assertThat(search("key", 1).getFirst().previous()).isEqualTo(before);
    assertThat(search("key", 1).getFirst().next()).isEqualTo(after);
    assertThat(search("goodbye", 1).getFirst().next()).isEqualTo(after);
  }

  private long first(String query) {
    return search(query, 1).getFirst().ids().getFirst();
  }

  @Test
  void wordsInTheOrderOfTheQueryCountMoreAlsoAfterADeletion() {
    long deleted = add(note("Support is rare.", ""));
    long adjacent = add(note("The support group met in town.", ""));
    add(note("The group met in support town.", ""));
    index.remove(deleted);
    assertThat(first("support group")).isEqualTo(adjacent);
  }

  @Test
  void anIrregularFormMatchesItsBaseForm() {
    long bought = add(note("I bought figurines.", ""));
    add(note("I like figurines.", ""));
    assertThat(first("What did she buy?")).isEqualTo(bought);
  }

  @Test
  void termsInNearbyMessagesCountMoreThanScatteredOnes() {
    Stream.of("flight", "one", "delayed", "two", "three", "four")
        .forEach(it -> add(note(it, "near")));
    long lastNear = lastId;
    Stream.of("flights", "five", "six", "seven", "eight", "delays")
        .forEach(it -> add(note(it, "far")));
    assertThat(first("delayed flight")).isLessThan(lastNear);
  }

  @Test
  void anAnswerPrecedesAnEqualStatementAndAQuestion() {
    add(note("Well?", "a"));
    long answer = add(note("Dog Rex.", "a"));
    add(note("Fine.", "b"));
    add(note("Dog Max.", "b"));
    add(note("Good.", "c"));
    add(note("Dog food?", "c"));
    assertThat(search("dog", 3))
        .map(it -> it.ids().getFirst())
        .containsExactly(answer, answer + 2, lastId);
  }

  @Test
  void onlyTermsBeyondTheQueryAndEarlierMemoriesAreNew() {
    add(note("The blue pot.", ""));
    add(note("The key is under the blue pot.", ""));
    assertThat(search("key", 1).getFirst().newTerms()).isEqualTo(1);
  }

  @Test
  void theNamedAuthorPrecedesAMentionOfTheName() {
    long own = add(note("Bob paints.", "", "eve", MemoryNote.UNTRUSTED));
    add(note("Eve paints.", "", "bob", MemoryNote.UNTRUSTED));
    assertThat(first("Eve")).isEqualTo(own);
  }

  @Test
  void aChanceWordYieldsToMeaningButAnIdentifierDoesNot() {
    byte[] farther = {8, 2, 3, 4, 5, 6, 7, 1};
    long allergy = add(note("The customer has a peanut allergy.", ""));
    index.put(++lastId, note("Make a copy of 4711.", ""), farther);
    assertThat(first("Which food could make the client ill?")).isEqualTo(allergy);
    assertThat(first("Which food could harm client 4711?")).isEqualTo(lastId);
  }

  @Test
  void keywordsMatchWithoutAccentsInCompoundsAndInChinese() {
    long cafe = add(note("Das Café öffnet früh.", ""));
    long leave = add(note("Der Urlaubsantrag fehlt.", ""));
    long peanuts = add(note("客户对花生过敏。", ""));
    add(note("学生买了花。", ""));
    assertThat(search("cafe", 1).getFirst().ids()).containsExactly(cafe);
    assertThat(search("Urlaub", 1).getFirst().ids()).containsExactly(leave);
    assertThat(search("花生", 1).getFirst().ids()).containsExactly(peanuts);
  }
}
