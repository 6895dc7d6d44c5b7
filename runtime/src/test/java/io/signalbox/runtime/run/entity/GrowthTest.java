package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.blob.Weight;
import io.signalbox.runtime.run.Play;
import io.signalbox.runtime.run.Stimulus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrowthTest {
  private final List<Stimulus.Overgrown> evicted = new ArrayList<>();

  private Growth growth(long most) {
    return new Growth(new RunId("t", "r"), most, new Holdings(1, 1), evicted::add);
  }

  private static Play holding(int characters) {
    return Play.of("- hold: {wait: {hours: 1}}").start("\"" + "x".repeat(characters) + "\"");
  }

  @Test
  void whatIsHeldOnceCountsOnceHoweverOftenItIsMentioned() {
    Play play = holding(60_000);
    assertThat(
            growth(100_000).after(play.state, play.state, Weight.of(play.turns.getFirst().facts())))
        .isEmpty();
  }

  @Test
  void moreThanMayBeHeldIsNoticed() {
    Play play = holding(200_000);
    assertThat(growth(100_000).after(play.state, play.state, 0).orElseThrow().bytes())
        .isBetween(200_000L, 210_000L);
  }

  @Test
  void anOrdinaryRunNeverHasToGoForOthers() {
    growth(1 << 20).count(holding(200_000).state);
    assertThat(evicted).isEmpty();
    growth(1 << 20).count(holding(300_000).state);
    assertThat(evicted).hasSize(1);
  }
}
