package io.signalbox.runtime.audit.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.time.Instant;

/**
 * One row of the audit search view: the actor, action, target and result.
 *
 * @param source the persistence id
 * @param seq the row number in the entity's journal; {@code place} is the event's index in that row
 * @param about the run that another entity's row concerns; empty otherwise, as is {@code rule} if
 *     no rule decided
 */
public record AuditEntry(
    String tenant,
    Instant at,
    String source,
    long seq,
    int place,
    String about,
    String actor,
    String action,
    String target,
    String result,
    String rule) {
  private static final String RUN_PREFIX = "run|";

  /** Returns an id that sorts in journal order. */
  public String id() {
    return "%s#%010d#%04d".formatted(source, seq, place);
  }

  /** Returns the related run, or an empty string if there is none. */
  public String run() {
    return source.startsWith(RUN_PREFIX)
        ? source.substring(source.indexOf('|', RUN_PREFIX.length()) + 1)
        : about;
  }

  /** Returns the entry in the API's format, without its details. */
  public ObjectNode toJson() {
    ObjectNode json =
        Json.object()
            .put("id", id())
            .put("at", at.toString())
            .put("actor", actor)
            .put("action", action)
            .put("target", target)
            .put("result", result);
    if (!run().isEmpty()) {
      json.put("run", run());
    }
    if (!rule.isEmpty()) {
      json.put("rule", rule);
    }
    return json;
  }
}
