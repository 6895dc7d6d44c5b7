package io.signalbox.engine.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.engine.policy.condition.PolicySet;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.Policy.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeniedToolsTest {
  private static boolean barred(Effect effect, String when) {
    return barred("enforce", effect, when);
  }

  private static boolean barred(String mode, Effect effect, String when) {
    Policy.Rule rule =
        new Policy.Rule(
            "r",
            effect,
            List.of("shop.*"),
            Optional.of(when).filter(it -> !it.isEmpty()),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty());
    CompiledPolicy policy =
        CompiledPolicy.compile(new Policy("p", "", mode, List.of(rule))).policy().orElseThrow();
    TenantRules rules = new TenantRules(1, Map.of(), Map.of());
    TenantRules with =
        rules.with(new AccessRules(rules.accessRules().roles(), new PolicySet(List.of(policy))));
    return !DeniedTools.among(
            with,
            Caller.named("user:ada"),
            new PolicyRequest.Requester.Workflow(),
            List.of("shop.pay", "other"))
        .isEmpty();
  }

  @Test
  void aToolThatIsDeniedForEveryCallIsListedAsDenied() {
    assertThat(barred(Effect.DENY, "")).isTrue();
    assertThat(barred(Effect.DENY, "principal.id == 'user:ada'")).isTrue();
    assertThat(barred(Effect.DENY, "principal.id == 'user:ada' || arguments.sum > 5")).isTrue();
    assertThat(barred(Effect.ALLOW, "principal.id == 'user:bob'")).isTrue();
  }

  @Test
  void aConditionalDenialOrAnApprovalDoesNotDenyTheTool() {
    assertThat(barred(Effect.DENY, "principal.id == 'user:bob'")).isFalse();
    assertThat(barred(Effect.DENY, "arguments.sum > 5")).isFalse();
    assertThat(barred(Effect.DENY, "time < timestamp('2000-01-01T00:00:00Z')")).isFalse();
    assertThat(barred(Effect.ALLOW, "arguments.sum < 5")).isFalse();
    assertThat(barred(Effect.ASK, "")).isFalse();
    assertThat(barred("shadow", Effect.DENY, "")).isFalse();
  }
}
