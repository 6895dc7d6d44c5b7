package io.signalbox.engine.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that the restrictions of a namespace apply in the runs below it, and nothing else does.
 */
class InheritedRulesTest {
  private static final ToolDefinition TOOL =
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

  private static TaintPolicy.Action onSteered(String namespace, String action) {
    TaintRule rule =
        new TaintRule(
            "r",
            "",
            List.of(namespace),
            List.of(),
            List.of(),
            Optional.of(action),
            Optional.empty(),
            List.of(),
            false,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false,
            Optional.empty());
    return new TaintPolicy(List.of(rule))
        .resolve(TOOL, "crews", List.of("team", "shop"), "a")
        .onSteered();
  }

  @Test
  void aTaintRuleFromAboveCanOnlyMakeACallStricter() {
    assertThat(onSteered("shop", "block")).isEqualTo(TaintPolicy.Action.BLOCK);
    assertThat(onSteered("shop", "ignore")).isEqualTo(TaintPolicy.Action.ASK);
    assertThat(onSteered("crews", "allow")).isEqualTo(TaintPolicy.Action.ALLOW);
    assertThat(onSteered("other", "block")).isEqualTo(TaintPolicy.Action.ASK);
  }
}
