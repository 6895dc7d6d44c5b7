package io.signalbox.runtime.event;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventCommand.Publish;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.event.EventCommand.Resend;
import io.signalbox.runtime.storage.Sql;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a hook's delivery with a new ID and an earlier signature as a dead letter, because only a
 * person can tell a replay from a new event with the same body. Such a letter has no run, and its
 * target is the key of its ID.
 */
final class ReplayLetters {
  /** Anybody who has captured one delivery can send it under any number of IDs. */
  private static final int MAX_PER_SOURCE = 1000;

  private static final String REASON =
      "The delivery has a new ID, but the signature of an earlier one, so it may be a replay. Resend it if it is a new event. If the sender can repeat a body, set the hook's scheme.uniqueSignature to false.";

  private ReplayLetters() {}

  /** Stores the letter, unless the sender has retried its delivery, and returns the answer. */
  static Reply keep(Connection connection, Publish delivery) throws SQLException {
    CloudEvent event = delivery.events().getFirst();
    String name = delivery.deliveryKeys() + event.type();
    String id = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    String count =
        "select count(*) as others from dead_letter where (tenant, source, kind) = (?, ?, 'hook') and id <> ?";
    Sql.RowMapper<Long> read = row -> row.getLong("others");
    if (Sql.single(connection, count, read, delivery.tenant(), event.source(), id)
        >= MAX_PER_SOURCE) {
      return new Reply.Refused(
          new Refusal.Conflict(
              "The delivery repeats an earlier signature, and %d such deliveries are dead letters already."
                  .formatted(MAX_PER_SOURCE)));
    }
    // No stored event has the ordinal 0, so the letter says nothing about a later one with its ID.
    String insert =
        """
        insert into dead_letter (tenant, id, kind, attempts, reason, run, target, source, event_id, body, inbox_ordinal)
        values (?, ?, 'hook', 0, ?, '', ?, ?, ?, cast(? as json), 0) on conflict do nothing
        """;
    Sql.update(
        connection,
        insert,
        delivery.tenant(),
        id,
        REASON,
        delivery.deliveryKeys().getLast(),
        event.source(),
        event.id(),
        Json.tree(event).toString());
    return new Reply.Accepted(0, Optional.of(id));
  }

  /** Returns the publication that releases the letter, if it is one of these. */
  static Optional<Publish> find(Connection connection, Resend command) throws SQLException {
    return Sql.first(
        connection,
        "select target, body from dead_letter where (tenant, id, kind) = (?, ?, 'hook')",
        row ->
            new Publish(
                command.tenant(),
                List.of(Sql.json(row, "body", CloudEvent.class)),
                "",
                List.of(row.getString("target")),
                command.replyTo()),
        command.tenant(),
        command.id());
  }

  static boolean delete(Connection connection, String tenant, String id) throws SQLException {
    String sql = "delete from dead_letter where (tenant, id) = (?, ?)";
    return Sql.update(connection, sql, tenant, id) == 1;
  }
}
