package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.view.ViewQuery.ListRuns;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.RunRow;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads pages of the list of runs. */
final class RunListQuery {
  private static final TypeReference<Map<String, String>> LABELS = new TypeReference<>() {};
  private static final TypeReference<List<String>> TEXTS = new TypeReference<>() {};

  private RunListQuery() {}

  static Reply page(Connection connection, ListRuns query) throws SQLException {
    PageQuery page = new PageQuery("run_view", "started_at", query.tenant());
    query.status().ifPresent(status -> page.where("status = ?", validateStatus(status)));
    query.namespace().ifPresent(namespace -> page.where("namespace = ?", namespace));
    query.workflow().ifPresent(workflow -> page.where("workflow = ?", workflow));
    query.label().ifPresent(label -> page.where("labels @> cast(? as jsonb)", parseLabel(label)));
    query
        .text()
        .map(text -> text.strip().toLowerCase(Locale.ROOT))
        .filter(text -> !text.isEmpty())
        .ifPresent(text -> page.where("search like ?", likePattern(text)));
    query.from().ifPresent(from -> page.where("started_at >= ?", from));
    query.to().ifPresent(to -> page.where("started_at < ?", to));
    query
        .waitingFor()
        .ifPresent(
            kind ->
                page.where(
                    "ended_at is null and exists (select from"
                        + " jsonb_array_elements_text(waiting_for) w where starts_with(w, ?))",
                    kind + " "));
    if (!query.hidden()) {
      page.where("not hidden");
    }
    return page.read(
        connection,
        "namespace, workflow, version, status, labels, ended_at, waiting_for",
        query.limit(),
        query.cursor(),
        RunListQuery::readRow,
        Reply.Runs::new);
  }

  /**
   * Builds a LIKE pattern, because the planner can estimate its selectivity but not that of a
   * function.
   */
  private static String likePattern(String text) {
    return "%" + text.replaceAll("([\\\\%_])", "\\\\$1") + "%";
  }

  private static RunRow readRow(ResultSet row) throws SQLException {
    return new RunRow(
        row.getString("id"),
        row.getString("namespace"),
        row.getString("workflow"),
        row.getString("version"),
        row.getString("status"),
        ViewRows.fromJson(row.getString("labels"), LABELS),
        ViewRows.instant(row, "started_at"),
        ViewRows.optionalInstant(row, "ended_at"),
        ViewRows.fromJson(row.getString("waiting_for"), TEXTS));
  }

  private static String validateStatus(String text) {
    List<String> known = Arrays.stream(RunStatus.values()).map(RunStatus::text).toList();
    if (known.contains(text)) {
      return text;
    }
    throw InvalidQueryException.of("/status", "must be one of " + String.join(", ", known));
  }

  private static String parseLabel(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw InvalidQueryException.of("/label", "must be KEY=VALUE");
    }
    return Json.object().put(text.substring(0, equals), text.substring(equals + 1)).toString();
  }
}
