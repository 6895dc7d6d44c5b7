package io.signalbox.runtime.run.journal;

import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Reads the states of one run's calls from the part of its journal that they span. A call that
 * spans more than the limits has no state here, which is never replaced by a guess. It serves one
 * unit of database work.
 */
public final class CallStateReader {

  private static final int PAGE_SIZE = 200;
  private static final int MAX_ROWS = 20_000;
  private static final long MAX_BYTES = 64 << 20;

  /** A call's task completes soon after its outcome, whereas a loop may span the whole run. */
  private static final int MAX_COMPLETION_DISTANCE = 1_000;

  private final Rows stored;
  private final DecryptingRowReader reader;
  private final String persistenceId;
  private CallStateTracker calls = CallStateTracker.from(Long.MAX_VALUE);
  private long nextRow;
  private boolean isAtEnd;
  private long rowsFollowed;

  /** Reads rows as {@link RunRowReader#readFrom} does. */
  public interface Rows {
    List<byte[]> readFrom(String persistenceId, long row, int max) throws SQLException;
  }

  public CallStateReader(Rows stored, DecryptingRowReader reader, String persistenceId) {
    this.stored = stored;
    this.reader = reader;
    this.persistenceId = persistenceId;
  }

  /**
   * Returns a tracker that has the earlier events of the calls in these batches from this row on.
   */
  public CallStateTracker trackUpTo(long row, List<RunEventBatch> batches) throws SQLException {
    long firstSeq = batches.isEmpty() ? 1 : batches.getFirst().firstSeq();
    long earliestStart = firstSeq - MAX_COMPLETION_DISTANCE;
    long oldest =
        batches.stream()
            .flatMap(it -> it.facts().stream())
            .filter(it -> !(it instanceof RunEvent.TaskCompleted end && end.id() < earliestStart))
            .flatMap(it -> CallTimeline.callId(it).stream())
            .reduce(firstSeq, Math::min);
    if (oldest < firstSeq) {
      rewind(oldest, row, 1);
      read(row, () -> false);
    }
    return nextRow == row ? calls : CallStateTracker.from(firstSeq);
  }

  /** Returns the present state of the call that an event in this row concerns. */
  public Optional<CallState> findCurrent(RunEvent event, long row) throws SQLException {
    Optional<Long> id = CallTimeline.callId(event);
    if (id.isEmpty()) {
      return Optional.empty();
    }
    if (!calls.covers(id.get()) || row > nextRow + PAGE_SIZE) {
      // A search asks about the earlier calls next. Going back as far as open calls were followed
      // keeps a search from reading the rest of the journal again for each of them.
      rewind(id.get(), row, Math.clamp(rowsFollowed, PAGE_SIZE, MAX_ROWS));
      rowsFollowed = 0;
    }
    BooleanSupplier isKnown =
        () -> isAtEnd || (nextRow > row && calls.find(event).filter(it -> !it.isFinal()).isEmpty());
    long from = Math.max(row, nextRow);
    read(row + MAX_ROWS, isKnown);
    if (nextRow > from) {
      rowsFollowed = Math.max(rowsFollowed, nextRow - row);
    }
    return calls.find(event).filter(_ -> isKnown.getAsBoolean());
  }

  /** Starts again before a call's first event, whose history number is the call's id. */
  private void rewind(long id, long row, int distance) throws SQLException {
    nextRow = Math.max(1, row - distance);
    List<byte[]> found = nextRow == 1 ? List.of() : stored.readFrom(persistenceId, nextRow, 1);
    long firstSeq = found.isEmpty() ? 1 : decode(found.getFirst()).firstSeq();
    calls = CallStateTracker.from(firstSeq);
    isAtEnd = false;
    if (firstSeq > id && distance < MAX_ROWS) {
      rewind(id, row, Math.min(MAX_ROWS, distance * 2));
    }
  }

  private void read(long untilRow, BooleanSupplier isDone) throws SQLException {
    long bytes = 0;
    while (nextRow < untilRow && bytes < MAX_BYTES && !isAtEnd && !isDone.getAsBoolean()) {
      List<byte[]> page =
          stored.readFrom(persistenceId, nextRow, (int) Math.min(PAGE_SIZE, untilRow - nextRow));
      for (byte[] payload : page) {
        RunEventBatch batch = decode(payload);
        if (nextRow == 1) {
          // The first rows may be in an archive that was detached.
          calls = CallStateTracker.from(batch.firstSeq());
        }
        batch.facts().forEach(calls::add);
        bytes += payload.length;
        nextRow++;
      }
      isAtEnd = page.isEmpty();
    }
  }

  private RunEventBatch decode(byte[] payload) throws SQLException {
    return reader.readBatch(persistenceId, payload, RunEventBatch.class);
  }
}
