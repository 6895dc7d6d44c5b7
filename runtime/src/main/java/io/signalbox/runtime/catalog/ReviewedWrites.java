package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowTask;
import java.time.Instant;
import java.util.function.Predicate;

/** Tells whether a person will review every write of a workflow. This class is pure. */
public final class ReviewedWrites {
  private ReviewedWrites() {}

  /**
   * Returns whether a workflow writes only through tools that have approvers and no standing grant.
   */
  public static boolean cover(WorkflowDefinition workflow, TenantRules rules, Instant now) {
    Predicate<String> isReviewed =
        tool ->
            rules.tool(tool).filter(it -> !it.approvers().isEmpty()).isPresent()
                && rules.grants().values().stream()
                    .noneMatch(it -> it.tool().equals(tool) && it.until().isAfter(now));
    return workflow.steps().values().stream()
        .filter(it -> RejectionRule.mayWrite(it, rules::tool))
        .allMatch(
            it ->
                it.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with)
                    && kind == CallKind.TOOL
                    && isReviewed.test(with.path("tool").asText()));
  }
}
