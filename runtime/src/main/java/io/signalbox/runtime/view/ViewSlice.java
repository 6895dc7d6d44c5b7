package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.action.ActionProjection;
import io.signalbox.runtime.audit.ChainLink;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.view.ChainHeadTracker.Advance;
import io.signalbox.runtime.view.WakeProjection.Wake;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The view changes that result from the rows of some entities, each in order. They are computed
 * without the database, so several slices of a batch can be processed in parallel.
 */
final class ViewSlice {
  static final String RUN = "turn";
  private static final String SESSION = "session-turn";

  private final Context context;
  private final List<Advance> headAdvances = new ArrayList<>();
  private final Map<String, String> starters = new HashMap<>();
  private final Map<RunId, RunProjection> runs = new HashMap<>();
  private final Map<String, Wake> wakes = new HashMap<>();
  private final Map<String, Long> firstSkippedRows = new HashMap<>();
  private final AuditEntryWriter entries = new AuditEntryWriter();
  private final SubscriptionProjection subscriptions = new SubscriptionProjection();
  private final NotificationProjection notifications = new NotificationProjection();
  private final BlobReferenceProjection references = new BlobReferenceProjection();
  private final RunDeletionProjection deletions = new RunDeletionProjection();
  private final ErasureProjection erasures = new ErasureProjection(entries);
  private final AgentUsageProjection spending = new AgentUsageProjection();
  private final SessionListProjection sessions = new SessionListProjection();
  private final Map<RunId, List<CallSample>> samples = new HashMap<>();
  private final LostModelCallProjection lostCalls = new LostModelCallProjection();
  private final ActionProjection actions = new ActionProjection();
  private final RunViewTables.PreparedRows runRows;

  /**
   * The state before a batch, which several threads read at once.
   *
   * @param batch parses a run's row
   * @param unreadableKeys the persistence ids of the runs whose key cannot be unwrapped
   * @param runs the view state of runs that started earlier
   * @param startedBy the starting principal by persistence id
   */
  record Context(
      Function<StoredJournalRow, RunEventBatch> batch,
      Set<String> unreadableKeys,
      Map<RunId, RunProjection> runs,
      UnaryOperator<String> startedBy) {}

  ViewSlice(List<StoredJournalRow> rows, Context context) {
    this.context = context;
    for (StoredJournalRow row : rows) {
      int advances = headAdvances.size();
      boolean isApplied =
          UnreadableRows.read("event_journal", row.persistenceId(), () -> apply(row)).isPresent();
      if (!isApplied && headAdvances.size() == advances) {
        // The chain goes on, so that one row does not stop the views of all other entities.
        String id = row.persistenceId();
        headAdvances.add(
            Advance.to(
                row,
                ChainLink.of(row.payload()).previous().orElse(""),
                starters.computeIfAbsent(id, context.startedBy())));
      }
    }
    this.runRows = RunViewTables.prepare(runs.values(), samples);
  }

  /**
   * Splits the rows into at most the given number of non-empty lists, keeping each entity's rows
   * together.
   */
  static List<List<StoredJournalRow>> partition(List<StoredJournalRow> rows, int slices) {
    return List.copyOf(
        rows.stream()
            .collect(
                Collectors.groupingBy(row -> Math.floorMod(row.persistenceId().hashCode(), slices)))
            .values());
  }

  private StoredJournalRow apply(StoredJournalRow row) {
    switch (row.manifest()) {
      case RUN -> applyRunRow(row);
      case SESSION -> applySessionRow(row, row.parse(SessionEventBatch.class).batch());
      default -> applyOtherRow(row);
    }
    return row;
  }

