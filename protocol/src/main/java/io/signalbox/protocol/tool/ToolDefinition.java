package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.ApprovalPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A tool as agents and workflows see it, and how it is reached.
 *
 * @param name unique in its tenant, such as {@code jira.create-issue}
 * @param kind {@code http}, {@code sql} or {@code builtin}
 * @param parameters JSON Schema 2020-12 of the arguments
 * @param result JSON Schema of the result, if declared
 * @param approvers when not empty, every call is held until one of them approves; entries are
 *     {@code role:NAME} or {@code user:ID}
 * @param config what the kind needs: an endpoint, a query, ...
 * @param approval how they are asked
 * @param taint what is declared of the trust in its results and of its arguments
 * @param fuse when it is left alone, and how often it is called at once; as configured if absent
 * @param connector who carries its calls out, inside a private network; the gateway if absent
 */
public record ToolDefinition(
    String name,
    String kind,
    String description,
    JsonNode parameters,
    Optional<JsonNode> result,
    Risk risk,
    OnUnknownOutcome onUnknownOutcome,
    Duration timeout,
    List<String> approvers,
    JsonNode config,
    Optional<ApprovalPolicy> approval,
    Optional<ToolTaint> taint,
    Optional<ToolFuse> fuse,
    Optional<String> connector) {
  @JsonCreator
  public ToolDefinition {
    approvers = List.copyOf(approvers);
  }

  /** One that declares nothing of approval, trust, fuse and connector. */
  public ToolDefinition(
      String name,
      String kind,
      String description,
      JsonNode parameters,
      Optional<JsonNode> result,
      Risk risk,
      OnUnknownOutcome onUnknownOutcome,
      Duration timeout,
      List<String> approvers,
      JsonNode config) {
    this(
        name,
        kind,
        description,
        parameters,
        result,
        risk,
        onUnknownOutcome,
        timeout,
        approvers,
        config,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** The same, its approvers asked in this way. */
  public ToolDefinition withApproval(Optional<ApprovalPolicy> other) {
    return new ToolDefinition(
        name,
        kind,
        description,
        parameters,
        result,
        risk,
        onUnknownOutcome,
        timeout,
        approvers,
        config,
        other,
        taint,
        fuse,
        connector);
  }

  /** The same, with this declared of trust. */
  public ToolDefinition withTaint(Optional<ToolTaint> other) {
    return new ToolDefinition(
        name,
        kind,
        description,
        parameters,
        result,
        risk,
        onUnknownOutcome,
        timeout,
        approvers,
        config,
        approval,
        other,
        fuse,
        connector);
  }

  /** The same without a connector. */
  public ToolDefinition here() {
    return new ToolDefinition(
        name,
        kind,
        description,
        parameters,
        result,
        risk,
        onUnknownOutcome,
        timeout,
        approvers,
        config,
        approval,
        taint,
        fuse,
        Optional.empty());
  }

  /** What is declared of trust, or that nothing is. */
  public ToolTaint trust() {
    return taint.orElse(ToolTaint.NONE);
  }
}
