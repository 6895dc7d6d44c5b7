package io.signalbox.runtime.lifecycle;

import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.lifecycle.LifecycleEventMapper.TypedEvent;
import io.signalbox.runtime.lifecycle.LifecycleSinkTable.Page;
import io.signalbox.runtime.lifecycle.LifecycleSinkTable.Position;
import io.signalbox.runtime.lifecycle.LifecycleSinkTable.Row;
import io.signalbox.runtime.storage.Database;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Reads the events that a sink has not received and sends them, up to the first that it does not
 * accept. It blocks, so call it on a virtual thread.
 *
 * @param skip the number of events in the first row that the sink has already accepted
 * @param lastAttemptFor the id of the event that is on its last attempt
 */
record LifecycleDeliveryRound(
    Database database,
    ContentKeyStore keys,
    LifecycleSettings settings,
    LifecycleSettings.Sink sink,
    LifecycleSinkClient client,
    String holder,
    int skip,
    Optional<String> lastAttemptFor) {

  /** The result of a round. */
  sealed interface Result {
    /** All events were delivered. If {@code more} is true, further events may be ready. */
    record Delivered(boolean more) implements Result {}

    /** Another node holds the sink's lease. */
    record LeaseLost() implements Result {}

    /**
     * The sink did not accept this event. The next round skips the first {@code skip} events of its
     * row.
     */
    record Refused(CloudEvent event, String why, boolean forGood, int skip) implements Result {}
  }

  Result execute() throws SQLException, InterruptedException {
    boolean leased =
        database.callBlocking(
            connection ->
                LifecycleSinkTable.acquireLease(connection, sink.name(), holder, settings.lease()));
    if (!leased) {
      return new Result.LeaseLost();
    }
    Page next =
        database.callBlocking(
            connection ->
                LifecycleSinkTable.readNext(connection, keys, sink.name(), settings.batch()));
    int toSkip = skip;
    for (Row row : next.rows()) {
      Optional<Result.Refused> refused = sendRow(row, toSkip);
      if (refused.isPresent()) {
        return refused.get();
      }
      toSkip = 0;
      if (!saveProgress(row.position())) {
        return new Result.LeaseLost();
      }
    }
    boolean stillLeased = next.lastPosition().isEmpty() || saveProgress(next.lastPosition().get());
    return stillLeased ? new Result.Delivered(next.full()) : new Result.LeaseLost();
  }

  private boolean saveProgress(Position place) throws SQLException {
    return database.callBlocking(
        connection ->
            LifecycleSinkTable.saveProgress(
                connection, sink.name(), holder, place, settings.lease()));
  }

  private Optional<Result.Refused> sendRow(Row row, int toSkip)
      throws SQLException, InterruptedException {
    List<TypedEvent> events =
        row.batches().stream()
            .flatMap(it -> LifecycleEventMapper.of(settings.source(), it).stream())
            .filter(it -> sink.accepts(it.type()))
            .toList();
    for (int i = toSkip; i < events.size(); i++) {
      CloudEvent event = events.get(i).event();
      Optional<LifecycleSinkClient.Failure> refusal = client.send(sink, event);
      if (refusal.isPresent()) {
        boolean exhausted = lastAttemptFor.map(event.id()::equals).orElse(false);
        if (!exhausted && !refusal.get().permanent()) {
          return Optional.of(new Result.Refused(event, refusal.get().reason(), false, i));
        }
        database.callBlocking(
            connection -> {
              LifecycleSinkTable.insertDeadLetter(
                  connection, sink.name(), event, refusal.get().reason());
              return true;
            });
        return Optional.of(new Result.Refused(event, refusal.get().reason(), true, i + 1));
      }
    }
    return Optional.empty();
  }
}
