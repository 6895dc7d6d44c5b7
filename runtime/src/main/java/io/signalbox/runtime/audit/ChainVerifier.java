package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Verifies stored rows against the heads of a checkpoint. It detects and locates any covered row
 * that was changed, removed, moved or truncated. Rows must arrive in order, one entity after
 * another. Only the stored bytes are needed, and only one entity is kept in memory.
 */
public final class ChainVerifier {
  static final int MAX_VIOLATIONS = 100;
  private static final int SERIALIZER = 7001;
  private static final Map<String, String> MANIFESTS =
      Map.of(
          "run",
          "turn",
          "session",
          "session-turn",
          "gate",
          "gate-turn",
          "conversation",
          "conversation-turn",
          "calls",
          "call-log");

  private final List<Violation> violations = new ArrayList<>();
  private Optional<EntityChain> current = Optional.empty();
  private long rows;
  private long entities;
  private long deleted;
  private long erased;
  private long omittedViolations;

  /**
   * A stored row, whose array must not be modified. It is {@code within} if the checkpoint covers
   * it.
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Row(
      String id,
      long seq,
      int serializer,
      String manifest,
      boolean deleted,
      boolean within,
      byte[] payload) {}

  /** A deviation from what was originally written. */
  public record Violation(String id, long row, String why) {}

  /** The verification state of the current entity. */
  private static final class EntityChain {
    private final String id;
    private final Optional<ChainHead> head;
    private long last;
    private String digest = "";
    private boolean firstRowsMissing;
    private boolean hasDeletion;
    private boolean carriedOver;

    EntityChain(String id, Optional<ChainHead> head) {
      this.id = id;
      this.head = head;
    }
  }

  /**
   * Checks the next row and returns it as a link.
   *
   * @param heads is asked once for the expected head of each entity, by its persistence id
   */
  ChainLink addRow(Row row, Function<String, Optional<ChainHead>> heads) {
    if (current.filter(it -> it.id.equals(row.id())).isEmpty()) {
      finishEntity();
      current = Optional.of(new EntityChain(row.id(), heads.apply(row.id())));
      entities++;
    }
    rows++;
    return check(current.orElseThrow(), row);
  }

  private ChainLink check(EntityChain entity, Row row) {
    ChainLink link = ChainLink.of(row.payload());
    boolean first = entity.last == 0;
    if (first && row.seq() > 1) {
      // This is legitimate if the last row records that the run was deleted.
      entity.firstRowsMissing = true;
      entity
          .head
          .filter(head -> head.seq() == row.seq() - 1 && !link.follows(head.digest()))
          .ifPresent(_ -> report(row, "it does not carry the hash of the row before it"));
    } else if (row.seq() != entity.last + 1) {
      report(row, "row " + (entity.last + 1) + " is missing");
    } else if (!link.follows(entity.digest)) {
      report(
          row,
          first
              ? "it is the first row but refers to a previous one"
              : "it does not carry the hash of row " + entity.last);
    }
    if (row.deleted() || !hasExpectedManifest(row)) {
      report(row, "its manifest, serializer or deletion flag was changed");
    }
    entity
        .head
        .filter(head -> head.seq() == row.seq() && !head.digest().equals(link.digest()))
        .ifPresent(_ -> report(row, "it does not match the head in the checkpoint"));
    entity.last = row.seq();
    entity.digest = link.digest();
    // A deleted session can be used again, so its deletion need not be its last row.
    entity.hasDeletion =
        link.deletesEarlierRows() || (entity.hasDeletion && row.id().startsWith("session|"));
    entity.carriedOver |= row.id().startsWith("quota|") && link.carriesStateOver();
    erased += link.erasesContent() ? 1 : 0;
    return link;
  }

  private static boolean hasExpectedManifest(Row row) {
    String kind = row.id().substring(0, Math.max(0, row.id().indexOf('|')));
    String manifest = MANIFESTS.get(kind);
    return manifest == null || (manifest.equals(row.manifest()) && row.serializer() == SERIALIZER);
  }

  /** Completes the checks of the current entity. It must follow the last row. */
  void finishEntity() {
    current.ifPresent(
        entity -> {
          if (entity.hasDeletion) {
            deleted++;
          }
          if (entity.firstRowsMissing && !entity.hasDeletion && !entity.carriedOver) {
            report(new Violation(entity.id, 1, "the first rows are missing"));
          }
          if (entity.head.isPresent() && entity.head.get().seq() > entity.last) {
            String problem = "the rows up to " + entity.head.get().seq() + " are cut off";
            report(new Violation(entity.id, entity.last + 1, problem));
          }
        });
    current = Optional.empty();
  }

  private void report(Row row, String why) {
    report(new Violation(row.id(), row.seq(), why));
  }

  void report(Violation violation) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(violation);
    } else {
      omittedViolations++;
    }
  }

  /** Reports an entity of the checkpoint that has no rows left. */
  void reportMissing(ChainHead head) {
    report(new Violation(head.id(), 1, "all rows up to " + head.seq() + " are missing"));
  }

  boolean isValid() {
    return violations.isEmpty();
  }

  /** Returns the result in the API's format. */
  ObjectNode toJson() {
    ObjectNode json =
        Json.object()
            .put("valid", isValid())
            .put("entries", rows)
            .put("entities", entities)
            .put("deleted", deleted)
            .put("erased", erased);
    if (!violations.isEmpty()) {
      json.set("firstBroken", Json.tree(violations.getFirst()));
      json.set("broken", Json.tree(violations));
      json.put("furtherBroken", omittedViolations);
    }
    return json;
  }
}
