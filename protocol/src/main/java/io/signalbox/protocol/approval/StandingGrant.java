package io.signalbox.protocol.approval;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * An approval given in advance for calls of one tool with matching arguments, until a given time.
 *
 * @param agent the only agent that is covered; absent to cover every caller
 * @param arguments a JSON Schema for each argument; a call is covered only if it has exactly these
 *     arguments and all are valid
 * @param grantedBy the responsible principal, whose own requests are not covered
 * @param ownToo whether those requests are covered too, which applies to the single user of local
 *     mode
 */
public record StandingGrant(
    String id,
    String tool,
    Optional<String> agent,
    Map<String, JsonNode> arguments,
    Instant until,
    Optional<String> reason,
    String grantedBy,
    boolean ownToo) {
  public StandingGrant {
    arguments = Map.copyOf(arguments);
  }
}
