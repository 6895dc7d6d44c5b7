package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.journey.EntityChainCheck.Result;
import io.signalbox.journey.EntityChainCheck.Row;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EntityChainCheckTest {
  private final List<Row> rows = new ArrayList<>();
  private String head = "";

  EntityChainCheckTest() {
    for (int i = 1; i <= 4; i++) {
      RunEvent fact = new RunEvent.RunResumed("user:ada", Optional.empty());
      RunEventBatch turn =
          new RunEventBatch(
              i, Instant.EPOCH, head, List.of(fact), RunStatus.RUNNING, Optional.empty());
      JournalRow<RunEventBatch> row = JournalRow.of(turn);
      rows.add(new Row(i, row.bytes()));
      head = row.digest();
    }
  }

  @Test
  void anUntouchedChainIsIntactAndReportsItsHead() {
    assertThat(EntityChainCheck.check(rows, Optional.of(head)))
        .isEqualTo(new Result.Intact(4, head));
    assertThat(EntityChainCheck.check(List.of(), Optional.empty()))
        .isEqualTo(new Result.Intact(0, ""));
  }

  @Test
  void anyChangedByteIsFound() {
    for (int row = 0; row < rows.size(); row++) {
      byte[] bytes = rows.get(row).bytes();
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] ^= 1;
        assertThat(EntityChainCheck.check(rows, Optional.of(head)))
            .as("row %d, byte %d", row + 1, at)
            .isInstanceOf(Result.Broken.class);
        bytes[at] ^= 1;
      }
    }
  }

  /** The row that says that the run was deleted, after the four. */
  private Row deletion(String previous) {
    RunEvent fact = new RunEvent.RunDeleted("user:ada", Optional.of("old"), RunStatus.COMPLETED);
    RunEventBatch turn =
        new RunEventBatch(
            5, Instant.EPOCH, previous, List.of(fact), RunStatus.COMPLETED, Optional.empty());
    return new Row(5, JournalRow.of(turn).bytes());
  }

  @Test
  void theLastRowOfADeletedRunExplainsTheMissingRows() {
    Result told =
        new Result.Deleted(4, head, "user:ada", Instant.EPOCH.toString(), Optional.of("old"));
    Row last = deletion(head);
    assertThat(EntityChainCheck.check(List.of(last), Optional.empty())).isEqualTo(told);
    List<Row> partly = List.of(rows.get(2), rows.get(3), last);
    assertThat(EntityChainCheck.check(partly, Optional.of(Sha256.hex(last.bytes()))))
        .isEqualTo(told);
    assertThat(EntityChainCheck.check(List.of(rows.get(2), last), Optional.empty()))
        .isInstanceOf(Result.Broken.class);
    assertThat(EntityChainCheck.check(List.of(rows.get(3), deletion("forged")), Optional.empty()))
        .isInstanceOf(Result.Broken.class);
    assertThat(EntityChainCheck.check(List.of(last), Optional.of("another head")))
        .isInstanceOf(Result.Broken.class);
    assertThat(EntityChainCheck.check(rows.subList(2, 4), Optional.empty()))
        .isInstanceOf(Result.Broken.class);
  }

  @Test
  void aChangeIsFoundAtTheNextRowAtTheLatest() {
    byte[] second = rows.get(1).bytes();
    second[second.length - 20] ^= 1;
    assertThat(EntityChainCheck.check(rows, Optional.empty()))
        .isInstanceOfSatisfying(
            Result.Broken.class, broken -> assertThat(broken.sequenceNumber()).isBetween(2L, 3L));
  }

  @Test
  void missingAndSwappedRowsAreFound() {
    List<Row> gap = List.of(rows.get(0), rows.get(2), rows.get(3));
    assertThat(EntityChainCheck.check(gap, Optional.empty())).isInstanceOf(Result.Broken.class);
    List<Row> renumbered = List.of(rows.get(0), new Row(2, rows.get(2).bytes()));
    assertThat(EntityChainCheck.check(renumbered, Optional.empty()))
        .isInstanceOf(Result.Broken.class);
    List<Row> shortened = rows.subList(0, 3);
    assertThat(EntityChainCheck.check(shortened, Optional.of(head)))
        .isInstanceOf(Result.Broken.class);
  }
}
