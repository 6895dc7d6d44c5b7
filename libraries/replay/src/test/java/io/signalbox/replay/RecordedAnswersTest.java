package io.signalbox.replay;

import static io.signalbox.replay.RecordingComparatorTest.json;
import static io.signalbox.replay.ReplayVerdict.SAME;
import static io.signalbox.replay.ReplayVerdict.UNDECIDED;
import static io.signalbox.replay.VerdictBuilderTest.answering;
import static io.signalbox.replay.VerdictBuilderTest.compare;
import static io.signalbox.replay.VerdictBuilderTest.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordedAnswersTest {
  private static final String SESSION = "{'messages': [{'message': 'Refund.'}]}";
  private static final String WORKFLOW = "{'name': 'refund'}";
  private static final RecordedStep DONE = reply("{'content': 'Done.'}");

  private static RecordedStep withCall(String text) {
    return reply(
        "{'content': '%s', 'tool_calls': [{'id': '1', 'function': {'name': 'pay', 'arguments': '{}'}}]}"
            .formatted(text));
  }

  /** Returns a run whose output is the reply of a hosted agent, with these further fields. */
  private static Recording run(String input, String fields, RecordedStep... steps) {
    return new Recording(
        Recording.VERSION,
        new Recording.Source("run", "old", List.of(), List.of()),
        json(input),
        List.of(),
        List.of(steps),
        Optional.of(
            json("{'message': 'Done.', 'metadata': {}, 'toolCalls': 1%s}".formatted(fields))),
        0);
  }

  @Test
  void aTextThatComesWithACallInTheLastTurnOfAJobIsCompared() {
    ReplayComparison comparison =
        compare(
            answering("'Done.'", withCall("Approved."), DONE),
            answering("'Done.'", withCall("Under review."), DONE));

    assertThat(comparison.texts())
        .extracting(TextDifference::replayed)
        .containsExactly("Under review.");
  }

  @Test
  void aTextThatComesWithTheFinishingCallOfAHostedAgentIsCompared() {
    assertThat(
            compare(run(SESSION, "", withCall("Yes.")), run(SESSION, "", withCall("No."))).texts())
        .extracting(TextDifference::replayed)
        .containsExactly("No.");
  }

  @ParameterizedTest
  @ValueSource(strings = {SESSION, WORKFLOW})
  void anOlderResultWithoutItsEarlierTextsDiffersOnlyIfTheModelSaidSomethingElse(String input) {
    Recording now = run(input, ", 'earlierText': ['One moment.']", withCall("One moment."), DONE);
    ReplayComparison unchanged = compare(run(input, "", withCall("One moment."), DONE), now);

    assertThat(unchanged.verdict()).isEqualTo(SAME);
    assertThat(unchanged.answer()).isEmpty();
    assertThat(compare(run(input, "", withCall(""), DONE), now).texts())
        .extracting(TextDifference::replayed)
        .containsExactly("One moment.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'message': '%s', 'metadata': {'tokens': %d}, 'toolCalls': 0}",
        "{'message': '%s', 'ended': ['done'], 'messages': 1, 'tokens': %d, 'money': 0}"
      })
  void theUsageOfAnAgentOrACrewIsNoPartOfItsAnswer(String output) {
    RecordedStep step = reply("{'content': 'Yes.'}");
    Recording recorded = answering(output.formatted("Yes.", 18), step);

    assertThat(compare(recorded, answering(output.formatted("Yes.", 19), step)).verdict())
        .isEqualTo(SAME);
    assertThat(compare(recorded, answering(output.formatted("No.", 19), step)).verdict())
        .isEqualTo(UNDECIDED);
  }

  @Test
  void aTextThatAWorkflowDoesNotReturnIsNotCompared() {
    assertThat(
            compare(
                    run(WORKFLOW, "", withCall("A."), DONE),
                    run(WORKFLOW, "", withCall("B."), DONE))
                .verdict())
        .isEqualTo(SAME);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          , 'attachments': [{'name': 'a.png'}] | , 'attachments': [{'name': 'b1.png'}] | DIFFERENT
          , 'attachments': [{'name': 'a.png'}] | ``                                    | UNDECIDED
          , 'decision': 'approve'              | , 'decision': 'reject'                | UNDECIDED
          , 'answeredBy': 'billing'            | , 'answeredBy': 'sales'               | UNDECIDED
          , 'repeatedModelCalls': 1            | ``                                    | SAME
          """)
  void everyFieldOfAReplyButItsCountsIsCompared(String before, String now, ReplayVerdict verdict) {
    assertThat(compare(run(WORKFLOW, before, DONE), run(WORKFLOW, now, DONE)).verdict())
        .isEqualTo(verdict);
  }
}
