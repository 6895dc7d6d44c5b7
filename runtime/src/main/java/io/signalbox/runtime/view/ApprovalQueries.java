package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.view.ViewQuery.GetApproval;
import io.signalbox.protocol.view.ViewQuery.ListApprovals;
import io.signalbox.protocol.view.ViewQuery.Reply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Reads pages of the list of approvals. */
final class ApprovalQueries {
  private static final TypeReference<ApprovalView> VIEW = new TypeReference<>() {};
  private static final List<String> STATUSES =
      List.of("open", "approved", "rejected", "expired", "withdrawn");

  private ApprovalQueries() {}

  static Reply page(Connection connection, ListApprovals query) throws SQLException {
    PageQuery page = new PageQuery("approval_view", "requested_at", query.tenant());
    query.status().ifPresent(status -> page.where("status = ?", validateStatus(status)));
    return page.read(
        connection,
        "body",
        query.limit(),
        query.cursor(),
        row -> ViewRows.fromJson(row.getString("body"), VIEW),
        Reply.Approvals::new);
  }

  static Reply get(Connection connection, GetApproval query) throws SQLException {
    PageQuery page = new PageQuery("approval_view", "requested_at", query.tenant());
    page.where("id = ?", query.id());
    return page.read(
        connection,
        "body",
        1,
        Optional.empty(),
        row -> ViewRows.fromJson(row.getString("body"), VIEW),
        Reply.Approvals::new);
  }

  private static String validateStatus(String text) {
    if (STATUSES.contains(text)) {
      return text;
    }
    throw InvalidQueryException.of("/status", "must be one of " + String.join(", ", STATUSES));
  }
}
