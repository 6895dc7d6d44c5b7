package io.signalbox.runtime.audit;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * A statement of the chain heads of all entities at one time, which the gateway signs.
 *
 * @param previous the hash of the previous statement; empty for the first
 * @param entities the number of leaves in the Merkle tree
 * @param root the root of the tree
 * @param xid together with {@code ordering}, the journal position that had been read
 */
public record AuditCheckpoint(
    long number,
    Instant at,
    String previous,
    long entities,
    String root,
    String xid,
    long ordering) {
  private static final String KIND = "signalbox audit checkpoint 1";

  public AuditCheckpoint {
    at = at.truncatedTo(ChronoUnit.MICROS);
  }

  /** Returns the exact text that is signed, with one value per line. */
  public String statement() {
    return String.join(
        "\n",
        KIND,
        Long.toString(number),
        at.toString(),
        previous,
        Long.toString(entities),
        root,
        xid,
        Long.toString(ordering),
        "");
  }

  static AuditCheckpoint parse(String statement) {
    String[] lines = statement.split("\n", -1);
    checkArgument(
        lines.length == 9 && lines[0].equals(KIND), "The text is not a checkpoint statement.");
    long number = Long.parseLong(lines[1]);
    long entities = Long.parseLong(lines[4]);
    long ordering = Long.parseLong(lines[7]);
    return new AuditCheckpoint(
        number, Instant.parse(lines[2]), lines[3], entities, lines[5], lines[6], ordering);
  }

  /** A signed checkpoint in its exported form. */
  record Signed(AuditCheckpoint checkpoint, String keyId, String publicKey, String signature) {
    public ObjectNode toJson() {
      return Json.MAPPER.valueToTree(this);
    }

    static Signed of(JsonNode json) {
      JsonNode it = json.path("checkpoint");
      return new Signed(
          new AuditCheckpoint(
              it.path("number").asLong(),
              Instant.parse(it.path("at").asText()),
              it.path("previous").asText(),
              it.path("entities").asLong(),
              it.path("root").asText(),
              it.path("xid").asText(),
              it.path("ordering").asLong()),
          json.path("keyId").asText(),
          json.path("publicKey").asText(),
          json.path("signature").asText());
    }

    boolean hasValidSignature() {
      return CheckpointSigningKey.verify(publicKey, checkpoint.statement(), signature)
          && CheckpointSigningKey.keyId(publicKey).equals(keyId);
    }
  }
}
