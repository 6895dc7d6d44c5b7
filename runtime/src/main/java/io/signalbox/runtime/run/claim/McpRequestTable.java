package io.signalbox.runtime.run.claim;

import io.signalbox.engine.run.action.ActionQuery;
import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.run.claim.ActionTable.Stored;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads and changes the rows of MCP requests in the table {@code action}, and their queues. Methods
 * block.
 *
 * @param hasOldInvitations whether {@code owed_answer} had rows at the start. Release 0.5 stored
 *     only a digest of the request there, so a row moves to {@code action} when its request is
 *     repeated.
 */
public record McpRequestTable(
    Database database, ContentKeyStore keys, ActionStore store, boolean hasOldInvitations)
    implements McpRequestRecorder.Rows {
  private static final String OWED =
      """
      where tenant = ? and conversation = ? and tool = ? and report <> 'reported'
        and (starts_with(request, ?) or not told_elsewhere)
        and (invitation = ? or (call = 0
          and (arguments = ? or (report = 'unreported' and starts_with(request, ?)))))
      order by (invitation = ? or arguments = ?) is true desc, at desc limit 30
      """;

  private static final String OF_REQUEST =
      """
      where tenant = ? and conversation is not null and request = any (cast(? as text) || array(
        select request from action where tenant = ? and answer_run = ? and answer_run <> request))
      order by run, call for update
      """;

  private static final String SINCE =
      """
      where tenant = ? and conversation = ? and tool = ? and at >= ? and (call = 0 or %s)
      order by at desc limit 20
      """
          .formatted(ActionTable.EFFECTIVE);

  private static final String DIFFERENT_SINCE =
      """
      where tenant = ? and tool = ? and at >= ? and call > 0 and arguments <> ? and %s
        and (cardinality(cast(? as text[])) = 0 or identity is null or identity = any (?))
      order by at desc limit 20
      """
          .formatted(ActionTable.EFFECTIVE);

  private static final String DELETE_OLD_INVITATIONS =
      """
      delete from owed_answer o where since < now() - interval '30 days' or exists (
        select from action a where (a.tenant, a.run) = (o.tenant, o.run) and invitation is not null)
      """;

  /** Opens the table, and deletes the invitations of release 0.5 that have expired or moved. */
  public static McpRequestTable open(Database database, ContentKeyStore keys, ActionStore store) {
    boolean hasOldInvitations =
        database.callOrRefuse(
            connection -> {
              Sql.update(connection, DELETE_OLD_INVITATIONS);
              return Sql.exists(connection, "select from owed_answer limit 1");
            });
    return new McpRequestTable(database, keys, store, hasOldInvitations);
  }

  @Override
  public void takeOldInvitation(McpRequestLog.Request request, Consumer<String> invite) {
    if (!hasOldInvitations) {
      return;
    }
    String from =
        " from owed_answer where tenant = ? and call = ? and since > now() - interval '30 days'";
    Object[] key = {request.run().tenant(), request.key()};
    Optional<String> run =
        database.callOrRefuse(
            it -> Sql.first(it, "select run" + from, row -> row.getString("run"), key));
    if (run.isPresent()) {
      invite.accept(run.get());
      database.callOrRefuse(it -> Sql.update(it, "delete" + from, key));
    }
  }

  @Override
  public String digest(String key) {
    return store.requireKey().digest("", Json.tree(key));
  }

  @Override
  public Optional<ActionRow> findOrClaim(
      String tenant,
      ActionQuery.Owed query,
      Function<List<ActionRow>, Optional<ActionRow>> choose,
      Optional<ActionRow> claim) {
    String digest = query.call().content().arguments();
    String session = McpRunIds.sessionPrefix(query.call().request());
    return database.callOrRefuse(
        connection -> {
          if (claim.isPresent()) {
            Sql.execute(connection, ActionStore.LOCK, List.of(tenant + "|" + digest));
          } else {
            Sql.forceCustomPlans(connection);
          }
          ActionTable table = new ActionTable(connection, keys);
          String scope = query.conversation().text();
          String tool = query.call().tool();
          List<Stored> owed =
              table.select(
                  OWED, tenant, scope, tool, session, digest, digest, session, digest, digest);
          Optional<ActionRow> chosen = choose.apply(owed.stream().map(Stored::row).toList());
          if (chosen.isEmpty() && claim.isPresent()) {
            insert(table, tenant, claim.get());
          }
          return chosen;
        });
  }

  @Override
  public void change(RunId request, UnaryOperator<List<ActionRow>> change) {
    String tenant = request.tenant();
    database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          ActionTable table = new ActionTable(connection, keys);
          Map<String, ActionRow> before = new LinkedHashMap<>();
          table
              .select(OF_REQUEST, tenant, request.id(), tenant, request.id())
              .forEach(it -> before.put(it.row().call().id(), it.row()));
          for (ActionRow row : change.apply(List.copyOf(before.values()))) {
            ActionRow old = before.remove(row.call().id());
            if (old == null) {
              insert(table, tenant, row);
            } else if (!old.equals(row)) {
              table.setDelivery(tenant, row, true);
            }
          }
          for (ActionRow dropped : before.values()) {
            String sql = "delete from action where tenant = ? and run = ? and call = 0";
            Sql.update(connection, sql, tenant, dropped.call().run());
          }
          return true;
        });
  }

  @Override
  public List<ActionRow> findSince(String tenant, ActionRow.Call call, Instant since) {
    String scope = call.conversation().orElseThrow().text();
    return database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          ActionTable table = new ActionTable(connection, keys);
          List<Stored> rows =
              new ArrayList<>(table.select(SINCE, tenant, scope, call.tool(), since));
          rows.addAll(
              table.select(
                  "where tenant = ? and run = ? and tool = ?", tenant, call.run(), call.tool()));
          return table.catchUp(rows).stream().map(Stored::withClaim).toList();
        });
  }

  @Override
  public List<ActionRow> findDifferentSince(String tenant, ActionRow earlier) {
    ActionRow.Content content = earlier.call().content();
    return database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          ActionTable table = new ActionTable(connection, keys);
          List<Stored> rows =
              table.select(
                  DIFFERENT_SINCE,
                  tenant,
                  earlier.call().tool(),
                  earlier.progress().at(),
                  content.arguments(),
                  content.aliases(),
                  content.aliases());
          return table.catchUp(rows).stream().map(Stored::withClaim).toList();
        });
  }

  @Override
  public McpRequestQueue changeQueue(
      String tenant, String digest, UnaryOperator<McpRequestQueue> change) {
    return database.callOrRefuse(it -> new McpTurnTable(it, tenant).change(digest, change));
  }

  @Override
  public void changeQueueOf(RunId request, UnaryOperator<McpRequestQueue> change) {
    database.callOrRefuse(
        connection -> {
          var table = new McpTurnTable(connection, request.tenant());
          Optional<String> digest = table.findDigest(request.id());
          if (digest.isPresent()) {
            table.change(digest.get(), change);
          }
          return true;
        });
  }

  private static void insert(ActionTable table, String tenant, ActionRow row) throws SQLException {
    table.advance(List.of(new Stored(tenant, row, 0, 0, Optional.empty())));
  }
}
