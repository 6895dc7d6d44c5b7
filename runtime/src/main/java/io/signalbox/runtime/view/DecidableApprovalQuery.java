package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.view.ViewQuery.ListDecidable;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.run.interpreter.authorization.ApprovalRules;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the open approvals that a principal can decide at a given time, earliest expiry first. */
final class DecidableApprovalQuery {
  private static final TypeReference<ApprovalView> VIEW = new TypeReference<>() {};
  private static final int BATCH_SIZE = 500;

  /** The maximum number of approvals examined for one page. Beyond it, a page may be short. */
  private static final int MAX_SCANNED = 10_000;

  private DecidableApprovalQuery() {}

  private record Candidate(PageCursor cursor, String namespace, Optional<ApprovalView> approval) {}

  static Reply page(Connection connection, ListDecidable query) throws SQLException {
    int size = Math.clamp(query.limit(), 1, PageQuery.MAX_SIZE);
    List<ApprovalView> found = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    PageCursor cursor =
        query.cursor().map(PageQuery::parseCursor).orElse(new PageCursor(Instant.EPOCH, ""));
    for (int read = 0; read < MAX_SCANNED; read += BATCH_SIZE) {
      List<Candidate> batch = readAfter(connection, query, cursor);
      for (Candidate it : batch) {
        if (found.size() == size) {
          return new Reply.Approvals(found, Optional.of(cursor.encode()), unreadable);
        }
        cursor = it.cursor();
        if (it.approval().isEmpty()) {
          unreadable.add(cursor.id());
        } else if (canDecide(query.by(), it, query.now())) {
          found.add(it.approval().get());
        }
      }
      if (batch.size() < BATCH_SIZE) {
        return new Reply.Approvals(found, Optional.empty(), unreadable);
      }
    }
    return new Reply.Approvals(found, Optional.of(cursor.encode()), unreadable);
  }

  private static boolean canDecide(Principal by, Candidate it, Instant now) {
    return by.rights().allowsIn(it.namespace(), "approval:decide")
        && ApprovalRules.checkMayDecide(it.approval().orElseThrow(), by, now).isEmpty();
  }

  private static List<Candidate> readAfter(
      Connection connection, ListDecidable query, PageCursor cursor) throws SQLException {
    Principal by = query.by();

    VisibilitySql.Condition visible = ApprovalQueries.visibleTo(by, "a");
    return Sql.query(
        connection,
        """
        select a.id, a.ends_at, a.body, r.namespace from approval_view a
        join run_view r on r.tenant = a.tenant and r.id = a.run
        where a.tenant = ? and a.status = 'open' and (a.ends_at, a.id) > (?, ?) and a.ends_at > ?
          and (? or a.asked = '{}' or a.asked && ?)
          and %s
        order by a.ends_at, a.id limit %d
        """
            .formatted(visible.sql(), BATCH_SIZE),
        row ->
            new Candidate(
                new PageCursor(Sql.instant(row, "ends_at"), row.getString("id")),
                row.getString("namespace"),
                UnreadableRows.read(
                    "approval_view",
                    row.getString("id"),
                    () -> ViewRows.fromJson(row.getString("body"), VIEW))),
        OwnerColumns.parameters(
            visible,
            by.tenant(),
            cursor.at(),
            cursor.id(),
            query.now(),
            by.localAdmin(),
            List.of(ApprovalQueries.namesOf(by))));
  }
}
