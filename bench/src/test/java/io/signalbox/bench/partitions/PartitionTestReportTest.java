package io.signalbox.bench.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PartitionTestReportTest {
  private final PartitionTestReport report = new PartitionTestReport(7, Path.of("unused"));

  private boolean hasPassed() {
    return report.json().path("passed").asBoolean();
  }

  @Test
  void aTestThatJudgedNoHistoryFails() {
    assertThat(hasPassed()).isFalse();
    report.count("histories", 1);
    assertThat(hasPassed()).isTrue();
  }

  @Test
  void aTestFailsUntilEachScheduledKindOfFaultHasFired() {
    report.count("histories", 1);
    report.scheduled(FaultKind.KILL_AFTER_COMMIT);
    assertThat(hasPassed()).isFalse();
    assertThat(report.json().path("shortfalls").toString()).contains("kill-after-commit");
    report.fired(FaultKind.KILL_AFTER_COMMIT);
    assertThat(hasPassed()).isTrue();
  }

  @Test
  void aViolationFailsTheTest() {
    report.count("histories", 1);
    assertThat(hasPassed()).isTrue();
    report.addViolation("chain", "Row 7 lacks the hash of row 6.");
    assertThat(hasPassed()).isFalse();
  }
}
