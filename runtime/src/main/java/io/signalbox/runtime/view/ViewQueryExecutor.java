package io.signalbox.runtime.view;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes queries on the views with limited concurrency and a statement timeout. Waiting queries
 * are served round-robin by tenant. If a tenant has too many queries waiting, or the database is
 * unavailable, a query fails at once with a {@link RefusalException} that asks for a retry.
 */
public record ViewQueryExecutor(
    Database database, Duration statementTimeout, FairConcurrencyLimiter limiter) {
  private static final Logger LOG = LoggerFactory.getLogger(ViewQueryExecutor.class);

  /** Executes the query when it is the tenant's turn. */
  public <T> CompletionStage<T> submit(String tenant, Database.Work<T> query) {
    CompletableFuture<Done> turn = new CompletableFuture<>();
    CompletionStage<T> result =
        turn.thenCompose(_ -> execute(query))
            .whenComplete((_, _) -> limiter.release().ifPresent(Runnable::run));
    Runnable start = () -> turn.complete(Done.getInstance());
    return switch (limiter.acquire(tenant, start)) {
      case GRANTED -> {
        start.run();
        yield result;
      }
      case QUEUED -> result; // A query that finishes starts this one.
      case REJECTED ->
          CompletableFuture.failedStage(
              RefusalException.busy("Too many lists and histories are being read. Retry later."));
    };
  }

  /** Executes the query at once, however many others are running. */
  <T> CompletionStage<T> execute(Database.Work<T> query) {
    Database.Work<T> limited =
        connection -> {
          Sql.execute(connection, "set local statement_timeout = " + statementTimeout.toMillis());
          return query.execute(connection);
        };
    var result = database.call(limited);
    return result.exceptionally(
        failure -> {
          Throwable cause = StageFailures.unwrap(failure);
          if (cause instanceof RefusalException refused) {
            throw refused;
          }
          LOG.warn("Could not query the views: {}", String.valueOf(cause));
          throw RefusalException.busy("The views cannot be read at the moment. Retry later.");
        });
  }
}
