package io.signalbox.bench.runs;

import io.signalbox.bench.kit.AlternatingRounds;
import io.signalbox.bench.kit.JudgedTarget;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges Signalbox's results by the targets for one caller and for 256. */
final class RunsTargets {
  private RunsTargets() {}

  /** Returns the target for this number of callers, if there is one and Signalbox was measured. */
  static Optional<JudgedTarget> judge(
      int callers, AlternatingRounds<ConcurrencyLevelResult> rounds) {
    if (rounds.of(RunsBench.OURS).isEmpty()) {
      return Optional.empty();
    }
    return switch (callers) {
      case 1 ->
          Optional.of(
              JudgedTarget.ofRatio(
                  "1 caller: p50 is at most that of DBOS",
                  rounds.ratio(RunsBench.OURS, PeerEngine.DBOS.id(), ConcurrencyLevelResult::p50Ms),
                  it -> it <= 1));
      case 256 ->
          Optional.of(
              JudgedTarget.ofRatio(
                  "256 callers: at least 2.5 times as many runs complete as in the best peer",
                  againstBestPeer(rounds),
                  it -> it >= 2.5));
      default -> Optional.empty();
    };
  }

  private static Optional<AlternatingRounds.MedianRange> againstBestPeer(
      AlternatingRounds<ConcurrencyLevelResult> rounds) {
    return Stream.of(PeerEngine.values())
        .map(it -> rounds.ratio(RunsBench.OURS, it.id(), ConcurrencyLevelResult::runsPerSecond))
        .flatMap(Optional::stream)
        .min(Comparator.comparingDouble(AlternatingRounds.MedianRange::median));
  }
}
