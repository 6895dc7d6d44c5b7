package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.audit.EntryTable;
import io.signalbox.runtime.audit.Link;
import io.signalbox.runtime.view.EntityHeads.Move;
import io.signalbox.runtime.view.WakeProjection.Wake;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The view changes that result from the rows of some entities, each in order. They are computed
 * without the database, so several slices of a batch can be processed in parallel.
 */
final class Slice {
  static final String RUN = "turn";
  private static final String SESSION = "session-turn";

  private final Before before;
  private final List<Move> moves = new ArrayList<>();
  private final Map<String, String> starters = new HashMap<>();
  private final Map<RunId, RunProjection> runs = new HashMap<>();
  private final Map<String, Wake> wakes = new HashMap<>();
  private final EntryTable entries = new EntryTable();
  private final SubscriptionProjection subscriptions = new SubscriptionProjection();
  private final NotificationProjection notifications = new NotificationProjection();
  private final BlobReferences references = new BlobReferences();
  private final Deletions deletions = new Deletions();
  private final Erasures erasures = new Erasures();
  private final AgentSpending spending = new AgentSpending();
  private final SessionList sessions = new SessionList();
  private final Failures failures = new Failures();
  private final RunTables.Ready lists;

  /**
   * The state before a batch, which several threads read at once.
   *
   * @param turn parses a run's row
   * @param runs the view state of runs that started earlier
   * @param startedBy the starting principal by persistence id
   */
  record Before(
      Function<StoredRow, Turn> turn,
      Map<RunId, RunProjection> runs,
      UnaryOperator<String> startedBy) {}

  Slice(List<StoredRow> rows, Before before) {
    this.before = before;
    for (StoredRow row : rows) {
      switch (row.manifest()) {
        case RUN -> run(row, before.turn().apply(row));
        case SESSION -> session(row, row.as(SessionTurn.class).turn());
        default -> other(row);
      }
    }
    this.lists = RunTables.ready(runs.values());
  }

  /**
   * Splits the rows into at most the given number of non-empty lists, keeping each entity's rows
   * together.
   */
  static List<List<StoredRow>> deal(List<StoredRow> rows, int slices) {
    return List.copyOf(
        rows.stream()
            .collect(
                Collectors.groupingBy(row -> Math.floorMod(row.persistenceId().hashCode(), slices)))
            .values());
  }

  private void run(StoredRow row, Turn turn) {
    String id = row.persistenceId();
    if (!turn.facts().isEmpty() && turn.facts().getFirst() instanceof Fact.RunStarted start) {
      starters.put(id, start.startedBy());
    }
    String startedBy = starters.computeIfAbsent(id, before.startedBy());
    moves.add(Move.to(row, turn.previous(), startedBy));
    references.add(row, turn.claims());
    RunId of = RunId.parse(row.entityId());
    RunProjection shown =
        runs.computeIfAbsent(of, _ -> before.runs().getOrDefault(of, RunProjection.none(of)));
    boolean deleted = deletions.add(row, turn, shown.line());
    if (deleted) {
      entries.forget(id, row.sequenceNumber());
      runs.put(of, RunProjection.none(of));
    } else {
      RunProjection after = shown.after(turn);
      runs.put(of, after);
      notifications.apply(of, turn, shown, after);
    }
    erasures.add(row, turn);
    entries.run(id, row.sequenceNumber(), turn, startedBy);
    failures.add(of, turn);
    subscriptions.apply(of, turn);
    wakes.put(id, WakeProjection.of(row.entityId(), row.sequenceNumber(), turn));
  }

  private void session(StoredRow row, SessionTurn turn) {
    SessionId session = SessionId.parse(row.entityId());
    moves.add(Move.to(row, turn.previous(), ""));
    references.add(row, turn.claims());
    spending.add(session, turn);
    sessions.add(session, turn);
    wakes.put(row.persistenceId(), WakeProjection.of(row.entityId(), row.sequenceNumber(), turn));
    if (erasures.add(row, turn)
        || turn.facts().stream()
            .anyMatch(
                it -> it instanceof SessionFact.Steered || it instanceof SessionFact.Continued)) {
      entries.other(row.persistenceId(), row.sequenceNumber(), Link.of(row.payload()).turn());
    }
  }

  /** Applies the row of any other entity, which affects only the audit trail and erasure. */
  private void other(StoredRow row) {
    Link link = Link.of(row.payload());
    moves.add(Move.to(row, link.previous().orElse(""), ""));
    entries.other(row.persistenceId(), row.sequenceNumber(), link.turn());
    if (row.persistenceId().startsWith("conversation|")) {
      erasures.add(row, row.as(ConversationTurn.class).turn());
    }
  }

  List<Move> moves() {
    return moves;
  }

  EntryTable entries() {
    return entries;
  }

  /** Writes all views except the audit entries. */
  void store(Connection connection) throws SQLException {
    subscriptions.store(connection);
    new RunTables(connection).store(lists);
    new WakeTable(connection).store(wakes.values());
    failures.store(connection);
    spending.store(connection);
    sessions.store(connection);
    notifications.store(connection);
    references.store(connection);
    deletions.store(connection);
    erasures.store(connection);
  }
}
