package io.signalbox.incidents.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Call number n ends at second 2n. */
class OnsetTest {
  private static Instant at(int call) {
    return Instant.ofEpochSecond(2L * call);
  }

  private static Optional<Instant> failing(int calls, IntPredicate fails) {
    var tallies = IntStream.range(0, calls).mapToObj(n -> new Onset.Tally(at(n), 1, fails.test(n)));
    return Onset.ofFailures(tallies.toList()).filter(Onset::isSignificant).map(Onset::since);
  }

  private static Optional<Instant> slow(int calls, int runs, IntToLongFunction millis) {
    var all =
        IntStream.range(0, calls)
            .mapToObj(
                n ->
                    new CallSeries.Success(
                        "r" + n % runs, "", at(n), millis.applyAsLong(n), 0, 1, List.of(), false));
    return Onset.ofDoubling(all.toList().reversed(), CallSeries.Success::millis, 500)
        .map(Onset::since);
  }

  @Test
  void noiseJustBeforeAChangeDoesNotHideIt() {
    Instant first = Instant.EPOCH;
    Onset onset = new Onset(first, 6, 8, true, Optional.empty());
    List<Instant> next = List.of(first.plusSeconds(10), first.plusSeconds(20));
    assertThat(onset.findLatestStart(ProblemKind.FAILURE, next, List.of(first.plusSeconds(5))))
        .isEqualTo(next.getFirst());
    assertThat(onset.findLatestStart(ProblemKind.FAILURE, next, List.of(first.minusSeconds(5))))
        .isEqualTo(first);
    assertThat(onset.findLatestStart(ProblemKind.DENIAL, next, List.of()))
        .isEqualTo(next.getLast());
  }

  @Test
  void fiveFailuresInARowAreAnOnsetThatEarlierNoiseDoesNotMove() {
    assertThat(failing(504, n -> n >= 500 || n % 30 == 0)).isEmpty();
    assertThat(failing(505, n -> n >= 500 || n % 30 == 0)).contains(at(500));
  }

  @Test
  void aSmallerShareNeedsMoreCalls() {
    assertThat(failing(20, n -> n % 2 == 0)).isPresent();
    assertThat(failing(20, n -> n % 5 == 0)).isEmpty();
    assertThat(failing(210, n -> n % 5 == 0)).isPresent();
    assertThat(failing(5000, n -> n % 10 == 0)).isEmpty();
  }

  @Test
  void aDoublingNeedsTenCallsOfSeveralRunsAndMustMatter() {
    assertThat(slow(20, 20, n -> n < 10 ? 1000 : 2000)).contains(at(10));
    assertThat(slow(19, 20, n -> n < 10 ? 1000 : 2000)).isEmpty();
    assertThat(slow(20, 4, n -> n < 10 ? 1000 : 2000)).isEmpty();
    assertThat(slow(90, 90, n -> n < 10 ? 1000 : 1900)).isEmpty();
    assertThat(slow(90, 90, n -> n < 10 ? 10 : 400)).isEmpty();
  }

  @Test
  void noiseIsNeverAnOnsetButATriplingWithinItIs() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      double[] luck = random.doubles(300).toArray();
      long[] millis =
          LongStream.generate(() -> Math.round(1000 * Math.exp(0.6 * random.nextGaussian())))
              .limit(300)
              .toArray();
      boolean isFound = false;
      for (int calls = 1; calls <= 300; calls += 2) {
        assertThat(failing(calls, n -> luck[n] < 0.05)).isEmpty();
        assertThat(slow(calls, calls, n -> millis[n])).isEmpty();
        isFound |= slow(calls, calls, n -> millis[n] * (n < 250 ? 1 : 3)).isPresent();
      }
      assertThat(isFound).isTrue();
    }
  }
}
