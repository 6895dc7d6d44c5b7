package io.signalbox.runtime.view;

import static io.signalbox.runtime.view.RunEventBatchBuilder.called;
import static io.signalbox.runtime.view.RunEventBatchBuilder.completed;
import static io.signalbox.runtime.view.RunEventBatchBuilder.settled;
import static io.signalbox.runtime.view.RunEventBatchBuilder.started;
import static io.signalbox.runtime.view.RunEventBatchBuilder.succeeded;
import static io.signalbox.runtime.view.RunEventBatchBuilder.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.run.journal.CallStateReader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads a loop with one call in each row, of which every hundredth never gets its answer. */
class CallStateReaderTest {
  private static final String PAY = "/do/0/each/do/0/pay";
  private static final int CALLS = 5_000;
  private static final long FIRST_CALL = 4;

  private final RunEventBatchBuilder run = new RunEventBatchBuilder();
  private int rowsRead;

  CallStateReaderTest() {
    run.turn(RunStatus.RUNNING, started(), task(2, 1, "/do/0/each"));
    for (int i = 0; i < CALLS; i++) {
      long id = FIRST_CALL + 4L * i;
      RunEvent end =
          i % 100 == 0
              ? called(id, PAY, "r1-" + id, 2, CallKind.TOOL)
              : settled(id, PAY, "r1-" + id, succeeded(0));
      run.turn(
          RunStatus.RUNNING, task(id, 2, PAY), called(id, PAY, "r1-" + id, 1, CallKind.TOOL), end);
    }
  }

  @Test
  void aSearchDoesNotReadTheRestOfTheRunAgainForEachOpenCall() throws Exception {
    CallStateReader reader = reader();
    List<RunEventBatch> rows = run.all();
    for (int i = CALLS - 1; i >= 0; i--) {
      assertThat(reader.findCurrent(rows.get(i + 1).facts().get(1), i + 2))
          .contains(i % 100 == 0 ? CallState.SENT : CallState.SUCCEEDED);
    }
    assertThat(rowsRead).isLessThan(3 * CALLS);
  }

  @Test
  void aSearchReadsOnlyTheNeighboursOfACallThatHasEnded() throws Exception {
    assertThat(reader().findCurrent(run.all().get(2_050).facts().get(1), 2_051))
        .contains(CallState.SUCCEEDED);
    assertThat(rowsRead).isLessThan(500);
  }

  @Test
  void aPageReadsBackForALateAnswerButNotForTheEndOfALoop() throws Exception {
    run.turn(RunStatus.RUNNING, completed(2, "/do/0/each"));
    var _ = reader().trackUpTo(CALLS + 2, List.of(run.all().getLast()));
    assertThat(rowsRead).isZero();

    run.turn(RunStatus.RUNNING, settled(FIRST_CALL, PAY, "r1-4", succeeded(0)));
    assertThat(reader().trackUpTo(CALLS + 3, List.of(run.all().getLast())).find(FIRST_CALL))
        .contains(CallState.SENT);
  }

  @SuppressWarnings("NullAway") // Only an encrypted row needs the connection.
  private CallStateReader reader() {
    List<RunEventBatch> rows = run.all();
    return new CallStateReader(
        (_, row, max) -> {
          List<byte[]> page =
              rows.stream().skip(row - 1).limit(max).map(it -> JournalRow.of(it).bytes()).toList();
          rowsRead += page.size();
          return page;
        },
        new DecryptingRowReader(ContentKeyStore.disabled(), null),
        "run|default|r1");
  }
}
