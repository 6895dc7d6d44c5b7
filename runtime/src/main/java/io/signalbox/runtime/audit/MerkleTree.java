package io.signalbox.runtime.audit;

import io.signalbox.protocol.Sha256;
import java.util.ArrayList;
import java.util.List;

/**
 * The Merkle tree over all chain heads. Leaves are in order of appearance, and each node has up to
 * {@link #WIDTH} children. Leaves, nodes and the root are hashed with different prefixes, so that
 * one cannot be passed off as another. Entities that change together usually appeared together, so
 * a change affects few nodes.
 */
final class MerkleTree {
  static final int WIDTH = 64;

  /** Returns the leaf hash of an entity's last row. */
  static String leaf(ChainHead head) {
    String position = head.ordinal() + "\n" + head.id() + "\n" + head.seq();
    return Sha256.hex("leaf\n" + position + "\n" + head.digest() + "\n");
  }

  /** Returns the hash of the node with these children, in order. */
  static String node(List<String> children) {
    return Sha256.hex("node\n" + String.join("\n", children) + "\n");
  }

  static String root(long leaves, String top) {
    return Sha256.hex("root\n" + leaves + "\n" + top + "\n");
  }

  /** The nodes of each level that have no parent yet, beginning with the leaves. */
  private final List<List<String>> levels = new ArrayList<>();

  private long leaves;

  /** Adds the next leaf, as a verifier does. The tree keeps one node's children for each level. */
  void add(ChainHead head) {
    leaves++;
    add(0, leaf(head));
  }

  private void add(int level, String hash) {
    if (level == levels.size()) {
      levels.add(new ArrayList<>());
    } else if (levels.get(level).size() == WIDTH) {
      close(level);
    }
    levels.get(level).add(hash);
  }

  private void close(int level) {
    add(level + 1, node(levels.get(level)));
    levels.get(level).clear();
  }

  /** Returns the root over the added leaves. The tree cannot be used afterwards. */
  String finish() {
    for (int level = 0; level < levels.size(); level++) {
      if (level == levels.size() - 1 && levels.get(level).size() == 1) {
        return root(leaves, levels.get(level).getFirst());
      }
      close(level);
    }
    return root(0, "");
  }
}
