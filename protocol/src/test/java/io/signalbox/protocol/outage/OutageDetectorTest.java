package io.signalbox.protocol.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.outage.OutageDetector.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class OutageDetectorTest {
  private long millis;
  private final OutageDetector detector = new OutageDetector(() -> millis * 1_000_000);

  /** Does work that takes this long, and returns whether it counted as an outage by its end. */
  private boolean work(Path path, long duration, boolean succeeds) {
    long startedAt = detector.begin(path);
    millis += duration;
    boolean wasAway = detector.outage().isPresent();
    detector.end(path, startedAt, succeeds);
    return wasAway;
  }

  @Test
  void onlyTheFailedPathEndsItsOutage() {
    work(Path.JOURNAL, 1, false);
    work(Path.PROBE, 1, true);
    work(Path.CALL_LOG, 1, true);
    assertThat(detector.outage().orElseThrow().symptom()).contains("journal");
    assertThat(detector.needsTrial(Path.JOURNAL)).isTrue();

    work(Path.JOURNAL, 1, true);
    assertThat(detector.outage()).isEmpty();
  }

  @Test
  void aBusyNodeGetsMorePatienceUntilItIsFastAgain() {
    for (long duration : new long[] {900, 2500, 300, 5000, 4000}) {
      assertThat(work(Path.CALL_LOG, duration, true)).as("%d ms", duration).isFalse();
    }
    assertThat(work(Path.CALL_LOG, 6000, true)).isTrue();

    millis += 60_000;
    assertThat(work(Path.CALL_LOG, 2000, true)).isTrue();
  }

  @Test
  void aPauseOfTheNodeStartsNoOutageButCountsInTheLengthOfOne() {
    RunningTime running = new RunningTime(() -> millis * 1_000_000);
    OutageDetector paused = new OutageDetector(() -> millis * 1_000_000, running);
    var _ = paused.begin(Path.POOL);

    millis += 60_000;
    assertThat(paused.outage()).as("before the clock's own thread has woken").isEmpty();
    for (int tick = 0; tick < 15; tick++) {
      running.tick();
      assertThat(paused.outage()).isEmpty();
      millis += 100;
    }

    assertThat(paused.outage().orElseThrow().duration()).hasMillis(61_500);
  }

  @Test
  void aPoolIsDownOnlyIfItServesNobody() {
    long unlucky = detector.begin(Path.POOL);
    for (int i = 0; i < 30; i++) {
      assertThat(work(Path.POOL, 100, true)).isFalse();
    }
    detector.end(Path.POOL, unlucky, false);
    assertThat(detector.outage()).isEmpty();

    assertThat(work(Path.POOL, 3000, false)).isTrue();
    assertThat(detector.outage()).isPresent();
  }

  @Test
  void eachRepetitionOfACommitGetsTwiceTheTime() {
    assertThat(detector.commitTimeoutMillis(0)).isEqualTo(4000);
    assertThat(detector.commitTimeoutMillis(1)).isEqualTo(8000);
    assertThat(detector.commitTimeoutMillis(1000)).isEqualTo(64_000);
  }

  @Test
  void aFullDiskIsReportedOnce() {
    SQLException full = new SQLException("No space is left.", "53100");
    assertThatThrownBy(
            () ->
                detector.watch(
                    Path.CALL_LOG,
                    () -> {
                      throw full;
                    }))
        .isSameAs(full);

    assertThat(detector.takeDiskFull()).isTrue();
    assertThat(detector.takeDiskFull()).isFalse();
  }
}
