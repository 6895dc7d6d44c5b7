package io.signalbox.runtime.erasure;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionOwners;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The entities and events outside a run's journal that hold its content. The named sessions are
 * found through content, so an erasure that resumes after the run's key was destroyed cannot find
 * them here again.
 *
 * @param children the runs that this run started
 * @param ownSessions the sessions that were made for this run, and that no other run used
 * @param namedSessions the sessions that other runs may use too
 */
record RunFootprint(
    Set<RunId> children,
    Set<SessionId> ownSessions,
    Set<SessionId> namedSessions,
    Set<ConversationId> conversations,
    Set<EventId> events) {

  /**
   * The identity of an emitted event within its tenant. Other audiences may use the same source and
   * ID, so a stored copy must also have the {@code value} at the {@code path} of its body.
   */
  record EventId(String source, String id, String path, String value) {
    static EventId of(CloudEvent event) {
      String audience = EventAudience.nameOf(event);
      String path = "{extensions," + EventAudience.ATTRIBUTE + "}";
      // The audience is content, so a repeated or resumed erasure can compare only the time.
      return audience.equals(ContentRestorer.ERASED.asText())
          ? new EventId(event.source(), event.id(), "{time}", event.time().toString())
          : new EventId(event.source(), event.id(), path, audience);
    }
  }

  private static final String SESSIONS =
      """
      select substr(persistence_id, 9) as session from entity_head
      where persistence_id like 'session|%' and split_part(persistence_id, '|', 2) = ?
        and split_part(persistence_id, '|', 4) ~>=~ ? and split_part(persistence_id, '|', 4) ~<~ ?
      """;

  private static final String CONVERSATIONS =
      """
      select split_part(persistence_id, '|', 4) as name from entity_head
      where persistence_id like 'conversation|%' and split_part(persistence_id, '|', 2) = ?
        and split_part(persistence_id, '|', 3) = ?
      """;

  /** Finds the sessions and conversations of a deleted run, whose journal may be gone. */
  static RunFootprint ofDeleted(Connection connection, RunId run) throws SQLException {
    RunFootprint found = fromViews(connection, run);
    found.keepOwn(new JournalMetadata(connection), run);
    return found;
  }

  static RunFootprint of(Connection connection, ContentKeyStore keys, RunId run)
      throws SQLException {
    RunFootprint found = fromViews(connection, run);
    JournalMetadata journals = new JournalMetadata(connection);
    DecryptingRowReader reader = new DecryptingRowReader(keys, connection);
    String id = "run|" + run.text();
    journals.forEachRow(
        id,
        row ->
            UnreadableRows.read(
                    "event_journal", id, () -> reader.readBatch(id, row, RunEventBatch.class))
                // The calls and events in a fork's copied rows belong to its source.
                .filter(batch -> batch.copiedFrom().isEmpty())
                .ifPresent(batch -> batch.facts().forEach(event -> found.add(run, event))));
    for (RunId child : List.copyOf(found.children)) {
      if (!journals.isChild(run, child)) {
        found.children.remove(child);
        found.children.addAll(journals.descendantsOfDeleted(run, child));
      }
    }
    found.keepOwn(journals, run);
    return found;
  }

  private static RunFootprint fromViews(Connection connection, RunId run) throws SQLException {

    Set<SessionId> sessions = new LinkedHashSet<>();
    // The full stop is the character after the hyphen.
    Sql.RowMapper<String> sessionOf = it -> it.getString("session");
    var names = Sql.query(connection, SESSIONS, sessionOf, run.tenant(), run.id(), run.id() + ".");
    names.stream()
        .map(SessionId::parse)
        .filter(it -> SessionOwners.isNamedAfter(run, it.session()))
        .forEach(sessions::add);
    Sql.RowMapper<ConversationId> mapper = it -> new ConversationId(run, it.getString("name"));
    return new RunFootprint(
        new LinkedHashSet<>(),
        sessions,
        new LinkedHashSet<>(),
        new LinkedHashSet<>(Sql.query(connection, CONVERSATIONS, mapper, run.tenant(), run.id())),
        new LinkedHashSet<>());
  }

  private void add(RunId run, RunEvent event) {
    if (event instanceof RunEvent.ChildPinned child) {
      children.add(new RunId(run.tenant(), child.run()));
    } else if (event instanceof RunEvent.EventEmitted emitted) {
      events.add(EventId.of(emitted.event()));
      events.add(EventId.of(EventAudience.rename(emitted.event())));
    } else if (event instanceof RunEvent.CallDispatched call) {
      boolean isMessage = call.kind() == CallKind.AGENT;
      if ((isMessage || call.target().equals(InternalTools.SAY))
          && call.arguments().has("conversation")) {
        conversations.add(new ConversationId(run, call.arguments().get("conversation").asText()));
      }
      if (isMessage) {
        String name = call.arguments().path("session").asText("");
        String nameOfCall = run.id() + "-" + call.id();
        SessionId session =
            new SessionId(run.tenant(), call.target(), name.isEmpty() ? nameOfCall : name);
        // A fork has its own copy of a named session, whose name ends with the fork's id.
        boolean isOwn =
            SessionOwners.isNamedAfter(run, session.session()) || name.endsWith("." + run.id());
        (isOwn ? ownSessions : namedSessions).add(session);
      }
    }
  }

  /** A name alone proves nothing, because any caller can choose it. */
  private void keepOwn(JournalMetadata journals, RunId run) throws SQLException {
    for (SessionId session : List.copyOf(ownSessions)) {
      Set<RunId> runs = journals.use(session).runs();
      if (!runs.equals(Set.of(run))) {
        ownSessions.remove(session);
        if (runs.contains(run)) {
          namedSessions.add(session);
        }
      }
    }
    namedSessions.removeAll(ownSessions);
  }
}
