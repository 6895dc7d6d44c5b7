package io.signalbox.runtime.event;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.PublicationWriter.Published;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.storage.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The event router's database operations, which run outside the router's thread. */
final class EventStore {
  private final Database database;
  private final DefinitionCache definitions;
  private final EventSettings settings;
  private final EventTrigger.Cache triggers = new EventTrigger.Cache();

  EventStore(Database database, DefinitionCache definitions, EventSettings settings) {
    this.database = database;
    this.definitions = definitions;
    this.settings = settings;
  }

  /** The outcome of the next items of a batch, which share one transaction. */
  record Outcome<T>(int items, Optional<T> result, Optional<Throwable> failure) {
    static <T> Outcome<T> failed(int items, Throwable failure) {
      return new Outcome<>(items, Optional.empty(), Optional.of(failure));
    }
  }

  /** Work on part of a batch, in its own transaction. */
  private interface BatchWork<T, R> {
    R apply(List<T> part) throws SQLException;
  }

  /**
   * Runs the batch in one transaction. If one item's data is invalid, runs each item in its own
   * transaction.
   */
  private static <T, R> List<Outcome<R>> runBatched(List<T> batch, BatchWork<T, R> work) {
    try {
      return List.of(new Outcome<>(batch.size(), Optional.of(work.apply(batch)), Optional.empty()));
    } catch (SQLException e) {
      if (batch.size() == 1 || !isDataError(e)) {
        return List.of(Outcome.failed(batch.size(), e));
      }
      List<Outcome<R>> outcomes = new ArrayList<>();
      batch.forEach(item -> outcomes.addAll(runBatched(List.of(item), work)));
      return outcomes;
    }
  }

  /** Returns whether the failure is caused by invalid data instead of a database problem. */
  static boolean isDataError(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    return cause instanceof SQLException e
        && e.getSQLState() != null
        && e.getSQLState().startsWith("22");
  }

  static String reason(Throwable failure) {
    return String.valueOf(StageFailures.unwrap(failure).getMessage())
        .lines()
        .findFirst()
        .orElse("");
  }

  CompletionStage<List<Outcome<Published>>> publish(List<EventCommand.Publish> batch) {
    Map<String, CompletableFuture<List<EventTrigger>>> triggersByTenant = new HashMap<>();
    for (EventCommand.Publish publication : batch) {
      triggersByTenant.computeIfAbsent(
          publication.tenant(),
          tenant ->
              definitions
                  .scheduledOnEvents(
                      tenant, (scheduled, rules) -> triggers.of(tenant, scheduled, rules))
                  .toCompletableFuture());
    }
    return CompletableFuture.allOf(triggersByTenant.values().toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            _ -> {
              Map<String, List<EventTrigger>> scheduled = new HashMap<>();
              triggersByTenant.forEach((tenant, it) -> scheduled.put(tenant, it.join()));
              return runBatched(
                  batch,
                  part ->
                      database.callBlocking(
                          connection ->
                              PublicationWriter.publish(connection, part, scheduled, settings)));
            },
            database.threads());
  }

  /**
   * Stores subscription changes and returns the deliveries of matching events that arrived earlier.
   */
  CompletionStage<List<Outcome<List<EventDelivery>>>> subscribe(List<Subscription> batch) {
    return CompletableFuture.supplyAsync(
        () ->
            runBatched(
                batch,
                part -> {
                  database.callBlocking(
                      connection -> {
                        SubscriptionTable.replace(connection, part);
                        return true;
                      });
                  List<Subscription> active =
                      part.stream().filter(it -> !it.filters().isEmpty()).toList();
                  return settings.lateSubscribers() && !active.isEmpty()
                      ? LateSubscriberMatcher.find(database, active, settings)
                      : List.of();
                }),
        database.threads());
  }

  CompletionStage<Boolean> markDelivered(List<EventDelivery> batch) {
    return database.call(
        connection -> {
          DeliveryTable.markDelivered(connection, batch, settings.lateSubscribers());
          return true;
        });
  }

  /** Returns deliveries to other subscriptions of the same runs that may want these events. */
  CompletionStage<List<EventDelivery>> reroute(List<EventDelivery> batch) {
    return database.call(
        connection -> LateSubscriberMatcher.reroute(connection, batch, settings.minBackoff()));
  }

  CompletionStage<Boolean> recordFailure(EventDelivery delivery, String reason) {
    return database.call(
        connection -> {
          DeliveryTable.recordFailure(connection, delivery, reason);
          return true;
        });
  }

  CompletionStage<Boolean> moveToDeadLetters(EventDelivery delivery, String reason) {
    return database.call(
        connection -> {
          DeadLetterTable.moveToDeadLetters(connection, delivery, reason);
          return true;
        });
  }

  CompletionStage<List<EventDelivery>> claimDue() {
    return database.call(connection -> DeliveryTable.claimDue(connection, settings));
  }

  CompletionStage<Reply> deadLetters(EventCommand.ListDeadLetters query) {
    Optional<Long> before;
    try {
      before = query.before().map(Long::valueOf);
    } catch (NumberFormatException e) {
      return CompletableFuture.completedStage(
          new Reply.Refused(
              new Refusal.Invalid(
                      "The cursor is not one of this list.",
                      List.of(new ValidationError("", "cursor")))
                  .withCode(ErrorCode.INVALID_CURSOR)));
    }
    return database.call(
        connection -> DeadLetterTable.page(connection, query.tenant(), query.limit(), before));
  }

  CompletionStage<Reply> resend(EventCommand.Resend command) {
    return database.call(
        connection ->
            DeadLetterTable.resend(connection, command.tenant(), command.id())
                ? new Reply.Resent()
                : new Reply.Refused(
                    new Refusal.NotFound("There is no dead letter " + command.id() + ".")));
  }

  /** Deletes one batch of expired rows and returns their number. */
  CompletionStage<Integer> trim() {
    int max = settings.trimBatch();
    return database.call(
        connection ->
            DeliveryTable.trim(connection, settings.lookback(), max)
                + EventInbox.trim(connection, settings.deduplicationWindow(), max)
                + CorrelatedEventBuffer.trim(connection, settings.keepCorrelated(), max)
                + DeadLetterTable.trim(connection, settings.keepDeadLetters(), max));
  }
}
