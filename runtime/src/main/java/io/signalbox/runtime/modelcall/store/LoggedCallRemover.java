package io.signalbox.runtime.modelcall.store;

import com.google.common.collect.Sets;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes a tenant's logged calls and their content in bulk, within the caller's transaction. Their
 * usage stays in the totals, but no longer by thread, which would leave a row for most calls.
 */
public record LoggedCallRemover(Connection connection, ContentKeyStore keys, String tenant) {
  private static final String THREADS =
      "select id from model_thread where id = any (array(select cast(unnest(?) as uuid)))";

  /** The expression on the tenant keeps its index out of the plan. */
  private static final String DELETE_CALLS =
      "with gone as (delete from model_call where run = any (?) and tenant || '' = ? returning %s) %s"
          .formatted(UsageTotals.CALL_COLUMNS, UsageTotals.addWithoutThread("gone"));

  /** A logged call, by the id of its run. */
  public record Target(String run, Optional<String> thread) {}

  /**
   * Deletes the calls and returns their runs. It skips those whose thread is in use, because
   * waiting for a writer could deadlock.
   */
  public List<String> remove(List<Target> calls) throws SQLException {
    Sql.execute(connection, "select pg_advisory_xact_lock(" + ThreadCleaner.LOCK + ")");
    Set<String> threads =
        calls.stream().flatMap(it -> it.thread().stream()).collect(Collectors.toSet());
    Set<String> locked = findThreads(THREADS + " for update skip locked", threads);
    Set<String> busy = findThreads(THREADS, Sets.difference(threads, locked));
    var idle = calls.stream().filter(it -> it.thread().filter(busy::contains).isEmpty());
    List<String> runs = idle.map(Target::run).toList();
    Sql.update(connection, DELETE_CALLS, runs, tenant);
    new ThreadPruner(connection, keys).removeRequests(tenant, runs, locked);
    return runs;
  }

  private Set<String> findThreads(String query, Set<String> ids) throws SQLException {

    return ids.isEmpty()
        ? ids
        : new HashSet<>(Sql.query(connection, query, row -> row.getString("id"), ids));
  }
}
