package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.ApprovalPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A tool's interface for agents and workflows, and its connection settings.
 *
 * @param name unique within the tenant, such as {@code jira.create-issue}
 * @param kind {@code http}, {@code sql} or {@code builtin}
 * @param parameters the JSON Schema 2020-12 of the arguments
 * @param result the JSON Schema of the result, if declared
 * @param approvers if not empty, every call waits until one of them approves; entries are {@code
 *     role:NAME} or {@code user:ID}
 * @param config the settings of the tool's kind, such as an endpoint or a query
 * @param approval how approval is requested
 * @param taint the declared trust of its results and roles of its arguments
 * @param fuse its circuit breaker and concurrency limit; the configured defaults if absent
 * @param connector the connector that executes its calls in a private network; the gateway executes
 *     them if absent
 * @param confirm whether the end user must confirm each call, before any approval
 * @param action the arguments that are a call's identity and its amount
 * @param failsWhen a jq condition that is true for a result which reports a failure
 * @param waitWhileDown how long a call waits for an unavailable service
 */
public record ToolDefinition(
    String name,
    String kind,
    String description,
    JsonNode parameters,
    Optional<JsonNode> result,
    ToolRisk risk,
    OnUnknownOutcome onUnknownOutcome,
    Duration timeout,
    List<String> approvers,
    JsonNode config,
    Optional<ApprovalPolicy> approval,
    Optional<ToolTaint> taint,
    Optional<ToolCircuitBreakerConfig> fuse,
    Optional<String> connector,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirm,
    Optional<ActionDeclaration> action,
    Optional<String> failsWhen,
    Optional<Duration> waitWhileDown) {
  @JsonCreator
  public ToolDefinition {
    approvers = List.copyOf(approvers);
  }

  /**
   * Creates a tool without approval policy, taint declaration, circuit breaker settings or
   * connector.
   */
  public ToolDefinition(
      String name,
      String kind,
      String description,
      JsonNode parameters,
      Optional<JsonNode> result,
      ToolRisk risk,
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
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy with the given identity and amount. */
  public ToolDefinition withAction(Optional<ActionDeclaration> other) {
    return copy(it -> it.action = other);
  }

  /** Returns a copy with the given condition for a failure. */
  public ToolDefinition withFailsWhen(Optional<String> other) {
    return copy(it -> it.failsWhen = other);
  }

  /** Returns a copy that waits this long for its service. */
  public ToolDefinition withWaitWhileDown(Optional<Duration> other) {
    return copy(it -> it.waitWhileDown = other);
  }

  /** Returns a copy with the given approval policy. */
  public ToolDefinition withApproval(Optional<ApprovalPolicy> other) {
    return copy(it -> it.approval = other);
  }

  /** Returns a copy with the given taint declaration. */
  public ToolDefinition withTaint(Optional<ToolTaint> other) {
    return copy(it -> it.taint = other);
  }

  /** Returns a copy with the given config. */
  public ToolDefinition withConfig(JsonNode other) {
    return copy(it -> it.config = other);
  }

  /** Returns a copy whose calls do or do not need the end user's confirmation. */
  public ToolDefinition withConfirm(boolean other) {
    return copy(it -> it.confirm = other);
  }

  /** Returns a copy without a connector. */
  public ToolDefinition withoutConnector() {
    return copy(it -> it.connector = Optional.empty());
  }

  /** Returns the taint declaration, or the empty one if there is none. */
  public ToolTaint trust() {
    return taint.orElse(ToolTaint.NONE);
  }

  private ToolDefinition copy(Consumer<Copy> change) {
    Copy it = new Copy();
    change.accept(it);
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
        it.config,
        it.approval,
        it.taint,
        fuse,
        it.connector,
        it.confirm,
        it.action,
        it.failsWhen,
        it.waitWhileDown);
  }

  /** The components that a copy may replace. */
  private final class Copy {
    JsonNode config = config();
    Optional<ApprovalPolicy> approval = approval();
    Optional<ToolTaint> taint = taint();
    Optional<String> connector = connector();
    boolean confirm = confirm();
    Optional<ActionDeclaration> action = action();
    Optional<String> failsWhen = failsWhen();
    Optional<Duration> waitWhileDown = waitWhileDown();
  }
}
