package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.quota.ShareCharge;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.storage.MatchingRows;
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

/** Lists the calls and threads that a reader may see, within one transaction. */
record CallLister(Connection connection, CallLog.Visibility reader, ListRequest page) {
  private static final Set<String> OWNER_DIMENSIONS = Set.of("team", "key", "person", "endUser");

  /** The planner multiplies conditions that imply each other, and would then sort whole teams. */
  private static final String READ_IN_INDEX_ORDER =
      "select set_config('enable_sort', 'off', true), set_config('jit', 'off', true)";

  /** The columns of the orders besides that of time. */
  private static final Map<String, String> SORT_COLUMNS =
      Map.of(
          "costMicros",
          "cost_micros",
          "latencyMs",
          "latency_ms",
          "inputTokens",
          "input_tokens",
          "outputTokens",
          "output_tokens");

  @FunctionalInterface
  private interface Query<T> {
    List<T> execute(SqlConditions where) throws SQLException;
  }

  CallLog.Page calls(CallLog.CallFilter filter) throws SQLException {
    Visibility owners = reader.owners();
    SqlConditions where =
        SqlConditions.visibleTo(connection, reader).and(CallOwnerColumns.SQL.listed(owners));
    addCallConditions(where, filter, Maps.filterKeys(filter.values(), it -> !it.equals("model")));
    Optional<String> column = page.order().map(it -> SORT_COLUMNS.get(it.field()));
    return column.isPresent() ? callsBy(column.get(), where, filter) : callsByTime(where, filter);
  }

  private CallLog.Page callsBy(String column, SqlConditions where, CallLog.CallFilter filter)
      throws SQLException {
    MatchingRows.SortedPage sorted = matches(where, filter).sort(column, page);
    var ofPage = new SqlConditions(reader.tenant()).and("id = any (?)", sorted.ids());
    List<ModelCallRecord> calls =
        sorted.arrange(ModelCallRows.newest(connection, ofPage, page.limit()), ModelCallRecord::id);
    return new CallLog.Page(
        calls.stream().map(describer(calls)).toList(),
        sorted.nextCursor(),
        Optional.of(sorted.total()).filter(_ -> page.counts()));
  }

  private CallLog.Page callsByTime(SqlConditions where, CallLog.CallFilter filter)
      throws SQLException {
    boolean isAscending = page.isAscending();
    String isAfter = "(started_at, id) %s (?, ?)".formatted(isAscending ? ">" : "<");
    cursor().ifPresent(it -> where.and(isAfter, it.at(), it.id()));
    Optional<String> model = filter.value("model");
    int limit = page.limit() + 1;
    Query<ModelCallRecord> query =
        it ->
            model.isPresent()
                ? ModelCallRows.ofModel(connection, it.copy(), model.get(), isAscending, limit)
                : isAscending
                    ? ModelCallRows.oldest(connection, it, limit)
                    : ModelCallRows.newest(connection, it, limit);
    List<ModelCallRecord> calls = readPage(where, filter, query, CallLogPages::cursorOf);
    CallLog.Page found =
        CallLogPages.page(calls, page.limit(), describer(calls), CallLogPages::cursorOf);
    if (!page.counts()) {
      return found;
    }
    ListTotal total =
        matches(where, filter).count(found.items().size(), found.nextCursor().isPresent());
    return new CallLog.Page(found.items(), found.nextCursor(), Optional.of(total));
  }

  /** Divides the matches as a page does, so that the same indexes serve. */
  private MatchingRows matches(SqlConditions where, CallLog.CallFilter filter) {
    MatchingRows matches = new MatchingRows(connection, "started_at");
    Optional<String> model = filter.value("model");
    for (UnaryOperator<SqlConditions> part : parts(filter)) {
      SqlConditions ofPart = part.apply(where.copy());
      matches.add("model_call", ofPart.copy().andIf("model = ?", model));
      model.ifPresent(
          it ->
              matches.add(
                  "model_call",
                  ofPart.and("requested_model = ? and requested_model <> model", it)));
    }
    return matches;
  }

  private Function<ModelCallRecord, ObjectNode> describer(List<ModelCallRecord> calls)
      throws SQLException {
    LostCallCharges lost = LostCallCharges.read(connection, reader.tenant(), calls);
    return it -> {
      ObjectNode item = ModelCallRows.toJson(it);
      lost.annotate(it, item);
      if (!reader.owners().listsContentOf(it.origin().owner())) {
        item.putObject("tags");
      }
      return item;
    };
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
        readPage(
            where, filter, it -> it.query(connection, sql, ThreadRow::read), ThreadRow::cursor);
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

  /** A filter for few rows has a better index of its own. */
  private List<UnaryOperator<SqlConditions>> parts(CallLog.CallFilter filter) {
    List<UnaryOperator<SqlConditions>> parts =
        CallOwnerColumns.indexedParts(reader.owners(), filter.value("team"));
    return parts.size() == 1 || filter.selectsFew() ? List.of(UnaryOperator.identity()) : parts;
  }

  /** Returns the rows of a page and one more, in the order of time. */
  private <T> List<T> readPage(
      SqlConditions where,
      CallLog.CallFilter filter,
      Query<T> query,
      Function<T, PageCursor> position)
      throws SQLException {
    List<UnaryOperator<SqlConditions>> parts = parts(filter);
    if (parts.size() == 1) {
      return query.execute(where);
    }
    Sql.execute(connection, READ_IN_INDEX_ORDER);
    List<T> rows = new ArrayList<>();
    for (UnaryOperator<SqlConditions> part : parts) {
      rows.addAll(query.execute(part.apply(where.copy())));
    }
    Comparator<PageCursor> order =
        Comparator.comparing(PageCursor::at).thenComparing(PageCursor::id);
    rows.sort(Comparator.comparing(position, page.isAscending() ? order : order.reversed()));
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
