package io.signalbox.runtime.storage;

import io.signalbox.protocol.journal.JournalRow;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionId;

/**
 * Caches the rows that this node has just written, so that the journal reader need not parse them
 * again. The reader still reads the stored row, and uses the cached batch only if the bytes are
 * identical.
 */
public final class RecentRowCache implements Extension {
  private static final ExtensionId<RecentRowCache> ID = _ -> new RecentRowCache();

  /** This is half a second of rows at 10,000 rows per second. */
  private static final int MAX_ROWS = 5_000;

  /**
   * The limit applies to the stored size. Rows with many small values take twenty times as much
   * memory.
   */
  private static final int MAX_BYTES = 4 << 20;

  private record Key(String persistenceId, long sequence) {}

  private final Map<Key, JournalRow<?>> rows = new LinkedHashMap<>();
  private long bytes;

  private RecentRowCache() {}

  public static RecentRowCache of(ActorSystem system) {
    return ID.get(system);
  }

  /** Caches a row that is being written. */
  public synchronized void add(String persistenceId, long sequence, JournalRow<?> row) {
    bytes += row.size();
    JournalRow<?> replaced = rows.put(new Key(persistenceId, sequence), row);
    bytes -= replaced == null ? 0 : replaced.size();
    var oldest = rows.values().iterator();
    while (rows.size() > MAX_ROWS || bytes > MAX_BYTES) {
      bytes -= oldest.next().size();
      oldest.remove();
    }
  }

  /** Removes and returns the cached batch for these stored bytes, if there is one. */
  public Optional<Object> take(String persistenceId, long sequence, byte[] stored) {
    JournalRow<?> row;
    synchronized (this) {
      row = rows.remove(new Key(persistenceId, sequence));
      bytes -= row == null ? 0 : row.size();
    }
    return Optional.ofNullable(row).filter(it -> it.hasBytes(stored)).map(JournalRow::batch);
  }
}
