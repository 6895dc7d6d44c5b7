package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.IdempotencyStore;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.runtime.modelcall.store.CallTagEraser;
import io.signalbox.runtime.run.recording.ReplayTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/**
 * Removes a run's content from the tables that are not derived from its journal. The journal reader
 * removes it from the others. Every method is idempotent.
 */
record RunCopyTables(Connection connection, RunId run) {

  private static final String RESPONSES =
      "select ctid::text, status, body::text from idempotency"
          + " where tenant = ? and runs @> array[cast(? as text)] for update";

  /** Earlier versions do not record the runs, so any mention of the id counts. */
  private static final String LEGACY_RESPONSES =
      "select ctid::text, status, body::text from idempotency where tenant = ?"
          + " and runs is null and status is not null and strpos(body::text, ?) > 0 for update";

  /** PostgreSQL reads no field of a JSON document that has a null character anywhere. */
  private static final String IS_EMITTED =
      "emitted_by = '?' and coalesce(replace(body::text, '\\u0000', '\\u0020')::json #>> e.path::text[], '') = e.value";

  private static final String DELETE_EVENTS =
      """
      with erased (tenant, run) as (values (cast(? as text), cast(? as text))),
      given_up as (delete from dead_letter d using erased e where (d.tenant, d.emitted_by) = (e.tenant, e.run)),
      correlated as (delete from gathered g using erased e where (g.tenant, g.emitted_by) = (e.tenant, e.run)),
      gone as (delete from inbox i using erased e
        where (i.tenant, i.emitted_by) = (e.tenant, e.run) and i.emitted_by not in ('', '?') returning i.tenant, source, id)
      delete from delivery d using gone g where (d.tenant, d.source, d.event_id) = (g.tenant, g.source, g.id)
      """;

  /** Earlier versions do not record the emitting run. */
  private static final String DELETE_LEGACY_EVENTS =
      """
      with emitted as (select cast(? as text) as tenant, e.* from unnest(?, ?, ?, ?) e (source, id, path, value)),
      expected as (delete from delivery d using emitted e left join inbox i using (tenant, source, id)
        where (d.tenant, d.source, d.event_id) = (e.tenant, e.source, e.id) and (i.id is null or %1$s)),
      given_up as (delete from dead_letter d using emitted e
        where (d.tenant, d.source, d.event_id) = (e.tenant, e.source, e.id) and %1$s),
      correlated as (delete from gathered g using emitted e
        where (g.tenant, g.source, g.event_id) = (e.tenant, e.source, e.id) and %1$s)
      delete from inbox i using emitted e where (i.tenant, i.source, i.id) = (e.tenant, e.source, e.id) and %1$s
      """
          .formatted(IS_EMITTED);

  /** Each node drops a tenant's cached model responses when the tenant's catalog changes. */
  private static final String INVALIDATE_RESPONSE_CACHES =
      """
      update catalog_version c set version = version + 1 where tenant = ? and exists (
        select 1 from resource r where r.tenant = c.tenant and r.kind = ? and r.deleted_at is null)
      """;

  private record StoredResponse(String row, int status, String text) {}

  /** Removes the copies that neither an erased nor a deleted run may leave. */
  void removeCopies() throws SQLException {
    scrubResponses(RESPONSES, run.id());
    new ReplayTable(connection).erase(run);
    ExtensionEraser.enqueue(connection, run);

    Sql.update(
        connection, "delete from a2a_push where tenant = ? and task = ?", run.tenant(), run.id());
    String clearReviews =
        "update review_record set record = null, runs = '{}' where tenant = ? and runs @> array[?::text]";
    Sql.update(connection, clearReviews, run.tenant(), run.id());
    // The id of a lifecycle event begins with the run's, and its source ends with the tenant.
    String deleteLetters =
        "delete from lifecycle_dead_letter where starts_with(id, ?)"
            + " and strpos(event::text, ?) > 0 and strpos(event::text, ?) > 0";
    String source = "/" + run.tenant() + "\",\"type\":";
    Sql.update(
        connection, deleteLetters, run.id() + "-", "\"subject\":\"" + run.id() + "\"", source);
  }

  /** Removes what only an erasure reaches, such as the run's events and cached model responses. */
  void removeSharedCopies(Set<RunFootprint.EventId> emitted) throws SQLException {
    // This scan is too slow for retention, and such responses expire within a day.
    scrubResponses(LEGACY_RESPONSES, "\"" + run.id() + "\"");
    List<RunFootprint.EventId> events = List.copyOf(emitted);
    if (!events.isEmpty()) {
      var sources = Sql.column(events, RunFootprint.EventId::source);
      var ids = Sql.column(events, RunFootprint.EventId::id);
      var paths = Sql.column(events, RunFootprint.EventId::path);
      var values = Sql.column(events, RunFootprint.EventId::value);
      Sql.update(connection, DELETE_EVENTS, run.tenant(), run.id());
      Sql.update(connection, DELETE_LEGACY_EVENTS, run.tenant(), sources, ids, paths, values);
    }
    Sql.update(connection, INVALIDATE_RESPONSE_CACHES, run.tenant(), ModelRoute.KIND);
    CallTagEraser.erase(connection, run);
  }

  /** The key stays in use, so that a repeated request is not executed again. */
  private void scrubResponses(String query, String mention) throws SQLException {
    for (StoredResponse stored :
        Sql.query(
            connection,
            query,
            row ->
                new StoredResponse(
                    row.getString("ctid"), row.getInt("status"), row.getString("body")),
            run.tenant(),
            mention)) {
      JsonNode old =
          UnreadableRows.read(
                  "idempotency", run.text(), () -> Sql.parseJson(stored.text(), JsonNode.class))
              .orElseGet(Json::object);
      boolean isRunView =
          old.at("/body/id").asText().equals(run.id()) && old.path("body").has("workflow");
      String update =
          "update idempotency set status = ?, body = cast(? as json), runs = '{}'"
              + " where ctid = cast(? as tid)";
      String body = (isRunView ? idAndStatus(old) : gone()).toString();
      Sql.update(connection, update, isRunView ? stored.status() : 410, body, stored.row());
    }
  }

  private static JsonNode idAndStatus(JsonNode old) {
    ObjectNode response = Json.object();
    response.set("headers", old.path("headers"));
    return response.set("body", ((ObjectNode) old.get("body")).retain("id", "status"));
  }

  /** The HTTP module replays a response with this field as an error. */
  private JsonNode gone() {
    return Json.object().put(IdempotencyStore.ERASED_RUN_FIELD, run.id());
  }
}
