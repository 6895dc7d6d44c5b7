package io.signalbox.runtime.catalog;

import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the result of a query for as long as the cluster's poller finds every catalog unchanged.
 * Thread-safe.
 */
final class CatalogChangeWatcher<T> {
  private final Database database;
  private final Duration maxWait;
  private final Database.Work<T> query;
  private final PolledQuery changes;
  private volatile Optional<Confirmed<T>> last = Optional.empty();

  /**
   * A result that includes every change before a {@link System#nanoTime}.
   *
   * @param state identifies the database server and its number of changes, if a poll reported it
   */
  record Confirmed<T>(T value, long at, Optional<String> state) {}

  CatalogChangeWatcher(Database database, Duration maxWait, Database.Work<T> query) {
    this.database = database;
    this.maxWait = maxWait;
    this.query = query;
    // Revisions only grow, so every change raises their sum. A failover can repeat a sum.
    this.changes =
        database
            .poller()
            .register(
                "catalog",
                maxWait,
                "select concat(sum(version), '/', extract(epoch from pg_postmaster_start_time())) from catalog_version");
  }

  /** Blocks until the next poll. If that is late or shows a change, it executes the query. */
  Confirmed<T> awaitCurrent() {
    Optional<PolledQuery.Result> polled = changes.awaitNext(maxWait);
    long at = polled.map(PolledQuery.Result::askedAt).orElseGet(System::nanoTime);
    Optional<String> state =
        polled
            .flatMap(PolledQuery.Result::value)
            .map(it -> database.serverChanges().count() + "/" + it);
    T value =
        last.filter(it -> state.isPresent() && it.state().equals(state))
            .map(Confirmed::value)
            .orElseGet(() -> Blocking.join(database.read(query)));
    Confirmed<T> current = new Confirmed<>(value, at, state);
    last = Optional.of(current);
    return current;
  }
}
