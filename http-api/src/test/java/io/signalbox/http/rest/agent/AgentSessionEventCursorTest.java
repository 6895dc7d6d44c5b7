package io.signalbox.http.rest.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A place in a session's stream needs nothing but itself, so any node goes on from it. */
class AgentSessionEventCursorTest {
  private static List<String> after(String told, String now) {
    AgentSessionEventCursor first = new AgentSessionEventCursor("0", true);
    first.applyPartialAnswer("", told);
    AgentSessionEventCursor second = new AgentSessionEventCursor(first.result().cursor(), true);
    second.applyPartialAnswer("", now);
    return second.result().events().stream()
        .map(it -> it.data().path("text").asText(it.type()))
        .toList();
  }

  @Test
  void anotherReaderGetsNoUnfinishedWordBecauseItMayBecomeACredential() {
    AgentSessionEventCursor cursor = new AgentSessionEventCursor("0", false);
    cursor.applyPartialAnswer("", "Use ghp_16C7");
    assertThat(cursor.result().events())
        .extracting(it -> it.data().path("text").asText())
        .containsExactly("Use ");
  }

  @Test
  void textIsNotSentTwice() {
    assertThat(after("Good ", "Good day")).containsExactly("day");
    assertThat(after("Good ", "Good ")).isEmpty();
  }

  @Test
  void sentTextIsDiscardedWhenTheModelStartsOver() {
    assertThat(after("Good ", "Hello there")).containsExactly("discard", "Hello there");
  }
}
