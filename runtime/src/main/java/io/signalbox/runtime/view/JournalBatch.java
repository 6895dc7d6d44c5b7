package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.runtime.audit.EntryTable;
import io.signalbox.runtime.audit.Ledger;
import io.signalbox.runtime.audit.Link;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.RecentRows;
import io.signalbox.runtime.view.WakeProjection.Wake;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * The next rows of the journal, applied to every view and sealed by a checkpoint together with the
 * offset they end at: all in the caller's transaction, so either everything of a batch is there or
 * nothing.
 */
final class JournalBatch {
  private static final String RUN = "turn";
  private static final String SESSION = "session-turn";

  /** So many rows of other nodes come only where this one is behind: all processors parse them. */
  private static final int MANY = 2000;

  private final ViewSettings settings;
  private final Ledger ledger;
  private final RecentRows recent;
  private final ContentKeys keys;

  JournalBatch(ViewSettings settings, Ledger ledger, RecentRows recent, ContentKeys keys) {
    this.settings = settings;
    this.keys = keys;
    this.ledger = ledger;
    this.recent = recent;
  }

  /**
   * What was read.
   *
   * @param rows none also while another node is at it
   * @param more whether the next ones are likely there already
   * @param broken rows that are not what was written, told in words
   */
  record Done(int rows, boolean more, List<String> broken) {
    private static final Done NOTHING = new Done(0, false, List.of());

    Done {
      broken = List.copyOf(broken);
    }
  }

  Done apply(Connection connection) throws SQLException {
    JournalTable journal = new JournalTable(connection, settings);
    if (!journal.anythingNew()) {
      return Done.NOTHING;
    }
    OptionalLong entities = journal.become();
    if (entities.isEmpty()) {
      return Done.NOTHING;
    }
    List<StoredRow> rows = journal.next();
    if (rows.isEmpty()) {
      journal.mended();
      return Done.NOTHING;
    }
    StoredRow last = rows.getLast();
    EntityHeads heads = EntityHeads.load(connection, rows, entities.getAsLong());
    project(connection, heads.follow(rows), heads);
    List<Long> moved = heads.store(connection);
    ledger.seal(connection, moved, heads.entities(), last.xid(), last.ordering());
    journal.readTo(last, heads.entities());
    return new Done(rows.size(), journal.cut(rows), heads.broken());
  }

  private void project(Connection connection, List<StoredRow> rows, EntityHeads heads)
      throws SQLException {
    SubscriptionProjection subscriptions = new SubscriptionProjection(connection);
    BlobReferences references = new BlobReferences();
    Deletions deletions = new Deletions();
    Erasures erasures = new Erasures();
    NotificationProjection notifications = new NotificationProjection();
    EntryTable entries = new EntryTable();
    AgentSpending spending = new AgentSpending();
    SessionList sessions = new SessionList();
    Failures failures = new Failures();
    Map<String, Wake> wakes = new HashMap<>();
    Map<RunId, RunProjection> runs = runs(connection, rows);
    Map<StoredRow, Turn> turns = turns(connection, rows);
    for (StoredRow row : rows) {
      String id = row.persistenceId();
      long seq = row.sequenceNumber();
      switch (row.manifest()) {
        case RUN -> {
          Turn turn = Objects.requireNonNull(turns.get(row));
          heads.move(row, turn.previous(), starter(turn));
          references.add(row, turn.claims());
          RunId of = RunId.parse(row.entityId());
          Optional<RunProjection> before = Optional.ofNullable(runs.get(of));
          boolean deleted = deletions.add(row, turn, before.flatMap(RunProjection::line));
          if (deleted) {
            entries.forget(id);
          }
          erasures.add(row, turn);
          entries.run(id, seq, turn, heads.startedBy(id));
          failures.add(of, turn);
          subscriptions.apply(of, turn);
          before.ifPresent(
              run -> {
                RunProjection after = deleted ? RunProjection.none(of) : run.after(turn);
                runs.put(of, after);
                if (!deleted) {
                  notifications.apply(of, turn, run, after);
                }
              });
          wakes.put(id, WakeProjection.of(row.entityId(), seq, turn));
        }
        case SESSION -> {
          SessionTurn turn = row.as(SessionTurn.class).turn();
          heads.move(row, turn.previous(), Optional.empty());
          references.add(row, turn.claims());
          spending.add(SessionId.parse(row.entityId()), turn);
          sessions.add(SessionId.parse(row.entityId()), turn);
          wakes.put(id, WakeProjection.of(row.entityId(), seq, turn));
          if (erasures.add(row, turn)
              || turn.facts().stream()
                  .anyMatch(
                      it ->
                          it instanceof SessionFact.Steered
                              || it instanceof SessionFact.Continued)) {
            entries.other(id, seq, Link.of(row.payload()).turn());
          }
        }
        default -> { // other entities' rows matter to the audit trail alone
          Link link = Link.of(row.payload());
          heads.move(row, link.previous().orElse(""), Optional.empty());
          entries.other(id, seq, link.turn());
          if (id.startsWith("conversation|")) {
            erasures.add(row, row.as(ConversationTurn.class).turn());
          }
        }
      }
    }
    subscriptions.store();
    new RunTables(connection).store(runs.values());
    new WakeTable(connection).store(wakes.values());
    failures.store(connection);
    spending.store(connection);
    sessions.store(connection);
    notifications.store(connection);
    references.store(connection);
    entries.store(connection);
    deletions.store(connection);
    erasures.store(connection);
  }

  /** What the runs' rows say: those this node wrote a moment ago are known, keys and all. */
  private Map<StoredRow, Turn> turns(Connection connection, List<StoredRow> rows)
      throws SQLException {
    Map<StoredRow, Turn> turns = new IdentityHashMap<>();
    List<StoredRow> unknown = new ArrayList<>();
    for (StoredRow row : rows) {
      if (row.manifest().equals(RUN)) {
        recent
            .take(row.persistenceId(), row.sequenceNumber(), row.payload(), Turn.class)
            .ifPresentOrElse(turn -> turns.put(row, turn), () -> unknown.add(row));
      }
    }
    Map<String, Seal> seals =
        keys.of(
            connection,
            unknown.stream()
                .filter(row -> JournalRow.isClosed(row.payload()))
                .map(StoredRow::persistenceId)
                .collect(Collectors.toSet()));
    List<Turn> opened =
        (unknown.size() < MANY ? unknown.stream() : unknown.parallelStream())
            .map(row -> row.open(Optional.ofNullable(seals.get(row.persistenceId())), Turn.class))
            .toList();
    for (int i = 0; i < opened.size(); i++) {
      turns.put(unknown.get(i), opened.get(i));
    }
    return turns;
  }

  private static Optional<String> starter(Turn turn) {
    return !turn.facts().isEmpty() && turn.facts().getFirst() instanceof Fact.RunStarted start
        ? Optional.of(start.startedBy())
        : Optional.empty();
  }

  /** As the views show them so far; those that begin in these rows are not looked for. */
  private static Map<RunId, RunProjection> runs(Connection connection, List<StoredRow> rows)
      throws SQLException {
    Map<RunId, RunProjection> runs = new HashMap<>();
    List<RunId> older = new ArrayList<>();
    for (StoredRow row : rows) {
      if (row.manifest().equals(RUN)) {
        RunId id = RunId.parse(row.entityId());
        if (runs.putIfAbsent(id, RunProjection.none(id)) == null && row.sequenceNumber() > 1) {
          older.add(id);
        }
      }
    }
    runs.putAll(new RunTables(connection).load(older));
    return runs;
  }
}
