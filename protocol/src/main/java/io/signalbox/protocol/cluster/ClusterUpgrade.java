package io.signalbox.protocol.cluster;

import io.signalbox.protocol.audit.AuditNote;
import java.util.List;

/** Reads and raises the {@link FormatLevel} in the database. Methods block. */
public interface ClusterUpgrade {
  /**
   * The progress of an upgrade.
   *
   * @param olderNodes the addresses of the nodes that are not known to read the newest level
   */
  record Status(int level, int newestLevel, boolean finalized, List<String> olderNodes) {
    public Status {
      olderNodes = List.copyOf(olderNodes);
    }
  }

  /** Returns the audit entry of a raised level. */
  static AuditNote auditNote(String tenant, String actor, int from, int to) {
    return AuditNote.done(tenant, actor, "upgrade.finalize", "format-level")
        .with("from", Integer.toString(from))
        .with("to", Integer.toString(to));
  }

  Status status();

  /** Returns the definitions, keys and settings whose behaviour the upgrade changes. */
  UpgradeReport check();

  /**
   * Raises the level to the newest, which cannot be undone. It is refused while an older node runs.
   *
   * @return the level before, which is the newest if the upgrade was finalized already
   */
  int finalizeUpgrade();
}
