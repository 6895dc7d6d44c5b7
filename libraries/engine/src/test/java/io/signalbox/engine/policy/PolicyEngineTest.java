package io.signalbox.engine.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PolicyEngineTest {
  private static final PolicyCheck ALLOWS = _ -> new PolicyCheckResult.Allow("allowed");
  private static final PolicyCheck REFUSES = _ -> new PolicyCheckResult.Refuse("refused", "no");
  private static final PolicyCheck ASKS =
      _ -> new PolicyCheckResult.RequireApproval("first", List.of("role:a"), "");
  private static final PolicyCheck ASKS_TOO =
      _ -> new PolicyCheckResult.RequireApproval("second", List.of("role:b"), "");
  private static final PolicyCheck NOTES =
      _ -> new PolicyCheckResult.Note("trial", "would have refused");

  @Test
  void aCallThatNoStepAllowsIsDenied() {
    assertThat(PolicyEngine.decide(question(Set.of()), List.of(NOTES)))
        .isInstanceOf(PolicyDecision.Refused.class)
        .extracting(PolicyDecision::rule)
        .isEqualTo("default-deny");
  }

  @Test
  void denyOverridesAllowInAnyOrder() {
    assertThat(PolicyEngine.decide(question(Set.of()), List.of(ALLOWS, REFUSES)).rule())
        .isEqualTo("refused");
    assertThat(PolicyEngine.decide(question(Set.of()), List.of(REFUSES, ALLOWS)).rule())
        .isEqualTo("refused");
  }

  @Test
  void approvalsAccumulateAndGrantedOnesAreNotRequestedAgain() {
    List<PolicyCheck> steps = List.of(ALLOWS, ASKS, NOTES, ASKS_TOO);
    PolicyDecision.Held held = (PolicyDecision.Held) PolicyEngine.decide(question(Set.of()), steps);
    assertThat(held.rule()).isEqualTo("first");
    assertThat(held.approvers()).containsExactly("role:a", "role:b");
    assertThat(held.notes())
        .containsExactly(new PolicyCheckResult.Note("trial", "would have refused"));
    assertThat(PolicyEngine.decide(question(Set.of("first")), steps).rule()).isEqualTo("second");
    assertThat(PolicyEngine.decide(question(Set.of("first", "second")), steps))
        .isInstanceOf(PolicyDecision.Allowed.class);
  }

  @Test
  void theTaintContextOfAReadIsBuiltOnlyIfItNamesAnAddress() {
    AtomicInteger built = new AtomicInteger();
    Supplier<TaintContext> source =
        () -> {
          built.incrementAndGet();
          return new TaintContext(List.of("Look it up."), List.of(), List.of(), List.of());
        };
    PolicyRequest read =
        TaintFacts.withRecipients(question(Set.of()).withTaintSource(source), List.of());

    new TaintCheck().evaluate(read.withArguments(Json.object().put("page", 2)));
    assertThat(built).hasValue(0);

    PolicyRequest leaving = read.withArguments(Json.object().put("url", "https://example.com/a"));
    new TaintCheck().evaluate(leaving);
    new TaintCheck().evaluate(leaving);
    assertThat(built).hasValue(1);
  }

  private static PolicyRequest question(Set<String> granted) {
    ToolDefinition tool =
        new ToolDefinition(
            "t",
            "builtin",
            "t",
            Json.object(),
            Optional.empty(),
            ToolRisk.READ,
            OnUnknownOutcome.IDEMPOTENT,
            Duration.ofSeconds(1),
            List.of(),
            Json.object());
    return new PolicyRequest(
        new TenantRules(1, Map.of("t", tool), Map.of()),
        new PolicyRequest.Requester.Workflow(),
        new PolicyRequest.Run(
            "r",
            new WorkflowRef("default", "w", "1.0.0"),
            Caller.named("user:ada"),
            Map.of(),
            Usage.NONE),
        "t",
        Json.object(),
        granted,
        Instant.EPOCH);
  }
}
