package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tells the users of a database that another server, or a restarted one, now answers. That server
 * may lack recent commits, so anything that a node remembers about stored data may be wrong.
 */
public final class ServerChanges {
  private static final int MAX_REPEATED_WRITES = 10_000;

  private final AtomicLong count = new AtomicLong();
  private final List<Database.Work<?>> subscribers = new CopyOnWriteArrayList<>();
  private final Queue<Database.Work<?>> repeatedWrites = new ArrayDeque<>();

  /** Returns the number of changes so far. A cached value is valid only for the same number. */
  public long count() {
    return count.get();
  }

  /** Runs the work after each change, before this node uses the new server for anything else. */
  public void subscribe(Database.Work<?> work) {
    subscribers.add(work);
  }

  /**
   * Repeats an idempotent write after each change, so that a failover cannot undo it. Only the
   * latest writes are kept.
   */
  public synchronized void repeatAfterChange(Database.Work<?> write) {
    if (repeatedWrites.size() == MAX_REPEATED_WRITES) {
      repeatedWrites.remove();
    }
    repeatedWrites.add(write);
  }

  /** Announces a change. The connection leads to the new server. */
  public void announce(Connection connection) throws SQLException {
    count.incrementAndGet();
    List<Database.Work<?>> all = new ArrayList<>(subscribers);
    synchronized (this) {
      all.addAll(repeatedWrites);
    }
    for (Database.Work<?> work : all) {
      var _ = work.execute(connection);
    }
  }
}
