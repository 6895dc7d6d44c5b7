package io.signalbox.protocol.support.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Usage;
import org.junit.jupiter.api.Test;

final class UnjournalledCallsTest {
  private static final RunId RUN = RunId.parse("default|run-1");
  private static final RunCommand.Performed FIRST = news("first", 1);
  private static final RunCommand.Performed SECOND = news("second", 1);

  private final UnjournalledCalls node = new UnjournalledCalls();

  @Test
  void aMovingRunTakesItsUnjournalledOutcomesAlong() {
    var run = node.open(RUN);
    node.record(RUN, FIRST);
    node.record(RUN, SECOND);
    run.markJournalled("first", 1);
    assertThat(run.close()).containsExactly(SECOND);
    assertThat(run.close()).isEmpty();
  }

  @Test
  void nothingIsRecordedForARunOnAnotherNode() {
    node.record(RUN, FIRST);
    assertThat(node.open(RUN).close()).isEmpty();
    node.record(RUN, SECOND);
    assertThat(node.open(RUN).close()).isEmpty();
  }

  @Test
  void journallingAnEarlierAttemptKeepsALaterOne() {
    var run = node.open(RUN);
    node.record(RUN, FIRST);
    node.record(RUN, news("first", 2));
    run.markJournalled("first", 1);
    assertThat(run.close()).containsExactly(news("first", 2));
  }

  @Test
  void aLateStopDoesNotRemoveTheCallsOfASuccessor() {
    var old = node.open(RUN);
    var run = node.open(RUN);
    old.close();
    node.record(RUN, FIRST);
    assertThat(run.close()).containsExactly(FIRST);
  }

  @Test
  void aRestartedRunKeepsItsCallsAndLaterOutcomes() {
    var run = node.open(RUN);
    run.markSent("first");
    run.markSent("third");
    run.markJournalled("third", 1);
    node.record(RUN, FIRST);
    node.record(RUN, SECOND);
    var again = node.open(RUN);
    assertThat(again.outcomes()).containsExactly(FIRST, SECOND);
    assertThat(again.inFlight()).containsExactly("first");
  }

  @Test
  void aLateOutcomeDoesNotReplaceThatOfALaterAttempt() {
    var run = node.open(RUN);
    run.record(news("first", 2));
    run.record(FIRST);
    assertThat(run.close()).containsExactly(news("first", 2));
  }

  @Test
  void theLossOfAnExecutorDoesNotReplaceItsAnswer() {
    var run = node.open(RUN);
    var lost = new Outcome.Unknown("the executor stopped");
    run.record(FIRST);
    run.recordIfUnanswered(new RunCommand.Performed("first", 1, lost));
    run.recordIfUnanswered(new RunCommand.Performed("second", 1, lost));
    assertThat(run.close()).containsExactly(FIRST, new RunCommand.Performed("second", 1, lost));
  }

  private static RunCommand.Performed news(String key, int attempt) {
    return new RunCommand.Performed(key, attempt, new Outcome.Succeeded(Json.object(), Usage.NONE));
  }
}
