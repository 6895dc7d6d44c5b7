package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.function.Predicate;

/** Reads a gateway's problems, and brings the monitor's work forward while it waits for them. */
record ProblemWatcher(LiveGateway gateway) {
  private static final String PENDING =
      """
      select from call_stage union all select from call_sample union all select from problem_check
      union all select from refused_request union all select from notification where state = 'due'
      union all select from event_journal_live j, view_offset o where o.name = 'views' and (j.xid, j.ordering) > (o.xid, o.ordering)
      """;

  List<JsonNode> list(String filter) throws Exception {
    JsonNode page = gateway.client().get("/v1/problems?" + filter).expect(200).json();
    return page.path("items").valueStream().toList();
  }

  /** Waits until the filter selects exactly one problem, and that meets the condition. */
  JsonNode await(String filter, Predicate<JsonNode> condition) throws Exception {
    return Eventually.get(
            "one problem matches " + filter,
            () -> {
              hurry();
              return list(filter);
            },
            it -> it.size() == 1 && condition.test(it.getFirst()))
        .getFirst();
  }

  /** Waits until every run has been examined, and every notice has been sent. */
  void awaitIdle() throws Exception {
    Eventually.get(
        "the monitor has caught up",
        () -> {
          hurry();
          return gateway.database().database().callBlocking(it -> Sql.exists(it, PENDING));
        },
        it -> !it);
  }

  void sql(String text) {
    gateway.database().database().callOrRefuse(it -> Sql.update(it, text));
  }

  private void hurry() {
    String isFree = " where pg_try_advisory_xact_lock(hashtext('signalbox.problems'))";
    sql("update call_sample set queued_at = 'epoch'" + isFree);
    sql("update problem_check set due = 'epoch'" + isFree);
  }
}