  /**
   * Applies a run's row. Without the run's key, the views that show content are left to {@link
   * SkippedRunReplayer}. The others are still written, because the run's audit entries, large
   * values and timers must not wait for the repair.
   */
  private void applyRunRow(StoredJournalRow row) {
    String id = row.persistenceId();
    boolean isSkipped = context.unreadableKeys().contains(id);
    RunEventBatch batch =
        isSkipped ? row.parse(RunEventBatch.class).batch() : context.batch().apply(row);
    if (!batch.facts().isEmpty() && batch.facts().getFirst() instanceof RunEvent.RunStarted start) {
      starters.put(id, start.startedBy());
    }
    String startedBy = starters.computeIfAbsent(id, context.startedBy());
    headAdvances.add(Advance.to(row, batch.previous(), startedBy));
    references.add(row, batch.claims());
    RunId runId = RunId.parse(row.entityId());
    RunProjection current =
        runs.computeIfAbsent(
            runId, _ -> context.runs().getOrDefault(runId, RunProjection.empty(runId)));
    boolean deleted = deletions.add(row, batch, current.row());
    if (deleted) {
      entries.markRunDeleted(id, row.sequenceNumber());
      runs.put(runId, RunProjection.empty(runId));
    } else if (isSkipped) {
      firstSkippedRows.putIfAbsent(id, row.sequenceNumber());
    } else {
      RunProjection after =
          UnreadableRows.read("run_view", runId.id(), () -> current.apply(batch)).orElse(current);
      runs.put(runId, after);
      notifications.apply(runId, batch, current, after);
      if (after.row().filter(it -> !it.labels().containsKey(ReplayMode.LABEL)).isPresent()) {
        actions.add(runId, row.sequenceNumber(), batch);
        samples.computeIfAbsent(runId, _ -> new ArrayList<>()).addAll(after.samples());
      }
    }
    erasures.add(row, batch);
    lostCalls.add(row, batch);
    entries.addRunRow(id, row.sequenceNumber(), batch, startedBy);
    if (!isSkipped) {
      subscriptions.apply(runId, batch);
    }
    wakes.put(id, WakeProjection.of(row.entityId(), row.sequenceNumber(), batch));
  }

  private void applySessionRow(StoredJournalRow row, SessionEventBatch batch) {
    SessionId session = SessionId.parse(row.entityId());
    headAdvances.add(Advance.to(row, batch.previous(), ""));
    references.add(row, batch.claims());
    spending.add(session, batch);
    lostCalls.add(row, batch);
    sessions.add(session, batch);
    wakes.put(row.persistenceId(), WakeProjection.of(row.entityId(), row.sequenceNumber(), batch));
    erasures.add(row, batch);
    if (AuditEntryExtractor.isAudited(batch)) {
      entries.addOtherRow(
          row.persistenceId(), row.sequenceNumber(), ChainLink.of(row.payload()).batch());
    }
  }

  /** Applies the row of any other entity, which affects only the audit trail and erasure. */
  private void applyOtherRow(StoredJournalRow row) {
    ChainLink link = ChainLink.of(row.payload());
    headAdvances.add(Advance.to(row, link.previous().orElse(""), ""));
    if (row.persistenceId().startsWith("conversation|")) {
      erasures.add(row, row.parse(ConversationEventBatch.class).batch());
    }
    entries.addOtherRow(row.persistenceId(), row.sequenceNumber(), link.batch());
  }

  List<Advance> headAdvances() {
    return headAdvances;
  }

  AuditEntryWriter entries() {
    return entries;
  }

  /** Writes all views except the audit entries. */
  void store(Connection connection, ContentKeyStore keys) throws SQLException {
    subscriptions.store(connection);
    new RunViewTables(connection).store(runRows);
    WakeProjection.store(connection, wakes.values());
    WakeProjection.pingIfAwaitingConsent(
        connection, runs.values().stream().flatMap(it -> it.row().stream()).toList());
    actions.store(connection, keys);
    spending.store(connection);
    lostCalls.store(connection, keys);
    sessions.store(connection);
    notifications.store(connection);
    references.store(connection);
    deletions.store(connection);
    erasures.store(connection);
    SkippedRunTable.add(connection, firstSkippedRows);
  }
}
