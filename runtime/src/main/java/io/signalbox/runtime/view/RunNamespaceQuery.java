package io.signalbox.runtime.view;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.FindNamespaces;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/** Looks up the workflows and owners of individual runs, and the owners of large values. */
final class RunNamespaceQuery {
  private RunNamespaceQuery() {}

  static Reply of(Connection connection, FindNamespaces query) throws SQLException {
    Map<String, WorkflowRef> workflows = new HashMap<>();
    Map<String, Owner> owners = new HashMap<>();
    Sql.forEach(
        connection,
        "select id, namespace, workflow, version, "
            + OwnerColumns.NAMES
            + " from any_run where tenant = ? and id = any (?)",
        row -> {
          workflows.put(
              row.getString("id"),
              new WorkflowRef(
                  row.getString("namespace"), row.getString("workflow"), row.getString("version")));
          owners.put(row.getString("id"), OwnerColumns.read(row));
        },
        query.tenant(),
        query.runs().toArray(String[]::new));
    return new Reply.Namespaces(workflows, owners);
  }

  /** A conversation's ID names its run at the same position as a run's own ID does. */
  static Reply ofBlob(Connection connection, ViewQuery.FindBlobOwners query) throws SQLException {
    return new Reply.Owners(
        Sql.query(
            connection,
            """
            with holder as (select tenant, persistence_id as id from blob_reference where tenant = ? and digest = ?)
            select owner, owner_team, end_user from holder h
              join run_view r on r.tenant = h.tenant and r.id = split_part(h.id, '|', 3)
              where split_part(h.id, '|', 1) in ('run', 'conversation')
            union
            select owner, owner_team, end_user from holder h
              join session_view s on s.tenant = h.tenant and s.agent = split_part(h.id, '|', 3)
                and s.id = substring(h.id from '^(?:[^|]*[|]){3}(.*)$')
              where starts_with(h.id, 'session|')
            limit 5000
            """,
            OwnerColumns::read,
            query.tenant(),
            query.digest()));
  }
}
