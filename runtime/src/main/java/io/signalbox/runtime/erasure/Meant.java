package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.audit.Erasure;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the runs that an erasure request selects, and the sessions in which they took part. */
record Meant(ContentKeys keys, Connection connection) {
  private static final String LABELLED =
      "select id from run_view where tenant = ? and labels @> cast(? as jsonb)"
          + " order by started_at, id limit ?";
  private static final String HIDDEN =
      "select p.run, p.digest, k.master, k.wrapped from pseudonym p join content_key k"
          + " on k.persistence_id = 'run|' || p.tenant || '|' || p.run"
          + " where p.tenant = ? and k.wrapped is not null order by p.run";
  private static final String ROWS =
      "select event_payload from event_journal where persistence_id = ?"
          + " order by sequence_number";

  /** Returns up to the given number of runs, plus one if there are more. */
  List<RunId> runs(Erasure order, int most) throws SQLException {
    Set<String> found = new LinkedHashSet<>(order.runs());
    if (!order.labels().isEmpty()) {
      found.addAll(labelled(order, most + 1));
    }
    if (order.value().isPresent()) {
      found.addAll(holding(order.tenant(), order.value().get(), most + 1));
    }
    return found.stream().limit(most + 1L).map(id -> new RunId(order.tenant(), id)).toList();
  }

  private List<String> labelled(Erasure order, int most) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(LABELLED)) {
      statement.setString(1, order.tenant());
      statement.setString(2, Json.tree(order.labels()).toString());
      statement.setInt(3, most);
      List<String> found = new ArrayList<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          found.add(row.getString(1));
        }
      }
      return found;
    }
  }

  /** Each run hashes its values with its own key, so every run must be checked. */
  private Set<String> holding(String tenant, String value, int most) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(HIDDEN)) {
      statement.setString(1, tenant);
      statement.setFetchSize(500);
      Set<String> found = new LinkedHashSet<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next() && found.size() < most) {
          Seal seal = keys.unwrap(row.getString(3), Optional.of(row.getBytes(4))).orElseThrow();
          if (MessageDigest.isEqual(seal.mark(value), row.getBytes(2))) {
            found.add(row.getString(1));
          }
        }
      }
      return found;
    }
  }

  /**
   * The sessions and conversations of a run's agents.
   *
   * @param own the sessions that only this run used
   * @param shared the named sessions, which other runs may use too
   */
  record Sessions(Set<SessionId> own, Set<SessionId> shared, Set<ConversationId> conversations) {}

  Sessions sessions(RunId run) throws SQLException {
    Sessions found =
        new Sessions(new LinkedHashSet<>(), new LinkedHashSet<>(), new LinkedHashSet<>());
    OpenRows open = new OpenRows(keys, connection);
    String id = "run|" + run.text();
    try (PreparedStatement statement = connection.prepareStatement(ROWS)) {
      statement.setString(1, id);
      statement.setFetchSize(20);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          open.turn(id, row.getBytes(1), Turn.class).facts().forEach(fact -> add(run, fact, found));
        }
      }
    }
    return found;
  }

  /** Returns the runs that sent messages to a session. */
  Set<RunId> speakers(SessionId session) throws SQLException {
    Set<RunId> found = new LinkedHashSet<>();
    try (PreparedStatement statement = connection.prepareStatement(ROWS)) {
      statement.setString(1, "session|" + session.text());
      statement.setFetchSize(20);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          for (SessionFact fact :
              JournalRow.read(row.getBytes(1), SessionTurn.class).turn().facts()) {
            if (fact instanceof SessionFact.MessageReceived message) {
              found.add(message.run());
            }
          }
        }
      }
    }
    return found;
  }

  private static void add(RunId run, Fact fact, Sessions found) {
    if (fact instanceof Fact.CallDispatched call
        && (call.kind() == CallKind.AGENT || call.target().equals(OwnTools.SAY))
        && call.arguments().has("conversation")) {
      found
          .conversations()
          .add(new ConversationId(run, call.arguments().get("conversation").asText()));
    }
    if (fact instanceof Fact.CallDispatched call && call.kind() == CallKind.AGENT) {
      JsonNode named = call.arguments().path("session");
      if (call.arguments().has("hop")
          || (call.arguments().has("conversation") && named.asText().equals(run.id()))) {
        // The rows that a fork has copied name the sessions of the original run.
        if (named.asText().equals(run.id())) {
          found.own().add(new SessionId(run.tenant(), call.target(), run.id()));
        }
      } else if (named.isTextual() && !named.textValue().isEmpty()) {
        found.shared().add(new SessionId(run.tenant(), call.target(), named.textValue()));
      } else {
        String own = run.id() + "-" + call.id();
        found.own().add(new SessionId(run.tenant(), call.target(), own));
      }
    }
  }
}
