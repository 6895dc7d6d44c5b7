package io.signalbox.runtime.storage;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;

/**
 * Runs blocking database work on virtual threads, each unit in one transaction. The pool limits
 * concurrency and the wait for a connection.
 *
 * @param flushRequests gets a permit from a reader that waits for this node's deferred writes
 * @param poller tells background tasks when the database has work for them
 */
public record Database(
    DataSource pool,
    Executor threads,
    ServerChanges serverChanges,
    Semaphore flushRequests,
    ClusterPoller poller,
    boolean commits) {
  /** Creates a database that commits its transactions. */
  public Database(DataSource pool, Executor threads, ServerChanges serverChanges) {
    this(pool, threads, serverChanges, new Semaphore(0), new ClusterPoller(System::nanoTime), true);
  }

  /** Creates a database whose server never changes. */
  public Database(DataSource pool, Executor threads) {
    this(pool, threads, new ServerChanges());
  }

  /** Returns the same database with every transaction rolled back at its end. */
  public Database withoutCommits() {
    return new Database(pool, threads, serverChanges, flushRequests, poller, false);
  }

  /** Returns whether a statement failed because of its values, so that it would fail again. */
  public static boolean isCausedByData(SQLException failure) {
    return String.valueOf(failure.getSQLState()).matches("(22|23|54)...");
  }

  /** A unit of work on one connection, inside one transaction. */
  @FunctionalInterface
  public interface Work<T> {
    T execute(Connection connection) throws SQLException;
  }

  /**
   * Runs the work asynchronously. Commits if it returns and rolls back if it throws. The stage
   * fails with the SQLException.
   */
  public <T> CompletionStage<T> call(Work<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return callBlocking(work);
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        threads);
  }

  /** Runs a single query asynchronously, and saves the two statements of a transaction. */
  public <T> CompletionStage<T> read(Work<T> query) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (Connection connection = pool.getConnection()) {
            return query.execute(connection);
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        threads);
  }

  /** Runs the work on the calling thread, which must be allowed to block. */
  public <T> T callBlocking(Work<T> work) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      try {
        T result = work.execute(connection);
        if (commits) {
          connection.commit();
        } else {
          connection.rollback();
        }
        return result;
      } catch (SQLException | RuntimeException e) {
        connection.rollback();
        throw e;
      }
    }
  }

  /**
   * Like {@link #callBlocking}, but turns a database failure into a refusal that asks the caller to
   * retry.
   */
  public <T> T callOrRefuse(Work<T> work) {
    try {
      return callBlocking(work);
    } catch (SQLException e) {
      throw refusalFor(e);
    }
  }

  /** Like {@link #callOrRefuse}, for queries that need no transaction. */
  public <T> T readOrRefuse(Work<T> query) {
    try (Connection connection = pool.getConnection()) {
      return query.execute(connection);
    } catch (SQLException e) {
      throw refusalFor(e);
    }
  }

  /** Logs a database failure, and returns the refusal that asks the caller to retry. */
  public static RefusalException refusalFor(Throwable failure) {
    LoggerFactory.getLogger(Database.class)
        .warn("A database operation failed: {}", failure.toString());
    return RefusalException.busy(DatabaseFailureMessage.of(failure))
        .withCode(ErrorCode.DATABASE_UNAVAILABLE);
  }
}
