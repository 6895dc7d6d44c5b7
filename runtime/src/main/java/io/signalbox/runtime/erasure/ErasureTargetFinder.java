package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.thread.ThreadPseudonyms;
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
record ErasureTargetFinder(ContentKeyStore keys, Connection connection) {
  private static final String SELECT_BY_LABELS =
      "select id from run_view where tenant = ? and labels @> cast(? as jsonb)"
          + " order by started_at, id limit ?";
  private static final String SELECT_PSEUDONYMS =
      "select p.run, p.digest, k.master, k.wrapped from pseudonym p join content_key k"
          + " on k.persistence_id = 'run|' || p.tenant || '|' || p.run"
          + " where p.tenant = ? and k.wrapped is not null order by p.run";
  private static final String ROWS =
      "select event_payload from event_journal where persistence_id = ?"
          + " order by sequence_number";

  /** Returns up to the given number of runs, plus one if there are more. */
  List<RunId> runs(ErasureRequest request, int max) throws SQLException {
    Set<String> found = new LinkedHashSet<>(request.runs());
    if (!request.labels().isEmpty()) {
      found.addAll(findByLabels(request, max + 1));
    }
    if (request.value().isPresent()) {
      found.addAll(findByValue(request.tenant(), request.value().get(), max + 1));
      found.addAll(
          new ThreadPseudonyms(keys, connection)
              .findRuns(request.tenant(), request.value().get(), max + 1));
    }
    return found.stream().limit(max + 1L).map(id -> new RunId(request.tenant(), id)).toList();
  }

  private List<String> findByLabels(ErasureRequest request, int max) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(SELECT_BY_LABELS)) {
      statement.setString(1, request.tenant());
      statement.setString(2, Json.tree(request.labels()).toString());
      statement.setInt(3, max);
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
  private Set<String> findByValue(String tenant, String value, int max) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(SELECT_PSEUDONYMS)) {
      statement.setString(1, tenant);
      statement.setFetchSize(500);
      Set<String> found = new LinkedHashSet<>();
      try (ResultSet row = statement.executeQuery()) {
        while (row.next() && found.size() < max) {
          ContentCipher cipher =
              keys.unwrap(row.getString(3), Optional.of(row.getBytes(4))).orElseThrow();
          if (MessageDigest.isEqual(cipher.hmac(value), row.getBytes(2))) {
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
    DecryptingRowReader rows = new DecryptingRowReader(keys, connection);
    String id = "run|" + run.text();
    try (PreparedStatement statement = connection.prepareStatement(ROWS)) {
      statement.setString(1, id);
      statement.setFetchSize(20);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          rows.readBatch(id, row.getBytes(1), RunEventBatch.class)
              .facts()
              .forEach(event -> add(run, event, found));
        }
      }
    }
    return found;
  }

  /** Returns the runs that sent messages to a session. */
  Set<RunId> participatingRuns(SessionId session) throws SQLException {
    Set<RunId> found = new LinkedHashSet<>();
    try (PreparedStatement statement = connection.prepareStatement(ROWS)) {
      statement.setString(1, "session|" + session.text());
      statement.setFetchSize(20);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          for (SessionEvent event :
              JournalRow.read(row.getBytes(1), SessionEventBatch.class).batch().facts()) {
            if (event instanceof SessionEvent.MessageReceived message) {
              found.add(message.run());
            }
          }
        }
      }
    }
    return found;
  }

  private static void add(RunId run, RunEvent event, Sessions found) {
    if (event instanceof RunEvent.CallDispatched call
        && (call.kind() == CallKind.AGENT || call.target().equals(InternalTools.SAY))
        && call.arguments().has("conversation")) {
      found
          .conversations()
          .add(new ConversationId(run, call.arguments().get("conversation").asText()));
    }
    if (event instanceof RunEvent.CallDispatched call && call.kind() == CallKind.AGENT) {
      JsonNode sessionName = call.arguments().path("session");
      if (call.arguments().has("hop")
          || (call.arguments().has("conversation") && sessionName.asText().equals(run.id()))) {
        // The rows that a fork has copied name the sessions of the original run.
        if (sessionName.asText().equals(run.id())) {
          found.own().add(new SessionId(run.tenant(), call.target(), run.id()));
        }
      } else if (sessionName.isTextual() && !sessionName.textValue().isEmpty()) {
        found.shared().add(new SessionId(run.tenant(), call.target(), sessionName.textValue()));
      } else {
        String own = run.id() + "-" + call.id();
        found.own().add(new SessionId(run.tenant(), call.target(), own));
      }
    }
  }
}
