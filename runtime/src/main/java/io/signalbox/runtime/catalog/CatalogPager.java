package io.signalbox.runtime.catalog;

import io.signalbox.engine.definition.DefinitionDigests;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.Catalog.Page;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.ResourceRows.Row;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Lists catalog resources, newest first. A cursor is the ordinal of the last item returned. A
 * cursor of {@code b} and a number is a position among the built-in tools, which come last.
 */
final class CatalogPager {
  private static final int MAX_PAGE_SIZE = 500;
  private static final String LIVE = " and r.deleted_at is null";
  static final String ONLY_LATEST =
      " and not exists (select 1 from resource n where n.tenant = r.tenant and n.kind = r.kind"
          + " and n.namespace = r.namespace and n.name = r.name and n.deleted_at is null"
          + " and n.ordinal > r.ordinal)";

  private final List<CatalogResource> builtinTools;

  CatalogPager(List<ToolDefinition> builtins) {
    var sorted = builtins.stream().sorted(Comparator.comparing(ToolDefinition::name));
    this.builtinTools = sorted.map(CatalogPager::resource).toList();
  }

  List<CatalogResource> builtinTools() {
    return builtinTools;
  }

  Optional<CatalogResource> builtinTool(String name) {
    return builtinTools.stream().filter(it -> it.name().equals(name)).findFirst();
  }

  /** Lists all versions of one workflow, or the latest version of each workflow. */
  Page workflows(
      Connection connection,
      String tenant,
      Optional<String> namespace,
      Optional<String> name,
      Optional<List<String>> visible,
      int limit,
      Optional<String> cursor)
      throws SQLException {
    SqlConditions where =
        after(tenant, "workflow", cursor)
            .andIf("r.namespace = ?", namespace)
            .andIf("r.name = ?", name)
            .andIf("r.namespace || '/' || r.name = any (?)", visible);
    return page(
        rows(connection, where, LIVE + (name.isPresent() ? "" : ONLY_LATEST), limit),
        pageSize(limit));
  }

  /** Lists the latest version of each resource of a kind. */
  Page latestByName(
      Connection connection,
      String tenant,
      String kind,
      Optional<List<String>> visible,
      int limit,
      Optional<String> cursor)
      throws SQLException {
    boolean tools = kind.equals("tool");
    if (tools && cursor.isPresent() && cursor.get().matches("b\\d{1,6}")) {
      return appendBuiltins(
          new ArrayList<>(), Integer.parseInt(cursor.get().substring(1)), pageSize(limit));
    }
    SqlConditions where = after(tenant, kind, cursor).andIf("r.name = any (?)", visible);
    List<Row> rows = rows(connection, where, LIVE + ONLY_LATEST, limit);
    return tools && rows.size() <= pageSize(limit)
        ? appendBuiltins(
            new ArrayList<>(rows.stream().map(Row::resource).toList()), 0, pageSize(limit))
        : page(rows, pageSize(limit));
  }

  /**
   * Lists all versions of one resource. Deleted versions are included because they explain past
   * decisions.
   */
  Page versions(
      Connection connection,
      String tenant,
      String kind,
      String name,
      int limit,
      Optional<String> cursor)
      throws SQLException {
    List<Row> rows =
        rows(connection, after(tenant, kind, cursor).and("r.name = ?", name), "", limit);
    if (rows.isEmpty() && cursor.isEmpty()) {
      throw ResourceRepository.missing(kind, name);
    }
    return page(rows, pageSize(limit));
  }

  private static SqlConditions after(String tenant, String kind, Optional<String> cursor) {
    return new SqlConditions(tenant).and("r.kind = ? and r.ordinal < ?", kind, parseCursor(cursor));
  }

  /** Reads one row more than a page holds, which shows whether another page follows. */
  private static List<Row> rows(Connection connection, SqlConditions where, String more, int limit)
      throws SQLException {
    String sql = ResourceRows.SELECT_WHERE + "%s" + more + " order by r.ordinal desc limit ?";
    return where.followedBy(pageSize(limit) + 1).query(connection, sql, ResourceRows::readRow);
  }

  private static Page page(List<Row> rows, int limit) {
    boolean more = rows.size() > limit;
    List<Row> shown = more ? rows.subList(0, limit) : rows;
    return new Page(
        shown.stream().map(Row::resource).toList(),
        more ? Optional.of(Long.toString(shown.getLast().ordinal())) : Optional.empty());
  }

  private Page appendBuiltins(List<CatalogResource> items, int from, int limit) {
    int next = Math.min(from, builtinTools.size());
    while (items.size() < limit && next < builtinTools.size()) {
      items.add(builtinTools.get(next++));
    }
    return new Page(items, next < builtinTools.size() ? Optional.of("b" + next) : Optional.empty());
  }

  private static int pageSize(int limit) {
    return Math.clamp(limit, 1, MAX_PAGE_SIZE);
  }

  private static long parseCursor(Optional<String> cursor) {
    if (cursor.isPresent() && !cursor.get().matches("\\d{1,18}")) {
      var error = new ValidationError("/cursor", "unknown cursor '" + cursor.get() + "'");
      String detail = "The cursor is not valid. Use the nextCursor of the previous page.";
      throw new RefusalException(new Refusal.Invalid(detail, List.of(error)))
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    return cursor.map(Long::valueOf).orElse(Long.MAX_VALUE);
  }

  private static CatalogResource resource(ToolDefinition tool) {
    var body = Json.tree(tool);
    return new CatalogResource(
        "tool", "", tool.name(), "builtin", DefinitionDigests.of(body), body, "", Instant.EPOCH);
  }
}
