package io.signalbox.runtime.run.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.AffectedRun.LostCall;
import io.signalbox.runtime.run.failover.RecentWrites.Write;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunLossTest {
  private static final RunId RUN = new RunId("t", "a");

  private static Write write(long row) {
    LostCall call = new LostCall("a-" + row, "/do/0/pay", "tool", "pay", Instant.EPOCH);
    return new Write(
        "run|t|a", row, "w", new RowSummary(row * 10, List.of(call), List.of(), false));
  }

  @Test
  void aLossNamesItsCallsAndTheFirstUnusedNumber() {
    RunLoss loss = RunLoss.of(RUN, List.of(write(3), write(4)), 2, true, Instant.EPOCH);

    assertThat(loss.nextSeq()).isEqualTo(40);
    assertThat(loss.details().explanation())
        .contains("lost 2 journal row(s)")
        .endsWith("may be repeated: pay (a-3), pay (a-4).");
  }

  @Test
  void aLossIsIncompleteIfAnotherNodeWroteSomeOfItsRows() {
    AffectedRun details = RunLoss.of(RUN, List.of(write(4)), 2, true, Instant.EPOCH).details();

    assertThat(details.complete()).isFalse();
    assertThat(details.explanation()).contains("Further calls may have been sent");
  }

  @Test
  void theRecordIsBoundedAndKnowsWhenALossIsOlderThanItself() {
    RecentWrites writes = new RecentWrites(2);
    writes.addAll(List.of(write(1), write(2)));
    assertThat(writes.covers(Set.of(write(1), write(2)))).isTrue();

    writes.addAll(List.of(write(3)));

    assertThat(writes.snapshot()).containsExactly(write(2), write(3));
    assertThat(writes.covers(Set.of(write(3)))).isTrue();
    assertThat(writes.covers(Set.of(write(2), write(3)))).isFalse();
  }
}
