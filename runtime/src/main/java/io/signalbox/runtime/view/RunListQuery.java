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
import java.util.Optional;

/** Reads pages of the list of runs. */
final class RunListQuery {
  private static final TypeReference<Map<String, String>> LABELS = new TypeReference<>() {};
  private static final TypeReference<List<String>> TEXTS = new TypeReference<>() {};

  /**
   * The starter and the cost are looked up for each page, so that a run stores neither twice. The
   * tenant is compared as an expression to keep the index by time out of the plan.
   */
  private static final String COLUMNS =
      """
      namespace, workflow, version, status, labels, ended_at, waiting_for,
      (select actor from audit_entry e
        where e.persistence_id = 'run|' || run_view.tenant || '|' || run_view.id
          and e.seq_nr = 1 and e.action = 'run.start' limit 1) as started_by,
      (select cast(sum(cost_micros) as bigint) from model_call c
        where c.run = run_view.id and c.tenant || '' = run_view.tenant) as cost_micros
      """;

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
        connection, COLUMNS, query.limit(), query.cursor(), RunListQuery::readRow, Reply.Runs::new);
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
        ViewRows.fromJson(row.getString("waiting_for"), TEXTS),
        Optional.ofNullable(row.getString("started_by")),
        Optional.ofNullable(row.getObject("cost_micros", Long.class)));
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
