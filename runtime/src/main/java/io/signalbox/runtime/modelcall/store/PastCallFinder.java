package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore.PastCall;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** Finds the earlier requests and responses that a client or a run refers to. Methods block. */
record PastCallFinder(Database database, ContentKeyStore keys) {
  /**
   * Erasure clears a call's client keys. This also excludes a call that was logged after its
   * erasure, and one whose erasure the cleaner has yet to carry out.
   */
  private static final String NOT_ERASED =
      """
      (select true from model_request r
        where r.thread = model_call.thread and r.digest = model_call.request limit 1)
      and (select true from model_cleanup c where c.tenant = model_call.tenant
        and c.run = model_call.run and c.reason <> 'unstarted' limit 1) is null
      """;

  Optional<ClientRequest> loadRequest(String tenant, Owner owner, StoredRequest reference) {
    return database.callOrRefuse(connection -> loadRequest(connection, tenant, owner, reference));
  }

  private Optional<ClientRequest> loadRequest(
      Connection connection, String tenant, Owner owner, StoredRequest reference)
      throws SQLException {
    Optional<UUID> thread = ThreadDigests.parse(reference.thread());
    Optional<UUID> digest = ThreadDigests.parse(reference.digest());
    if (thread.isEmpty()
        || digest.isEmpty()
        || !Sql.exists(
            connection,
            "select 1 from model_thread where id = ? and tenant = ? and caller = ? and coalesce(end_user, '') = ?",
            thread.get(),
            tenant,
            ColumnArrays.storable(owner.principal()),
            owner.endUser().orElse(""))) {
      return Optional.empty();
    }
    Optional<ThreadContentReader> reader = ThreadContentReader.open(connection, keys, thread.get());
    return reader.isEmpty() ? Optional.empty() : reader.get().loadRequest(digest.get());
  }

  Optional<JsonNode> loadResponse(String tenant, String thread, String responseId) {
    UUID key = CallInsert.responseKey(tenant, thread, responseId);
    SqlConditions where = CallInsert.withResponse(tenant, thread, responseId);
    String sql =
        "update model_call set response_held = null where response_key = ? and response_held";
    return findRecent(
            it -> {
              var found = ThreadContentReader.findResponse(it, keys, where, true);
              Sql.update(it, sql, key);
              return found;
            })
        .map(CallLog.PastResponse::body);
  }

  Optional<PastCall> findByClientId(String tenant, Owner owner, String clientId) {
    return findRecent(
        connection -> {
          Optional<ModelCallRecord> call = findCall(connection, tenant, owner, clientId);
          if (call.isEmpty()) {
            return Optional.empty();
          }
          Optional<StoredRequest> request = call.get().request();
          Optional<ClientRequest> sent =
              request.isEmpty()
                  ? Optional.empty()
                  : loadRequest(connection, tenant, owner, request.get());
          SqlConditions where = new SqlConditions(tenant).and("id = ?", call.get().id());
          var response = ThreadContentReader.findResponse(connection, keys, where, false);
          return Optional.of(
              new PastCall(call.get(), sent, response.map(CallLog.PastResponse::body)));
        });
  }

  /** Looks again after a miss, because the call log may not have applied the call yet. */
  private <T> Optional<T> findRecent(Database.Work<Optional<T>> search) {
    var found = database.callOrRefuse(search);
    if (found.isPresent()) {
      return found;
    }
    CallLogBarrier.await(database);
    return database.callOrRefuse(search);
  }

  List<String> findUnknownClientIds(String tenant, Owner owner, List<String> clientIds) {
    List<String> unknown = findUnlisted(tenant, owner, clientIds);
    if (unknown.isEmpty()) {
      return unknown;
    }
    CallLogBarrier.await(database);
    return findUnlisted(tenant, owner, unknown);
  }

  private List<String> findUnlisted(String tenant, Owner owner, List<String> clientIds) {
    Function<String, UUID> key = id -> CallInsert.clientKey(tenant, owner, id);
    var wanted = ColumnArrays.literal(clientIds.stream().map(key));
    var where =
        new SqlConditions(tenant).and(NOT_ERASED).and("client_keys && cast(? as uuid[])", wanted);
    String sql = "select unnest(client_keys) as key from model_call where %s";
    Set<UUID> known =
        database.callOrRefuse(
            connection -> {
              Sql.forceCustomPlans(connection);
              return Set.copyOf(
                  where.query(connection, sql, row -> row.getObject("key", UUID.class)));
            });
    return clientIds.stream().filter(id -> !known.contains(key.apply(id))).toList();
  }

  Optional<ModelCallRecord> findCall(String tenant, Owner owner, String clientId) {
    return findRecent(it -> findCall(it, tenant, owner, clientId));
  }

  private static Optional<ModelCallRecord> findCall(
      Connection connection, String tenant, Owner owner, String clientId) throws SQLException {
    UUID key = CallInsert.clientKey(tenant, owner, clientId);
    var where = new SqlConditions(tenant).and(NOT_ERASED);
    return ModelCallRows.findNewest(
        connection, where.and("client_keys @> array[cast(? as uuid)]", key));
  }
}
