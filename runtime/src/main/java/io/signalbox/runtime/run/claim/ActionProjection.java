package io.signalbox.runtime.run.claim;

import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.claim.ActionTable.Stored;
import io.signalbox.runtime.storage.CausedByColumn;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applies journal rows to the record of actions. It also adds the calls that their runs have sent
 * without a claim, because no decision depended on them.
 */
public final class ActionProjection {
  private static final String OPEN =
      "(%s or (report = 'pending' and delegates <> '{}'))".formatted(ActionTable.UNSETTLED);

  private final Map<RunId, TreeMap<Long, RunEventBatch>> journals = new HashMap<>();
  private final List<Sent> sent = new ArrayList<>();
  private final Set<RunId> withCalls = new HashSet<>();
  private final Set<RunId> newForks = new HashSet<>();
  private final Set<RunId> compensated = new HashSet<>();

  /** The first attempt of an action, or an attempt under another run's key, in this journal row. */
  private record Sent(RunId run, long row, RunEventBatch batch, RunEvent.CallDispatched event) {}

  /** Adds the next journal row of a run that is no replay. */
  public void add(RunId run, long row, RunEventBatch batch) {
    journals.computeIfAbsent(run, _ -> new TreeMap<>()).put(row, batch);
    for (RunEvent event : batch.facts()) {
      CallTimeline.callId(event).ifPresent(_ -> withCalls.add(run));
      if (event instanceof RunEvent.RunForked) {
        newForks.add(run);
      } else if (event instanceof RunEvent.CompensationCompleted && batch.copiedFrom().isEmpty()) {
        compensated.add(run);
      } else if (event instanceof RunEvent.CallDispatched it
          && batch.copiedFrom().isEmpty()
          && it.kind() == CallKind.TOOL
          && (it.attempt() == 1 || !ActionRow.runOf(it.key()).equals(run.id()))
          && it.risk().filter(risk -> risk != ToolRisk.READ).isPresent()
          && InternalTools.find(it.target()).isEmpty()
          && it.tool().filter(ClientTool::runsInClient).isEmpty()) {
        sent.add(new Sent(run, row, batch, it));
      }
    }
  }

  /** Stores the changes. The list of runs must be up to date, because it has their owners. */
  public void store(Connection connection, ContentKeyStore keys) throws SQLException {
    for (RunId run : compensated) {
      String sql = "insert into action_reversal_due (tenant, run) values (?, ?)";
      Sql.update(connection, sql, run.tenant(), run.id());
    }
    if (withCalls.isEmpty()) {
      return;
    }
    ActionTable table = new ActionTable(connection, keys);
    Map<String, Stored> rows = new HashMap<>();
    for (Stored stored : table.selectOfRuns(List.copyOf(withCalls), OPEN)) {
      Stored next = advance(table, stored);
      rows.put(stored.tenant() + "|" + stored.row().call().id(), next);
      // A call that was sent again may be back in the state that was corrected.
      if (!next.row().progress().correction().equals(stored.row().progress().correction())) {
        ActionCorrector.store(connection, stored.tenant(), next.row());
      }
    }
    List<Sent> unclaimed =
        sent.stream()
            .filter(
                it ->
                    Optional.ofNullable(rows.get(idOf(it)))
                        .flatMap(stored -> stored.row().progress().state())
                        .isEmpty())
            .toList();
    Map<RunId, Owner> owners =
        readOwners(connection, unclaimed.stream().map(Sent::run).collect(Collectors.toSet()));
    for (Sent it : unclaimed) {
      Owner owner = owners.get(it.run());
      boolean isFirst = it.event().attempt() == 1;
      Optional<ActionRow.Content> inherited =
          ActionRow.runOf(it.event().key()).equals(it.run().id())
              ? Optional.empty()
              : findInherited(connection, table, it);
      if (owner != null && (isFirst || inherited.isPresent())) {
        rows.put(idOf(it), advance(table, derive(it, owner, inherited)));
      }
    }
    table.advance(rows.values());
  }

  private static String idOf(Sent it) {
    return it.run().text() + "-" + it.event().id();
  }

  private static Stored derive(Sent it, Owner owner, Optional<ActionRow.Content> inherited) {
    ActionRow row =
        ActionRow.unclaimed(it.run().id(), owner, it.event(), inherited, it.batch().at());
    return new Stored(it.run().tenant(), row, it.row() - 1, 0, Optional.empty());
  }

  /** Returns the content of the call that a fork has sent again, and nothing for any other run. */
  private Optional<ActionRow.Content> findInherited(
      Connection connection, ActionTable table, Sent it) throws SQLException {
    String tenant = it.run().tenant();
    String key = it.event().key();
    if (!newForks.contains(it.run())
        && !Sql.exists(
            connection,
            "select source from run_fork where tenant = ? and run = ?",
            tenant,
            it.run().id())) {
      return Optional.empty();
    }
    return table
        .select("where tenant = ? and run = ? and id = ?", tenant, ActionRow.runOf(key), key)
        .stream()
        .map(source -> source.row().call().content())
        .findFirst()
        .or(() -> Optional.of(ActionRow.Content.NONE));
  }

  /** A row that has missed journal rows reads them. */
  private Stored advance(ActionTable table, Stored stored) throws SQLException {
    var journal =
        journals.getOrDefault(
            new RunId(stored.tenant(), stored.row().call().run()), new TreeMap<>());
    Stored next = stored;
    for (var row : journal.entrySet()) {
      next = row.getKey() == next.seenRow() + 1 ? next.after(row.getValue()) : next;
    }
    return journal.higherKey(next.seenRow()) == null
        ? next
        : table.catchUp(List.of(next)).getFirst();
  }

  private static Map<RunId, Owner> readOwners(Connection connection, Set<RunId> runs)
      throws SQLException {
    Map<RunId, Owner> owners = new HashMap<>();
    if (!runs.isEmpty()) {
      Sql.forEach(
          connection,
          """
          select v.* from unnest(cast(? as text[]), cast(? as text[])) wanted (tenant, id)
          cross join lateral (select tenant, id, coalesce(owner, ?) as owner, owner_team, end_user, caused_by
            from run_view where tenant = wanted.tenant and id = wanted.id offset 0) v
          """,
          row ->
              owners.put(
                  new RunId(row.getString("tenant"), row.getString("id")),
                  CausedByColumn.readOwner(row)),
          Sql.column(runs, RunId::tenant),
          Sql.column(runs, RunId::id),
          Owner.ADMINISTRATORS.principal());
    }
    return owners;
  }
}
