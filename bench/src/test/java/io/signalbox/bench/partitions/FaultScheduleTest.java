package io.signalbox.bench.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.partitions.FaultSchedule.FaultKind;
import io.signalbox.bench.partitions.FaultSchedule.ScheduledFault;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
  private static final Duration LENGTH = Duration.ofMinutes(3);

  private static FaultSchedule of(long seed, FaultKind... kinds) {
    return FaultSchedule.generate(seed, LENGTH, List.of(kinds));
  }

  @Test
  void theSameSeedGivesTheSameFaults() {
    assertThat(of(7, FaultKind.values()))
        .isEqualTo(of(7, FaultKind.values()))
        .isNotEqualTo(of(8, FaultKind.values()));
  }

  @Test
  void everyFaultIsHealedInTheEnd() {
    assertThat(
            LongStream.range(0, 200)
                .boxed()
                .flatMap(seed -> of(seed, FaultKind.values()).faults().stream()))
        .allSatisfy(
            trouble ->
                assertThat(trouble.until())
                    .isGreaterThan(trouble.from())
                    .isLessThanOrEqualTo(LENGTH));
  }

  @Test
  void everyKindOfFaultOccursBeforeAnyRepeats() {
    List<ScheduledFault> troubles =
        of(7, FaultKind.KILL, FaultKind.STOP, FaultKind.KILL_DATABASE).faults();
    assertThat(troubles.subList(0, 3).stream().map(it -> it.createFault().getClass()))
        .doesNotHaveDuplicates();
  }

  @Test
  void anExcludedFaultNeverOccurs() {
    assertThat(of(7, FaultKind.KILL).faults())
        .allSatisfy(it -> assertThat(it.createFault()).isInstanceOf(InjectedFault.Kill.class));
  }
}
