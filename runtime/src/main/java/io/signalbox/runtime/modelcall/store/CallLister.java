package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Lists the calls and threads that a reader may see, newest first, within one transaction. */
record CallLister(Connection connection, CallLog.Visibility reader, CallLog.PageRequest page) {
  private static final Set<String> OWNER_DIMENSIONS = Set.of("team", "key", "person", "endUser");

  /** The planner multiplies conditions that imply each other, and would then sort whole teams. */
  private static final String READ_IN_INDEX_ORDER =
      "select set_config('enable_sort', 'off', true), set_config('jit', 'off', true)";

  @FunctionalInterface
  private interface Query<T> {
    List<T> execute(SqlConditions where) throws SQLException;
  }

  CallLog.Page calls(CallLog.CallFilter filter) throws SQLException {
    Visibility owners = reader.owners();
    SqlConditions where =
        SqlConditions.visibleTo(connection, reader).and(CallOwnerColumns.SQL.listed(owners));
    addCallConditions(where, filter, Maps.filterKeys(filter.values(), it -> !it.equals("model")));
    cursor().ifPresent(it -> where.and("(started_at, id) < (?, ?)", it.at(), it.id()));
    Optional<String> model = filter.value("model");
    List<ModelCallRecord> calls =
        newest(
            where,
            filter,
            it ->
                model.isPresent()
                    ? ModelCallRows.newestOfModel(connection, it, model.get(), page.limit() + 1)
                    : ModelCallRows.newest(connection, it, page.limit() + 1),
            CallLogPages::cursorOf);
    LostCallCharges lost = LostCallCharges.read(connection, reader.tenant(), calls);
    Function<ModelCallRecord, ObjectNode> describe =
        it -> {
          ObjectNode item = ModelCallRows.toJson(it);
          lost.annotate(it, item);
          if (!owners.listsContentOf(it.origin().owner())) {
            item.putObject("tags");
          }
          return item;
        };
    return CallLogPages.page(calls, page.limit(), describe, CallLogPages::cursorOf);
  }

  /** A thread matches the conditions on its owner itself, and the others by one of its calls. */
  CallLog.Page threads(CallLog.CallFilter filter) throws SQLException {
    Visibility owners = reader.owners();
    SqlConditions where =
        new SqlConditions(reader.tenant()).and(CallOwnerColumns.SQL.listed(owners));
    dimensions().filter(where, Maps.filterKeys(filter.values(), OWNER_DIMENSIONS::contains));
    filter
        .value(CallLog.CallFilter.THREAD_NAME)
        .ifPresent(it -> where.and("name = ?", it).and(CallOwnerColumns.SQL.readable(owners)));
    Set<String> special = Set.of("model", CallLog.CallFilter.THREAD_NAME);
    Map<String, String> ofCalls =
        Maps.filterKeys(
            filter.values(), it -> !OWNER_DIMENSIONS.contains(it) && !special.contains(it));
    SqlConditions calls = new SqlConditions(reader.tenant());
    addCallConditions(calls, filter, ofCalls);
    filter.value("model").ifPresent(it -> calls.and("? in (model, requested_model)", it));
    if (calls.narrowsTenant()) {
      where.andExists(
          "select from model_call where thread = model_thread.id and %s",
          calls.and(CallOwnerColumns.SQL.listed(owners)));
    }
    var after = cursor();
    if (after.isPresent()) {
      UUID id = ThreadDigests.parse(after.get().id()).orElseThrow(CallLogPages::invalidCursor);
      where.and("(created_at, id) < (?, ?)", after.get().at(), id);
    }
    String sql =
        ThreadRow.SELECT + " order by created_at desc, id desc limit " + (page.limit() + 1);
    List<ThreadRow> threads =
        newest(where, filter, it -> it.query(connection, sql, ThreadRow::read), ThreadRow::cursor);
    return CallLogPages.page(
        ThreadRow.describeAll(connection, owners, threads),
        page.limit(),
        it ->
            owners.listsContentOf(it.getKey().owner())
                ? it.getValue()
                : it.getValue().without("name"),
        it -> it.getKey().cursor());
  }

  private void addCallConditions(
      SqlConditions where, CallLog.CallFilter filter, Map<String, String> values) {
    dimensions()
        .filter(where, values)
        .andIf("run = ?", filter.run())
        .andIf("status = ?", filter.status())
        .andIf("started_at >= ?", filter.from())
        .andIf("started_at < ?", filter.to());
    String hasId = "(id = ? or run = ? or thread = any (cast(? as uuid[])))";
    filter
        .id()
        .ifPresent(
            it -> where.and(hasId, it, it, ColumnArrays.literal(ThreadDigests.parse(it).stream())));
    if (filter.failedOnly()) {
      where.and("status <> 200");
    }
  }

  /**
   * Returns the rows of a page and one more. A filter for few rows has a better index of its own.
   */
  private <T> List<T> newest(
      SqlConditions where,
      CallLog.CallFilter filter,
      Query<T> query,
      Function<T, PageCursor> position)
      throws SQLException {
    List<UnaryOperator<SqlConditions>> parts =
        CallOwnerColumns.indexedParts(reader.owners(), filter.value("team"));
    if (parts.size() == 1 || filter.selectsFew()) {
      return query.execute(where);
    }
    Sql.execute(connection, READ_IN_INDEX_ORDER);
    List<T> rows = new ArrayList<>();
    for (UnaryOperator<SqlConditions> part : parts) {
      rows.addAll(query.execute(part.apply(where.copy())));
    }
    Comparator<PageCursor> order =
        Comparator.comparing(PageCursor::at).thenComparing(PageCursor::id);
    rows.sort(Comparator.comparing(position, order.reversed()));
    return rows.subList(0, Math.min(rows.size(), page.limit() + 1));
  }

  private CallDimensionSql dimensions() {
    return new CallDimensionSql(reader.tenant(), reader.owners());
  }

  private Optional<PageCursor> cursor() {
    return page.cursor().map(CallLogPages::parseCursor);
  }

  /** The money that budgets counted for lost calls without a run, by the id of each call's run. */
  private record LostCallCharges(Map<String, Long> microsByRun) {

    /** Reads the charges of the lost calls among these. Other calls need no statement. */
    static LostCallCharges read(Connection connection, String tenant, List<ModelCallRecord> calls)
        throws SQLException {
      List<String> runs = calls.stream().flatMap(it -> runIfLost(it).stream()).toList();
      Map<String, Long> micros = new HashMap<>();
      if (!runs.isEmpty()) {
        String sql = "select run, charges from call_lost where tenant = ? and run = any (?)";
        Sql.RowHandler collect =
            row -> {
              var charges = Stream.of(Sql.json(row, "charges", ShareCharge[].class));
              micros.put(
                  row.getString("run"), charges.mapToLong(it -> it.amounts().costMicros()).sum());
            };
        Sql.forEach(connection, sql, collect, tenant, runs);
      }
      return new LostCallCharges(micros);
    }

    /** Adds the estimate to the description of a lost call for which a budget counted money. */
    void annotate(ModelCallRecord call, ObjectNode item) {
      var budgeted = runIfLost(call).map(microsByRun::get).filter(it -> it > 0);
      budgeted.ifPresent(it -> item.put("estimated", true).put("budgetedMicros", it));
    }

    private static Optional<String> runIfLost(ModelCallRecord call) {
      return call.origin().run().filter(_ -> call.result().status() == ModelCallRecord.LOST_STATUS);
    }
  }
}
