package io.signalbox.runtime.audit;

import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Creates signed checkpoints, each of which covers the heads of all entities at one journal
 * position. The journal reader creates one in the same transaction that advances the heads, so the
 * stored heads always match the latest checkpoint.
 */
public final class CheckpointSigner {
  private static final String PRUNE =
      """
      delete from audit_checkpoint old where at < now() - ? * interval '1 millisecond'
        and at > now() - ? * interval '1 millisecond' - interval '2 days'
        and exists (select 1 from audit_checkpoint later where later.number > old.number
          and date_trunc(cast(? as text), later.at) = date_trunc(cast(? as text), old.at))
      """;
  private static final long HOUR_MILLIS = 3_600_000;

  private final AuditSettings settings;
  private final InstantSource clock;

  public CheckpointSigner(AuditSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
  }

  /** Validates the signing key file, and creates it if it does not exist. */
  public static void validateKeyFile(Path keyFile) throws IOException {
    try {
      CheckpointSigningKey key = CheckpointSigningKey.loadOrCreate(keyFile);
      if (!CheckpointSigningKey.verify(key.publicKey(), "a text", key.sign("a text"))) {
        throw new IOException("The two keys in " + keyFile + " do not belong together.");
      }
    } catch (FileSystemException e) {
      throw new IOException(
          "The audit key " + keyFile + " can be neither read nor created: " + e.getMessage(), e);
    }
  }

  /**
   * Creates a checkpoint in the caller's transaction.
   *
   * @param changed the tree positions of the heads that changed
   * @param entities the total number of entities
   * @param xid together with {@code ordering}, the last row that was read
   */
  public void createCheckpoint(
      Connection connection, Collection<Long> changed, long entities, String xid, long ordering)
      throws SQLException {
    String root = new MerkleTreeTable(connection).update(changed, entities);
    Latest previous = latest(connection);
    var next =
        new AuditCheckpoint(
            previous.number() + 1, clock.instant(), previous.hash(), entities, root, xid, ordering);
    store(connection, next, loadKey());
  }

  /**
   * Reads the key every time, so that a rotation on one node reaches the nodes that share the file.
   */
  private CheckpointSigningKey loadKey() {
    try {
      return CheckpointSigningKey.loadOrCreate(settings.keyFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The number and hash of the latest statement. The number is 0 before the first. */
  private record Latest(long number, String hash) {}

  private static Latest latest(Connection connection) throws SQLException {
    return Sql.first(
            connection,
            "select number, statement from audit_checkpoint order by number desc limit 1",
            row -> new Latest(row.getLong("number"), Sha256.hex(row.getString("statement"))))
        .orElse(new Latest(0, ""));
  }

  private static void store(
      Connection connection, AuditCheckpoint checkpoint, CheckpointSigningKey key)
      throws SQLException {
    String insertKey =
        "insert into audit_key (id, public_key) values (?, ?) on conflict do nothing";
    Sql.update(connection, insertKey, key.id(), key.publicKey());
    String sql =
        "insert into audit_checkpoint (number, at, statement, key_id, signature)"
            + " values (?, ?, ?, ?, ?)";
    String statement = checkpoint.statement();
    String signature = key.sign(statement);
    Sql.update(
        connection, sql, checkpoint.number(), checkpoint.at(), statement, key.id(), signature);
  }

  /**
   * Prunes checkpoints older than an hour to the last of each minute, and later to the last of each
   * hour.
   */
  public int prune(Connection connection) throws SQLException {
    return prune(connection, "minute", HOUR_MILLIS)
        + prune(connection, "hour", settings.ledger().keepCheckpoints().toMillis());
  }

  private static int prune(Connection connection, String granularity, long olderMillis)
      throws SQLException {
    return Sql.update(connection, PRUNE, olderMillis, olderMillis, granularity, granularity);
  }

  /**
   * Updates the stored nodes of the Merkle tree. Only the ancestors of changed leaves are hashed
   * again.
   */
  private record MerkleTreeTable(Connection connection) {
    // The limits tell the planner that few rows are needed. Without them it may scan the whole
    // table for each lookup.
    private static final String LEAVES =
        """
        select h.ordinal, h.persistence_id, h.seq_nr, h.digest
        from unnest(cast(? as bigint[])) as p (place) cross join lateral (
          (select ordinal, persistence_id, seq_nr, digest from entity_head
            where ordinal >= p.place * %1$d and ordinal < (p.place + 1) * %1$d order by ordinal limit %1$d)
          union all
          select ordinal, persistence_id, seq_nr, digest from (select * from deletion_record
            where ordinal >= p.place * %1$d and ordinal < (p.place + 1) * %1$d order by ordinal limit %1$d) d
          where is_head) h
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

    /** Updates the ancestors of the changed leaves and returns the new root. */
    String update(Collection<Long> changed, long leaves) throws SQLException {
      if (leaves == 0) {
        return MerkleTree.root(0, "");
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
            ChainHead head = ChainHead.read(row);
            found
                .computeIfAbsent(head.ordinal() / MerkleTree.WIDTH, _ -> new ArrayList<>())
                .add(MerkleTree.leaf(head));
          },
          Sql.longs(positions));
      return found;
    }

    private Map<Long, List<String>> nodes(int level, Set<Long> positions) throws SQLException {
      Map<Long, List<String>> found = new TreeMap<>();
      Sql.RowHandler collect =
          row -> {
            long parent = row.getLong("place") / MerkleTree.WIDTH;
            found.computeIfAbsent(parent, _ -> new ArrayList<>()).add(row.getString("hash"));
          };
      Sql.forEach(connection, NODES, collect, Sql.longs(positions), level);
      return found;
    }

    private void store(int level, Map<Long, String> nodes) throws SQLException {
      BulkRows rows = new BulkRows();
      nodes.forEach((position, hash) -> rows.add(level, position, hash));
      rows.execute(
          connection,
          """
          insert into audit_node (level, place, hash)
          select cast(level as int), cast(place as bigint), hash from %s as row (level, place, hash)
          on conflict (level, place) do update set hash = excluded.hash
          """);
    }
  }
}
