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
 * @param toolDigest what the tool did when the grant was given; absent in the grants of earlier
 *     versions and if the tool did not exist, which cover every definition
 * @param principal the only caller that is covered; only a grant for a local tool has one, because
 *     earlier versions ignore those grants and would read any other as covering every caller
 */
public record StandingGrant(
    String id,
    String tool,
    Optional<String> agent,
    Map<String, JsonNode> arguments,
    Instant until,
    Optional<String> reason,
    String grantedBy,
    boolean ownToo,
    Optional<String> toolDigest,
    Optional<String> principal) {
  public static final String KIND = "grant";

  /** Begins {@code tool} in a grant for a local tool. No gateway tool can have such a name. */
  public static final String LOCAL_PREFIX = "local:";

  public StandingGrant {
    arguments = Map.copyOf(arguments);
  }
}
