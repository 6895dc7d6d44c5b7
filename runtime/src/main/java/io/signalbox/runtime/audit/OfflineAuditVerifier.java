package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.runtime.audit.ChainVerifier.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Verifies a journal against an exported checkpoint, without running or trusting a gateway. */
public final class OfflineAuditVerifier {
  private OfflineAuditVerifier() {}

  /**
   * Verifies the rows in a database.
   *
   * @param key the public key that must have signed; if absent, the key in the export is accepted
   */
  public static ObjectNode verifyDatabase(Path export, Optional<String> key, Connection connection)
      throws IOException, SQLException {
    connection.setAutoCommit(false);
    new AuditJournalReader(connection).useSnapshotIsolation();
    return verifyInTransaction(export, key, connection);
  }

  /** Verifies the rows that the connection's open transaction sees. */
  public static ObjectNode verifyInTransaction(
      Path export, Optional<String> key, Connection connection) throws IOException, SQLException {
    CheckpointExport.Contents contents = CheckpointExport.read(export, _ -> {});
    ChainVerifier verifier = verifySignature(contents, key);
    AuditJournalReader journal = new AuditJournalReader(connection);
    AuditCheckpoint checkpoint = contents.signed().checkpoint();
    try (var heads = new CheckpointExport.HeadCursor(export)) {
      if (contents.root().isEmpty()) {
        verifyDerivedRoot(journal, checkpoint, verifier);
      } else {
        journal.forEachRow(
            Optional.empty(), checkpoint, (row, _) -> verifier.addRow(row, heads::take), _ -> {});
      }
      return finish(verifier, heads, contents);
    }
  }

  /** Verifies the rows in the export itself. */
  public static ObjectNode verifyFile(Path export, Optional<String> key) throws IOException {
    CheckpointExport.Contents contents = CheckpointExport.read(export, _ -> {});
    ChainVerifier verifier = verifySignature(contents, key);
    if (contents.root().isEmpty()) {
      verifier.report(new Violation("checkpoint", 0, "the export has no heads"));
    }
    try (var heads = new CheckpointExport.HeadCursor(export)) {
      CheckpointExport.read(export, row -> verifier.addRow(row, heads::take));
      return finish(verifier, heads, contents);
    }
  }

  /** Returns whether the export includes the rows. */
  public static boolean containsRows(Path export) throws IOException {
    try (var lines = Files.lines(export)) {
      return lines.anyMatch(line -> line.startsWith("{\"row\""));
    }
  }

  /** Returns a new verifier that has checked the statement and the exported heads. */
  private static ChainVerifier verifySignature(
      CheckpointExport.Contents contents, Optional<String> key) {
    ChainVerifier verifier = new ChainVerifier();
    AuditCheckpoint.Signed signed = contents.signed();
    if (!signed.hasValidSignature()) {
      verifier.report(new Violation("checkpoint", 0, "the signature does not match the statement"));
    }
    if (key.filter(it -> !it.equals(signed.publicKey())).isPresent()) {
      verifier.report(
          new Violation("checkpoint", 0, "it was signed with another key: " + signed.keyId()));
    }
    if (contents.root().filter(it -> !it.equals(signed.checkpoint().root())).isPresent()) {
      verifier.report(
          new Violation("checkpoint", 0, "the exported heads do not produce the signed root"));
    }
    return verifier;
  }

  /**
   * Checks that the heads derived from the rows produce the signed root. This applies if no heads
   * were exported.
   */
  private static void verifyDerivedRoot(
      AuditJournalReader journal, AuditCheckpoint checkpoint, ChainVerifier verifier)
      throws SQLException {
    MerkleTree tree = new MerkleTree();
    // This holds the current entity's last covered row, which is a leaf once the next entity
    // begins.
    AtomicReference<ChainHead> last = new AtomicReference<>();
    journal.forEachRow(
        Optional.empty(),
        checkpoint,
        (row, stored) -> {
          ChainLink link = verifier.addRow(row, _ -> Optional.empty());
          long ordinal = stored.map(ChainHead::ordinal).orElse(Long.MAX_VALUE);
          if (row.within() && ordinal < checkpoint.entities()) {
            ChainHead before =
                last.getAndSet(new ChainHead(ordinal, row.id(), row.seq(), link.digest()));
            Optional.ofNullable(before)
                .filter(it -> !it.id().equals(row.id()))
                .ifPresent(tree::add);
          }
        },
        _ -> {});
    Optional.ofNullable(last.get()).ifPresent(tree::add);
    if (!tree.finish().equals(checkpoint.root())) {
      String problem =
          "the rows up to the checkpoint do not produce its root; if runs were deleted"
              + " since then, export the checkpoint with its heads";
      verifier.report(new Violation("checkpoint", 0, problem));
    }
  }

  private static ObjectNode finish(
      ChainVerifier verifier,
      CheckpointExport.HeadCursor heads,
      CheckpointExport.Contents contents) {
    verifier.finishEntity();
    heads.forEachRemaining(verifier::reportMissing);
    ObjectNode json = verifier.toJson();
    AuditCheckpoint checkpoint = contents.signed().checkpoint();
    return json.put("checkpoint", checkpoint.number())
        .put("at", checkpoint.at().toString())
        .put("root", checkpoint.root())
        .put("keyId", contents.signed().keyId());
  }
}
