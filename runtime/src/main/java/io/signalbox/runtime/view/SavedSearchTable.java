package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.view.Views.Search;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Stores one principal's saved searches for runs, which no other principal can see. */
record SavedSearchTable(Connection connection, Principal by) {
  private static final int MAX_PER_PRINCIPAL = 50;
  private static final TypeReference<Map<String, String>> QUERY = new TypeReference<>() {};

  List<Search> list() throws SQLException {
    return query(
        "select * from saved_search where tenant = ? and principal = ? order by title, id");
  }

  List<Search> save(Search search) throws SQLException {
    if (list().stream().filter(it -> !it.id().equals(search.id())).count() >= MAX_PER_PRINCIPAL) {
      throw RefusalException.conflict(
              "You can save at most " + MAX_PER_PRINCIPAL + " searches. Delete one first.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    String sql =
        """
        insert into saved_search (tenant, principal, id, title, query) values (?, ?, ?, ?, cast(? as jsonb))
        on conflict (tenant, principal, id) do update set title = excluded.title, query = excluded.query
        returning *
        """;
    return query(sql, search.id(), search.title(), ViewRows.toJson(search.query()));
  }

  List<Search> delete(String id) throws SQLException {
    return query(
        "delete from saved_search where tenant = ? and principal = ? and id = ? returning *", id);
  }

  private List<Search> query(String sql, String... parameters) throws SQLException {
    Sql.RowMapper<Search> mapper =
        row ->
            new Search(
                row.getString("id"),
                row.getString("title"),
                UnreadableRows.read(
                        "saved_search",
                        row.getString("id"),
                        () -> ViewRows.fromJson(row.getString("query"), QUERY))
                    .orElse(Map.of()));
    var owner = Stream.of(by.tenant(), OwnedNames.key(by.owner()));
    return Sql.query(
        connection, sql, mapper, Stream.concat(owner, Stream.of(parameters)).toArray());
  }
}
