package io.signalbox.runtime.view;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.view.ViewQuery.FindNamespaces;
import io.signalbox.protocol.view.ViewQuery.Reply;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;

/** Looks up the namespaces and workflows of individual runs. */
final class RunNamespaceQuery {
  private RunNamespaceQuery() {}

  static Reply of(Connection connection, FindNamespaces query) throws SQLException {
    return new Reply.Namespaces(
        ViewRows.query(
                connection,
                "select id, namespace, workflow, version from run_view where tenant = ? and id = any (?)",
                statement -> {
                  statement.setString(1, query.tenant());
                  statement.setArray(2, connection.createArrayOf("text", query.runs().toArray()));
                },
                row ->
                    Map.entry(
                        row.getString(1),
                        new WorkflowRef(row.getString(2), row.getString(3), row.getString(4))))
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }
}
