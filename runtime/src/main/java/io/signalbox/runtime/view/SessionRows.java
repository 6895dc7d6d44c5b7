package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionJournals;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityRows;
import io.signalbox.runtime.storage.Sql;
import java.util.ArrayList;
import java.util.List;

/** Reads the rows of sessions directly from the journal. */
public record SessionRows(Database database, ContentKeys keys) implements SessionJournals {
  private static final int PAGE = 200;

  @Override
  public List<SessionTurn> after(SessionId session, long rows) {
    String id = "session|" + session.text();
    return database.orBusy(
        c -> {
          OpenRows open = new OpenRows(keys, c);
          List<SessionTurn> turns = new ArrayList<>();
          for (byte[] row : EntityRows.from(c, id, rows + 1, PAGE)) {
            turns.add(open.turn(id, row, SessionTurn.class));
          }
          return turns;
        });
  }

  @Override
  public List<SessionFact> about(Brief.Point message) {
    RunId run =
        new RunId(
            message.session().tenant(), message.key().substring(0, message.key().lastIndexOf('-')));
    return database
        .orBusy(c -> new RunJournal(c, keys, run).exchange(message.session(), message.key(), PAGE))
        .stream()
        .flatMap(it -> it.facts().stream())
        .filter(it -> it.key().equals(message.key()))
        .toList();
  }

  @Override
  public List<Halted> halted(String tenant) {
    return database.orBusy(
        c ->
            Sql.all(
                c,
                "select agent, id, why, since from halted_session where tenant = ? order by since"
                    + " limit 500",
                row ->
                    new Halted(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        Rows.instant(row, "since")),
                tenant));
  }
}
