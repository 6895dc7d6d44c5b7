package io.signalbox.http.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A place in a session's stream needs nothing but itself, so any node goes on from it. */
class SessionEventsTest {
  private static List<String> after(String told, String now) {
    SessionEvents first = new SessionEvents("0");
    first.hear("", told);
    SessionEvents second = new SessionEvents(first.look().place());
    second.hear("", now);
    return second.look().events().stream()
        .map(it -> it.data().path("text").asText(it.type()))
        .toList();
  }

  @Test
  void noWordIsToldTwice() {
    assertThat(after("Good ", "Good day")).containsExactly("day");
    assertThat(after("Good ", "Good ")).isEmpty();
  }

  @Test
  void whereTheModelBeganAnewWhatWasToldIsTakenBack() {
    assertThat(after("Good ", "Hello there")).containsExactly("discard", "Hello there");
  }
}
