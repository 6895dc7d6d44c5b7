package io.signalbox.protocol.local;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The run's final decision on one local tool call.
 *
 * @param id the id of the call
 * @param rule the deciding rule, such as {@code policy:NAME/RULE} or {@code freeze:ID}
 * @param reason why the call is denied, for the agent to read; empty if it is allowed
 * @param editedArguments the arguments that an approver put in place of the model's
 * @param approved whether a person has approved the call, which is then handed out only once
 * @param declined whether its approval was rejected or expired, so that the reason is for staff
 *     only
 */
public record LocalCallDecision(
    String id,
    boolean allowed,
    String rule,
    String reason,
    Optional<JsonNode> editedArguments,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean approved,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean declined) {

  /** The rule of a call that is left to the job's MCP endpoint. */
  public static final String GATEWAY_RULE = "gateway-tool";

  @JsonCreator
  public LocalCallDecision {}

  /** Creates a decision for which no person was asked. */
  public LocalCallDecision(
      String id, boolean allowed, String rule, String reason, Optional<JsonNode> editedArguments) {
    this(id, allowed, rule, reason, editedArguments, false, false);
  }

  /** Allows the call as the model wrote it. */
  public static LocalCallDecision allow(String id, String rule) {
    return new LocalCallDecision(id, true, rule, "", Optional.empty());
  }

  /** Denies the call. */
  public static LocalCallDecision deny(String id, String rule, String reason) {
    return new LocalCallDecision(id, false, rule, reason, Optional.empty());
  }

  /** Returns a copy that says whether a person has approved the call. */
  public LocalCallDecision withApproved(boolean isApproved) {
    return new LocalCallDecision(id, allowed, rule, reason, editedArguments, isApproved, declined);
  }

  /** Returns this denial as the outcome of an approval. */
  public LocalCallDecision asDeclined() {
    return new LocalCallDecision(id, false, rule, reason, Optional.empty(), false, true);
  }

  /** Returns whether the client must get something other than what the model wrote. */
  public boolean changesReply() {
    return !allowed || editedArguments.isPresent();
  }
}
