package io.signalbox.runtime.audit;

import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Updates the stored nodes of the Merkle tree. Only the ancestors of changed leaves are hashed
 * again.
 */
final class MerkleTreeTable {
  // The limits tell the planner that few rows are needed. Without them it may scan the whole table
  // for each lookup.
  private static final String LEAVES =
      """
      select h.ordinal, h.persistence_id, h.seq_nr, h.digest
      from unnest(cast(? as bigint[])) as p (place) cross join lateral (
        select * from entity_head where ordinal >= p.place * %1$d and ordinal < (p.place + 1) * %1$d
        order by ordinal limit %1$d) h
      order by h.ordinal
      """
          .formatted(MerkleTree.WIDTH);
  private static final String NODES =
      """
      select n.place, n.hash
      from unnest(cast(? as bigint[])) as p (place) cross join lateral (
        select * from audit_node
        where level = ? and place >= p.place * %1$d and place < (p.place + 1) * %1$d
        order by place limit %1$d) n
      order by n.place
      """
          .formatted(MerkleTree.WIDTH);

  private final Connection connection;

  MerkleTreeTable(Connection connection) {
    this.connection = connection;
  }

  /** Updates the ancestors of the changed leaves and returns the new root. */
  String update(Collection<Long> changed, long leaves) throws SQLException {
    if (leaves == 0) {
      return MerkleTree.root(List.of());
    }
    // Any leaf leads to the root.
    Set<Long> positions = parentsOf(changed.isEmpty() ? List.of(0L) : changed);
    Map<Long, List<String>> children = leaves(positions);
    long width = leaves;
    for (int level = 1; ; level++) {
      Map<Long, String> nodes = new TreeMap<>();
      children.forEach((position, hashes) -> nodes.put(position, MerkleTree.node(hashes)));
      width = (width + MerkleTree.WIDTH - 1) / MerkleTree.WIDTH;
      if (leaves == 1) { // A single leaf is itself the top node.
        return MerkleTree.root(1, children.values().iterator().next().getFirst());
      }
      store(level, nodes);
      if (width == 1) {
        return MerkleTree.root(leaves, nodes.values().iterator().next());
      }
      positions = parentsOf(nodes.keySet());
      children = nodes(level, positions);
    }
  }

  private static Set<Long> parentsOf(Collection<Long> positions) {
    TreeSet<Long> parents = new TreeSet<>();
    positions.forEach(position -> parents.add(position / MerkleTree.WIDTH));
    return parents;
  }

  private Map<Long, List<String>> leaves(Set<Long> positions) throws SQLException {
    Map<Long, List<String>> found = new TreeMap<>();
    Sql.forEach(
        connection,
        LEAVES,
        row -> {
          ChainHead head =
              new ChainHead(
                  row.getLong("ordinal"),
                  row.getString("persistence_id"),
                  row.getLong("seq_nr"),
                  row.getString("digest"));
          found
              .computeIfAbsent(head.ordinal() / MerkleTree.WIDTH, _ -> new ArrayList<>())
              .add(MerkleTree.leaf(head));
        },
        Sql.longs(positions));
    return found;
  }

  private Map<Long, List<String>> nodes(int level, Set<Long> positions) throws SQLException {
    Map<Long, List<String>> found = new TreeMap<>();
    Sql.forEach(
        connection,
        NODES,
        row ->
            found
                .computeIfAbsent(row.getLong("place") / MerkleTree.WIDTH, _ -> new ArrayList<>())
                .add(row.getString("hash")),
        Sql.longs(positions),
        level);
    return found;
  }

  private void store(int level, Map<Long, String> nodes) throws SQLException {
    BulkRows rows = new BulkRows(3);
    nodes.forEach(
        (position, hash) -> rows.add(Integer.toString(level), Long.toString(position), hash));
    rows.execute(
        connection,
        """
        insert into audit_node (level, place, hash)
        select cast(level as int), cast(place as bigint), hash from %s as row (level, place, hash)
        on conflict (level, place) do update set hash = excluded.hash
        """);
  }
}
