package io.signalbox.incidents.problem;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheLossTest {
  @ParameterizedTest
  @CsvSource({
    "the hits are gone, 9000, 10000, 0, 100, true",
    "most hits are gone, 9000, 10000, 2000, 100, true",
    "only the price rose, 9000, 10000, 9000, 100, false",
    "the prompt grew, 9000, 100000, 9000, 100, false",
    "the prompt grew far beyond the lost hits, 9000, 100000, 0, 100, false",
    "the replies grew, 9000, 10000, 8000, 5000, false",
    "the prompt became too short to cache, 9000, 500, 0, 100, false",
    "nothing was ever cached, 0, 30000, 0, 100, false"
  })
  void lostHitsAreNamedOnlyIfTheyExplainTheRise(
      String story, double usualCached, double input, double cached, double output, boolean named) {
    var usual = new CacheLoss.Tokens(10_000, usualCached, 100);
    var loss = CacheLoss.between(usual, new CacheLoss.Tokens(input, cached, output));
    assertThat(loss.isPresent()).as(story).isEqualTo(named);
  }
}
