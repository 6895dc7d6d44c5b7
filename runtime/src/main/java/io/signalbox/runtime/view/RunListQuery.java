package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import com.google.common.collect.Maps;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.view.RunSubject;
import io.signalbox.protocol.view.Views.Page;
import io.signalbox.protocol.view.Views.RunFilter;
import io.signalbox.protocol.view.Views.RunRow;
import io.signalbox.protocol.view.Views.ScheduledRun;
import io.signalbox.runtime.storage.CausedByColumn;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads pages of the list of runs. */
public final class RunListQuery {
  /** Selects the agent, tool or model that a built-in workflow calls, for a row of run_view. */
  public static final String TARGET =
      """
      case when namespace = 'signalbox' and workflow in ('ask-agent', 'call-tool') then (select target from audit_entry e
        where e.persistence_id = 'run|' || run_view.tenant || '|' || run_view.id
          and e.action in ('agent.call', 'tool.call') order by e.seq_nr limit 1) end as called
      """;

  private static final TypeReference<Map<String, String>> LABELS = new TypeReference<>() {};
  private static final TypeReference<List<String>> TEXTS = new TypeReference<>() {};

  /** The tenant is compared as an expression to keep the index by time out of the plan. */
  private static final String COST =
      """
      (select cast(sum(cost_micros) as bigint) from model_call c
        where c.run = run_view.id and c.tenant || '' = run_view.tenant)
      """;

  /** The starter and the cost are looked up for each page, so that a run stores neither twice. */
  private static final String COLUMNS =
      """
      namespace, workflow, version, status, labels, ended_at, waiting_for, owner, owner_team, end_user,
      coalesce((select actor from audit_entry e
        where e.persistence_id = 'run|' || run_view.tenant || '|' || run_view.id
          and e.seq_nr = 1 and e.action = 'run.start' limit 1),
        case when (namespace, workflow) = ('signalbox', 'ask-model') then owner end) as started_by,
      (select caused_by from run_view r where (r.tenant, r.id) = (run_view.tenant, run_view.id)) as caused_by,
      %s as cost_micros, %s
      """
          .formatted(COST, TARGET);

  /** The orders besides that of time. A run that has not ended has no duration yet. */
  private static final Map<String, String> SORT_VALUES =
      Map.of("costMicros", COST, "duration", "extract(epoch from ended_at - started_at) * 1000000");

  /** Only an evaluation may start a run with such an ID. */
  private static final String TRIAL_ID = "^eval-[0-9a-f]{24}-(b[0-9]{1,15}-)?t[0-9]";

  /** All other labels are content, which a filter must not reveal. */
  private static final String PARENT_LABEL = "parent=";

  private static final int RUN_NUMBER_LENGTH = 8;
  private static final Pattern END_OF_CALL_ID = Pattern.compile("[0-9a-f-]{8,}");
  private static final Pattern RESPONSE_ID = Pattern.compile("(?:chatcmpl-|msg_|resp_)(.+)");

  static Page<RunRow> page(
      Connection connection, RunFilter query, List<String> namespaces, ListRequest request)
      throws SQLException {
    PageQuery page = new PageQuery("run_view", "started_at", query.tenant());
    page.where(OwnerColumns.SQL.listed(query.visibility()));
    if (!namespaces.contains("*")) {
      page.where("namespace like any (cast(? as text[]))", Sql.toLikePatterns(namespaces));
    }
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(query.visibility());
    if (query.label().filter(it -> !it.startsWith(PARENT_LABEL)).isPresent()) {
      page.where(searchable);
    }
    query.status().ifPresent(status -> page.where("status = ?", validateStatus(status)));
    query.namespace().ifPresent(namespace -> page.where("namespace = ?", namespace));
    query.workflow().ifPresent(workflow -> page.where("workflow = ?", workflow));
    if (query.label().isPresent()) {
      Sql.forceCustomPlans(connection); // A generic plan reads all runs to find a rare label.
      page.where("labels @> cast(? as jsonb)", parseLabel(query.label().get()));
    }
    Optional<String> text =
        query.text().map(it -> it.strip().toLowerCase(Locale.ROOT)).filter(it -> !it.isEmpty());
    List<String> calls =
        text.isPresent() ? findRunsOfCall(connection, query.tenant(), text.get()) : List.of();
    if (!calls.isEmpty()) {
      page.where("id = ?", calls.getFirst());
    } else {
      text.ifPresent(
          it ->
              page.where(
                  "search like ? and (lower(id || ' ' || namespace || '/' || workflow) like ? or "
                      + searchable.sql()
                      + ")",
                  OwnerColumns.parameters(searchable, likePattern(it), likePattern(it))));
    }
    String isAffected =
        "id in (select run from problem_occurrence where problem = ? and tenant = ?)";
    query.problem().ifPresent(it -> page.where(isAffected, it, query.tenant()));
    query.from().ifPresent(from -> page.where("started_at >= ?", from));
    query.to().ifPresent(to -> page.where("started_at < ?", to));
    if (query.waitingFor().equals(Optional.of("outcome"))) {
      // A call can wait for a person after its run has ended. This condition selects their index.
      page.where("jsonb_path_exists(waiting_for, '$[*] ? (@ starts with \"outcome \")')");
    }
    String waitsForKind =
        "ended_at is null and exists (select from"
            + " jsonb_array_elements_text(waiting_for) w where starts_with(w, ?))";
    var waitKind = query.waitingFor().filter(kind -> !kind.equals("outcome"));
    waitKind.ifPresent(kind -> page.where(waitsForKind, kind + " "));
    if (query.waitingFor().equals(Optional.of(ConsentWait.KIND))) {
      // The console's home page asks for these, and this condition selects their index.
      page.where("jsonb_path_exists(waiting_for, '$[*] ? (@ starts with \"connection \")')");
    }
    if (!query.trials()) {
      page.where("id !~ ?", TRIAL_ID);
    }
    if (!query.hidden() && calls.isEmpty()) {
      // The end of its id, which the console shows as its number, finds a hidden run too.
      text.filter(it -> it.length() >= RUN_NUMBER_LENGTH)
          .ifPresentOrElse(
              it -> page.where("(not hidden or right(id, ?) = ?)", it.length(), it),
              () -> page.where("not hidden"));
    }
    if (query.hidden()
        || !calls.isEmpty()
        || text.filter(END_OF_CALL_ID.asMatchPredicate()).isPresent()) {
      Sql.forceCustomPlans(connection);
      page.include("logged_run");
    }
    Sql.RowMapper<RunRow> mapper = row -> readRow(row, query.visibility());
    Optional<String> value = request.order().map(it -> SORT_VALUES.get(it.field()));
    return value.isPresent()
        ? page.readSorted(connection, COLUMNS, value.get(), request, mapper)
        : page.read(connection, COLUMNS, request, mapper);
  }

