package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRules;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.view.Views.Page;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the lists of approvals. */
final class ApprovalQueries {
  private static final TypeReference<ApprovalView> VIEW = new TypeReference<>() {};
  private static final List<String> STATUSES =
      List.of("open", "approved", "rejected", "expired", "withdrawn");

  private static final int BATCH_SIZE = 500;

  /**
   * The maximum number of approvals examined for one decidable page. Beyond it, a page may be
   * short.
   */
  private static final int MAX_SCANNED = 10_000;

  private record Candidate(PageCursor cursor, String namespace, Optional<ApprovalView> approval) {}

  static Page<ApprovalView> page(
      Connection connection,
      Principal by,
      Optional<String> status,
      Optional<String> run,
      int limit,
      Optional<String> cursor)
      throws SQLException {
    PageQuery page = new PageQuery("approval_view", "requested_at", by.tenant());
    page.where(visibleTo(by, "approval_view"));
    status.ifPresent(it -> page.where("status = ?", validateStatus(it)));
    run.ifPresent(it -> page.where("run = ?", it));
    return page.read(connection, "body", limit, cursor, ApprovalQueries::readView, Page::new);
  }

  /**
   * Selects the approvals of the runs that the principal may read. It also selects those that ask
   * the principal, unless its request is confined to an end user.
   */
  static VisibilitySql.Condition visibleTo(Principal by, String table) {
    Visibility visibility = Visibility.of(by);
    VisibilitySql.Condition readable = OwnerColumns.SQL.readable(visibility);
    List<String> asked =
        visibility.caller().endUser().isEmpty() ? by.approverNames().toList() : List.of();
    return visibility.ignoresOwners()
        ? readable
        : new VisibilitySql.Condition(
            "(%1$s.asked && cast(? as text[]) or exists (select from run_view o where o.tenant = %1$s.tenant and o.id = %1$s.run and %2$s))"
                .formatted(table, readable.sql()),
            List.of(OwnerColumns.parameters(readable, asked)));
  }

  static Optional<ApprovalView> find(Connection connection, String tenant, String id)
      throws SQLException {
    PageQuery page = new PageQuery("approval_view", "requested_at", tenant);
    page.where("id = ?", id);
    return page.read(
        connection,
        "body",
        1,
        Optional.empty(),
        ApprovalQueries::readView,
        (items, _, _) -> items.stream().findFirst());
  }

  private static ApprovalView readView(ResultSet row) throws SQLException {
    return ViewRows.fromJson(row.getString("body"), VIEW);
  }

  private static String validateStatus(String text) {
    if (STATUSES.contains(text)) {
      return text;
    }
    throw PageQuery.invalid("/status", "must be one of " + String.join(", ", STATUSES));
  }

  /**
   * Lists the open approvals that a principal can decide at a given time, earliest expiry first.
   */
  static Page<ApprovalView> decidable(
      Connection connection, Principal by, Instant now, int limit, Optional<String> after)
      throws SQLException {
    int size = Math.clamp(limit, 1, PageQuery.MAX_SIZE);
    List<ApprovalView> found = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    PageCursor cursor = after.map(PageQuery::parseCursor).orElse(new PageCursor(Instant.EPOCH, ""));
    for (int read = 0; read < MAX_SCANNED; read += BATCH_SIZE) {
      List<Candidate> batch = readAfter(connection, by, now, cursor);
      for (Candidate it : batch) {
        if (found.size() == size) {
          return new Page<>(found, Optional.of(cursor.encode()), unreadable);
        }
        cursor = it.cursor();
        if (it.approval().isEmpty()) {
          unreadable.add(cursor.id());
        } else if (canDecide(by, it, now)) {
          found.add(it.approval().get());
        }
      }
      if (batch.size() < BATCH_SIZE) {
        return new Page<>(found, Optional.empty(), unreadable);
      }
    }
    return new Page<>(found, Optional.of(cursor.encode()), unreadable);
  }

  private static boolean canDecide(Principal by, Candidate it, Instant now) {
    return by.rights().allowsIn(it.namespace(), "approval:decide")
        && ApprovalRules.checkMayDecide(it.approval().orElseThrow(), by, now).isEmpty();
  }

  private static List<Candidate> readAfter(
      Connection connection, Principal by, Instant now, PageCursor cursor) throws SQLException {
    VisibilitySql.Condition visible = visibleTo(by, "a");
    var names = by.approverNames().toList();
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
                UnreadableRows.read("approval_view", row.getString("id"), () -> readView(row))),
        OwnerColumns.parameters(
            visible, by.tenant(), cursor.at(), cursor.id(), now, by.localAdmin(), names));
  }
}
