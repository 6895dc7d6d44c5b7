package io.signalbox.bench.years;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Copies a run under new ids while no gateway runs. A row's hash does not cover the run's id, so
 * the copies are valid, and the gateway signs them with its next checkpoint.
 */
record StoredRunCopier(Connection connection) {
  /** The copy with the ordinal {@code n} has an id that is as long as a generated one. */
  private static final String ID = "lpad(cast(n as text), 26, '0')";

  private static final String ENTITY = "'run|default|' || " + ID;

  private static final String ABOVE_LEAVES =
      """
      insert into audit_node select 1, ordinal / 64, encode(sha256(convert_to(E'node\\n' || string_agg(
          encode(sha256(convert_to(concat_ws(E'\\n', 'leaf', ordinal, persistence_id, seq_nr, digest, ''), 'UTF8')), 'hex'),
          E'\\n' order by ordinal) || E'\\n', 'UTF8')), 'hex')
      from chain_head group by 2
      """;

  private static final String ABOVE_NODES =
      """
      insert into audit_node select level + 1, place / 64,
        encode(sha256(convert_to(E'node\\n' || string_agg(hash, E'\\n' order by place) || E'\\n', 'UTF8')), 'hex')
      from audit_node where level = ? group by 1, 2
      """;

  /** Adds copies of a finished or deleted run that the views have read. */
  void addCopies(String run, int count) throws SQLException {
    String ofEntity = "persistence_id = 'run|default|" + run + "'";
    copy(
        "event_journal_live",
        ofEntity,
        count,
        Map.of(
            "persistence_id",
            ENTITY,
            "ordering",
            "-(n * 100 - sequence_number)",
            "meta_ser_manifest",
            "n || ' ' || split_part(meta_ser_manifest, ' ', 2)"));
    copy("entity_head", ofEntity, count, Map.of("persistence_id", ENTITY, "ordinal", "n"));
    copy("content_key", ofEntity, count, Map.of("persistence_id", ENTITY));
    copy("audit_entry", ofEntity, count, Map.of("persistence_id", ENTITY));
    copy("run_view", "id = '" + run + "'", count, Map.of("id", ID));
    Sql.update(
        connection, "update view_offset set entities = entities + ? where name = 'views'", count);
  }

  /** Computes the Merkle tree again. It must follow the last copy. */
  void rebuildTree() throws SQLException {
    Sql.execute(connection, "truncate audit_node");
    int nodes = Sql.update(connection, ABOVE_LEAVES);
    for (int level = 1; nodes > 1; level++) {
      nodes = Sql.update(connection, ABOVE_NODES, level);
    }
  }

  private void copy(String table, String condition, int count, Map<String, String> changes)
      throws SQLException {
    var columns =
        Sql.query(
            connection,
            "select attname from pg_attribute where attrelid = cast(? as regclass) and attnum > 0 and not attisdropped and attgenerated = ''",
            it -> it.getString("attname"),
            table);
    Sql.update(
        connection,
        """
        with original as materialized (select * from %1$s where %2$s)
        insert into %1$s (%3$s) select %4$s from (select generate_series(entities, entities + ? - 1) as n
          from view_offset where name = 'views') numbers, original
        """
            .formatted(
                table,
                condition,
                String.join(", ", columns),
                columns.stream()
                    .map(it -> changes.getOrDefault(it, it))
                    .collect(Collectors.joining(", "))),
        count);
  }
}
