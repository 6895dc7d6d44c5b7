package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.RunSimulator;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CompetingListensTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final String LISTEN = "listen: {to: {one: {with: {type: a, subject: s}}}}";

  @Test
  void onlyAListenerInAnotherBranchIsARival() {
    assertThat(waitsAfter(0, "{a: {LISTEN}}, {b: {do: [{c: {LISTEN}}]}}")).isTrue();
    assertThat(waitsAfter(0, "{a: {wait: PT1H}}, {b: {do: [{c: {LISTEN}}, {d: {LISTEN}}]}}"))
        .isFalse();
  }

  @Test
  void theWaitEndsInTimeForAListenersTimeout() {
    String branches = "{a: {LISTEN, timeout: {after: PT1M}}}, {b: {LISTEN}}";
    assertThat(waitsAfter(54, branches)).isTrue();
    assertThat(waitsAfter(56, branches)).isFalse();
  }

  @Test
  void theWaitEndsInTimeForACompetingTimer() {
    String branches = "{a: {LISTEN}}, {b: {LISTEN}}, {c: {wait: PT1M}}";
    assertThat(waitsAfter(54, branches)).isTrue();
    assertThat(waitsAfter(56, branches)).isFalse();
  }

  private static boolean waitsAfter(int seconds, String branches) {
    String fork = "- hear: {fork: {compete: true, branches: [" + branches + "]}}";
    RunSimulator run = RunSimulator.of(fork.replace("LISTEN", LISTEN)).start("{}");
    return CompetingListens.shouldWait(run.definition(), run.state, START.plusSeconds(seconds));
  }
}
