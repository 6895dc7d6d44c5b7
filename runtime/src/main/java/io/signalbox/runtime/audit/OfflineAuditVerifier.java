package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.runtime.audit.ChainVerifier.Violation;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    CheckpointExport.Contents contents = readExport(export, _ -> {});
    ChainVerifier verifier = new ChainVerifier(contents.heads().orElse(Map.of()), (_, _) -> {});
    verifySignature(contents, key).forEach(verifier::report);
    AuditJournalReader journal = new AuditJournalReader(connection);
    journal.forEachRow(Optional.empty(), contents.signed().checkpoint(), verifier::addRow);
    verifier.end();
    if (contents.heads().isEmpty()) {
      verifyDerivedRoot(journal, contents.signed().checkpoint(), verifier);
    }
    return toResult(verifier, contents);
  }

  /** Verifies the rows in the export itself. */
  public static ObjectNode verifyFile(Path export, Optional<String> key) throws IOException {
    CheckpointExport.Contents contents = readExport(export, _ -> {});
    ChainVerifier verifier = new ChainVerifier(contents.heads().orElse(Map.of()), (_, _) -> {});
    verifySignature(contents, key).forEach(verifier::report);
    readExport(export, verifier::addRow);
    verifier.end();
    return toResult(verifier, contents);
  }

  /** Returns whether the export includes the rows. */
  public static boolean containsRows(Path export) throws IOException {
    try (var lines = Files.lines(export)) {
      return lines.anyMatch(line -> line.startsWith("{\"row\""));
    }
  }

  private static CheckpointExport.Contents readExport(
      Path export, AuditJournalReader.RowConsumer<ChainVerifier.Row, IOException> rows)
      throws IOException {
    try (BufferedReader in = Files.newBufferedReader(export)) {
      return CheckpointExport.read(in, rows);
    }
  }

  private static List<Violation> verifySignature(
      CheckpointExport.Contents contents, Optional<String> key) {
    List<Violation> errors = new ArrayList<>();
    AuditCheckpoint.Signed signed = contents.signed();
    if (!signed.hasValidSignature()) {
      errors.add(new Violation("checkpoint", 0, "the signature does not match the statement"));
    }
    if (key.filter(it -> !it.equals(signed.publicKey())).isPresent()) {
      errors.add(
          new Violation("checkpoint", 0, "it was signed with another key: " + signed.keyId()));
    }
    if (contents.heads().isPresent() && !contents.root().equals(signed.checkpoint().root())) {
      errors.add(
          new Violation("checkpoint", 0, "the exported heads do not produce the signed root"));
    }
    return errors;
  }

  /**
   * Checks that the heads derived from the rows produce the signed root. This applies if no heads
   * were exported.
   */
  private static void verifyDerivedRoot(
      AuditJournalReader journal, AuditCheckpoint checkpoint, ChainVerifier verifier)
      throws SQLException {
    Map<Long, String> leaves = new HashMap<>();
    Map<String, ChainHead> found = verifier.foundHeads();
    journal.heads(
        stored -> {
          ChainHead head = found.get(stored.id());
          if (stored.ordinal() < checkpoint.entities()) {
            leaves.put(
                stored.ordinal(),
                head == null
                    ? ""
                    : MerkleTree.leaf(
                        new ChainHead(stored.ordinal(), head.id(), head.seq(), head.digest())));
          }
        });
    List<String> ordered = new ArrayList<>();
    for (long ordinal = 0; ordinal < checkpoint.entities(); ordinal++) {
      ordered.add(leaves.getOrDefault(ordinal, ""));
    }
    if (!MerkleTree.root(ordered).equals(checkpoint.root())) {
      verifier.report(
          new Violation(
              "checkpoint",
              0,
              "the rows up to the checkpoint do not produce its root; if runs were deleted"
                  + " since then, export the checkpoint with its heads"));
    }
  }

  private static ObjectNode toResult(ChainVerifier verifier, CheckpointExport.Contents contents) {
    ObjectNode json = verifier.toJson();
    AuditCheckpoint checkpoint = contents.signed().checkpoint();
    return json.put("checkpoint", checkpoint.number())
        .put("at", checkpoint.at().toString())
        .put("root", checkpoint.root())
        .put("keyId", contents.signed().keyId());
  }
}
