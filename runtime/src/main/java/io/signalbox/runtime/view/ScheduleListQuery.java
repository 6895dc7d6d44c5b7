package io.signalbox.runtime.view;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.view.ViewQuery.ListSchedules;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.ScheduleRow;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/** Reads pages of the list of schedules. */
final class ScheduleListQuery {
  private ScheduleListQuery() {}

  static Reply page(Connection connection, ListSchedules query) throws SQLException {
    PageQuery page = new PageQuery("schedule", "created_at", query.tenant());
    query
        .workflows()
        .ifPresent(it -> page.where("id = any (?)", (Object) it.toArray(String[]::new)));
    return page.read(
        connection,
        "namespace, name, version, kind, expression, next_at, last_at, last_run",
        query.limit(),
        query.cursor(),
        row ->
            new ScheduleRow(
                new WorkflowRef(
                    row.getString("namespace"), row.getString("name"), row.getString("version")),
                row.getString("kind"),
                row.getString("expression"),
                Sql.optionalInstant(row, "next_at"),
                Sql.optionalInstant(row, "last_at"),
                Sql.optionalText(row, "last_run")),
        (items, next, _) -> new Reply.Schedules(items, next));
  }
}
