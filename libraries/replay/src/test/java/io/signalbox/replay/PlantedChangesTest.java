package io.signalbox.replay;

import static io.signalbox.replay.RecordingComparatorTest.call;
import static io.signalbox.replay.RecordingComparatorTest.divergence;
import static io.signalbox.replay.RecordingComparatorTest.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes one recorded job in the ways that a changed agent does, and checks each verdict. */
class PlantedChangesTest {
  private static final List<List<String>> STEPS =
      List.of(
          List.of("look", "{'order': 'A17'}", "{'total': 100}"),
          List.of(
              "pay",
              "{'order': 'A17', 'amount': 100, 'currency': 'USD', 'idempotency_key': 'k1',"
                  + " 'created_at': '2026-03-05T10:15:07Z'}",
              "{'payment': 'p-9'}"),
          List.of("book", "{'payment': 'p-9', 'tags': ['x', 'y'], 'steps': ['a', 'b']}", "{}"),
          List.of("mail", "{'to': 'ada', 'body': 'Your parcel has shipped.'}", "{}"),
          List.of("mail", "{'to': 'bob', 'body': 'Your parcel is delayed.'}", "{}"),
          List.of("note", "{'text': 'We sent 100 dollars to 12 Main Street.'}", "{}"));

  private static Recording edited(String old, String now) {
    return job(
        STEPS.stream()
            .map(it -> call(it.get(0), it.get(1).replace(old, now), it.get(2)))
            .toArray(RecordedStep[]::new));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          same|: 100,|: 100.0,
          same|: 100,|: 1e2,
          same|: 100,|: '100',
          same|'amount': 100, 'currency': 'USD'|'currency': 'USD', 'amount': 100
          same|'amount': 100|'amount': 100, 'memo': null
          same|'k1'|'k2'
          same|2026-03-05T10:15:07Z|2026-04-01T08:30:41Z
          same|['x', 'y']|['y', 'x']
          same|Your parcel has shipped.|Good news, your parcel is on its way!
          1 changed pay|: 100,|: 100.01,
          1 changed pay|: 100,|: -100,
          1 changed pay|: 100,|: null,
          1 changed pay|: 100,|: [100],
          1 changed pay|'amount': 100|'amount': 100, 'fee': 0
          1 changed pay|USD|EUR
          2 changed book|['a', 'b']|['b', 'a']
          2 changed book|['x', 'y']|['x', 'y', 'y']
          4 changed mail|is delayed|has shipped
          5 changed note|100 dollars|1000 dollars
          5 changed note|100 dollars|100 cents
          5 changed note|12 Main|21 Main
          5 changed note|Main|Oak
          """)
  void anEditedArgumentIsJudged(String verdict, String old, String now) {
    assertThat(STEPS.toString()).contains(old);
    assertThat(divergence(edited("", ""), edited(old, now))).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "same, 0012345",
    "same, 12345",
    "same, 0123450",
    "same, 0543120",
    "1 changed book, 021345",
    "0 changed pay, 102345",
    "2 added pay, 0112345",
    "6 added mail, 0123453",
    "2 missing book, 01345",
    "4 changed mail, 012335"
  })
  void anotherSequenceOfCallsIsJudged(String verdict, String order) {
    Recording recorded = edited("", "");
    RecordedStep[] steps =
        order.chars().mapToObj(it -> recorded.steps().get(it - '0')).toArray(RecordedStep[]::new);
    assertThat(divergence(recorded, job(steps))).isEqualTo(verdict);
  }

  @Test
  void swappedRecipientsAreFoundEvenIfTheTextsHaveNoFacts() {
    List<RecordedStep> swapped = new ArrayList<>(edited("", "").steps());
    swapped.set(3, edited("ada", "bob").steps().get(3));
    swapped.set(4, edited("bob", "ada").steps().get(4));

    assertThat(divergence(edited("", ""), job(swapped.toArray(RecordedStep[]::new))))
        .isEqualTo("3 changed mail");
  }

  private static Recording mails(int count, int surcharge) {
    return job(
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    call(
                        "mail",
                        "{'to': 'c%d', 'body': 'We have refunded %d dollars for your return.'}"
                            .formatted(i, i + surcharge),
                        "{}"))
            .toArray(RecordedStep[]::new));
  }

  @Test
  @Tag("long")
  @Timeout(120)
  void theLargestJobIsComparedEvenIfEveryCallHasChanged() {
    int count = Recording.MAX_STEPS;
    assertThat(
            RecordingComparator.compare(mails(count, 0), mails(count, count)).effects().changed())
        .hasSize(count)
        .allMatch(it -> it.changes().size() == 1);
  }
}