  /** Looks among each workflow's newest runs, so that many runs by hand cost no more. */
  static Map<WorkflowRef, List<ScheduledRun>> ofSchedules(
      Connection connection, String tenant, Visibility visibility, List<WorkflowRef> schedules)
      throws SQLException {
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
    String sql =
        """
        select s.namespace, s.name, r.id, r.status, r.started_at, r.waiting_for
        from unnest(cast(? as text[]), cast(? as text[])) w (namespace, name)
        join schedule s on (s.tenant, s.namespace, s.name) = (?, w.namespace, w.name),
        lateral (select * from (
            (select id, status, started_at, waiting_for, owner, owner_team, end_user from run_view v
              where (v.tenant, v.namespace, v.workflow) = (s.tenant, s.namespace, s.name) order by started_at desc limit 100)
            union select id, status, started_at, waiting_for, owner, owner_team, end_user from run_view v where (v.tenant, v.id) = (s.tenant, s.last_run)) recent
          where id ~ '^at-[0-9a-f-]{36}$' and %s order by started_at desc limit 5) r
        order by r.started_at desc
        """
            .formatted(listed.sql());
    Map<List<String>, List<ScheduledRun>> found = new HashMap<>();
    Sql.forEach(
        connection,
        sql,
        row ->
            found
                .computeIfAbsent(
                    List.of(row.getString("namespace"), row.getString("name")),
                    _ -> new ArrayList<>())
                .add(
                    new ScheduledRun(
                        row.getString("id"),
                        row.getString("status"),
                        Sql.instant(row, "started_at"),
                        ViewRows.fromJson(row.getString("waiting_for"), TEXTS))),
        OwnerColumns.parameters(
            listed,
            Sql.column(schedules, WorkflowRef::namespace),
            Sql.column(schedules, WorkflowRef::name),
            tenant));
    return Maps.toMap(
        schedules, it -> found.getOrDefault(List.of(it.namespace(), it.name()), List.of()));
  }

  /** Finds the run of a model call by its id in the call log or in the client's response. */
  private static List<String> findRunsOfCall(Connection connection, String tenant, String id)
      throws SQLException {
    Matcher response = RESPONSE_ID.matcher(id);
    String run = response.matches() ? response.group(1) : "";
    return Sql.query(
        connection,
        """
        select run from model_call where tenant = ? and id = ? and run is not null
        union all select id from run_view where tenant = ? and id = ? and hidden
        union all select id from logged_call where tenant = ? and id = ?
        """,
        row -> row.getString("run"),
        tenant,
        id,
        tenant,
        run,
        tenant,
        response.matches() ? run : id);
  }

  /**
   * Builds a LIKE pattern, because the planner can estimate its selectivity but not that of a
   * function.
   */
  private static String likePattern(String text) {
    return "%" + text.replaceAll("([\\\\%_])", "\\\\$1") + "%";
  }

  private static RunRow readRow(ResultSet row, Visibility visibility) throws SQLException {
    Owner owner = OwnerColumns.read(row);
    return new RunRow(
        row.getString("id"),
        row.getString("namespace"),
        row.getString("workflow"),
        row.getString("version"),
        row.getString("status"),
        visibility.listsContentOf(owner)
            ? ViewRows.fromJson(row.getString("labels"), LABELS)
            : Map.of(),
        Sql.instant(row, "started_at"),
        Sql.optionalInstant(row, "ended_at"),
        ViewRows.fromJson(row.getString("waiting_for"), TEXTS),
        Sql.optionalText(row, "started_by"),
        Optional.ofNullable(row.getObject("cost_micros", Long.class)),
        owner.withCausedBy(CausedByColumn.read(row)),
        readSubject(row));
  }

  /** Reads the subject from a row that has the workflow and the {@link #TARGET}. */
  public static RunSubject readSubject(ResultSet row) throws SQLException {
    return RunSubject.of(
        row.getString("namespace"), row.getString("workflow"), Sql.optionalText(row, "called"));
  }

  private static String validateStatus(String text) {
    List<String> known = Arrays.stream(RunStatus.values()).map(RunStatus::text).toList();
    if (known.contains(text)) {
      return text;
    }
    throw PageQuery.invalid("/status", "must be one of " + String.join(", ", known));
  }

  private static String parseLabel(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw PageQuery.invalid("/label", "must be KEY=VALUE");
    }
    return Json.object().put(text.substring(0, equals), text.substring(equals + 1)).toString();
  }
}
