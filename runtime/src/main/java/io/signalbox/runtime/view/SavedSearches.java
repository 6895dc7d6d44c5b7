package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.Search;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores one principal's saved searches for runs, which no other principal can see. */
record SavedSearches(Connection connection, Principal by) {
  private static final int MOST = 50;
  private static final TypeReference<Map<String, String>> QUERY = new TypeReference<>() {};

  Reply.Searches all() throws SQLException {
    return new Reply.Searches(
        searches(
            "select * from saved_search where tenant = ? and principal = ? order by title, id"));
  }

  Reply save(Search search) throws SQLException {
    if (all().items().stream().filter(it -> !it.id().equals(search.id())).count() >= MOST) {
      return new Reply.Refused(
          new Refusal.Conflict("You can save at most " + MOST + " searches. Delete one first.")
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    searches(
        """
        insert into saved_search (tenant, principal, id, title, query) values (?, ?, ?, ?, cast(? as jsonb))
        on conflict (tenant, principal, id) do update set title = excluded.title, query = excluded.query
        returning *
        """,
        search.id(),
        search.title(),
        Rows.text(search.query()));
    return all();
  }

  Reply forget(String id) throws SQLException {
    searches(
        "delete from saved_search where tenant = ? and principal = ? and id = ? returning *", id);
    return all();
  }

  private List<Search> searches(String sql, String... more) throws SQLException {
    return Rows.all(
        connection,
        sql,
        statement -> {
          statement.setString(1, by.tenant());
          statement.setString(2, by.id());
          for (int i = 0; i < more.length; i++) {
            statement.setString(3 + i, more[i]);
          }
        },
        row ->
            new Search(
                row.getString("id"),
                row.getString("title"),
                Rows.json(row.getString("query"), QUERY)));
  }
}
