package io.signalbox.bench.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.AlternatingRounds.MedianRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AlternatingRoundsTest {
  @Test
  void eachRoundBeginsWithTheNextSystem() throws Exception {
    List<String> order = new ArrayList<>();
    AlternatingRounds<String> rounds =
        AlternatingRounds.run(
            List.of("a", "b", "c"),
            4,
            (system, round) -> {
              order.add(system);
              return system + round;
            });
    assertThat(String.join("", order)).isEqualTo("abc" + "bca" + "cab" + "abc");
    assertThat(rounds.of("b")).containsExactly("b1", "b2", "b3", "b4");
  }

  @Test
  void systemsAreComparedWithinEachRound() {
    // The ratio of the two medians would be 3.
    var rounds = new AlternatingRounds<>(Map.of("a", List.of(2, 40, 9), "b", List.of(1, 20, 3)));
    assertThat(rounds.ratio("a", "b", it -> it)).contains(new MedianRange(2, 2, 3));
  }

  @Test
  void theMedianOfAnEvenNumberOfRoundsLiesBetweenTheMiddleOnes() {
    var rounds = new AlternatingRounds<>(Map.of("a", List.of(100, 2, 1, 4)));
    assertThat(rounds.median("a", it -> it)).isEqualTo(3);
  }

  @Test
  void thereIsNoRatioWithoutBothSystemsAndPositiveDivisors() {
    var rounds = new AlternatingRounds<>(Map.of("a", List.of(1, 1), "b", List.of(1, 0)));
    assertThat(rounds.ratio("a", "b", it -> it)).isEmpty();
    assertThat(rounds.ratio("a", "absent", it -> it)).isEmpty();
    assertThat(rounds.ratio("absent", "a", it -> it)).isEmpty();
  }
}
