package io.signalbox.agents;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.guardrail.JudgeCallLogger;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailSettings;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.quota.QuotaEntityClient;
import io.signalbox.agents.tool.quota.QuotaTimeouts;
import io.signalbox.agents.tool.quota.SystemCallAccounting;
import io.signalbox.protocol.quota.ModelCallRules;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Creates guardrails with default settings and an in-memory pseudonym store. */
public final class TestGuardrails {
  private static final EgressSettings EGRESS =
      new EgressSettings(List.of("*"), List.of(), false, Set.of());

  private TestGuardrails() {}

  public static GuardrailEnforcer standard() {
    var guard = ConfigFactory.load().getConfig("signalbox.agents.guardrails");
    return GuardrailEnforcer.create(
        GuardrailSettings.from(guard),
        new EgressGuard(EGRESS),
        new InMemoryPseudonymStore(),
        new JudgeCallLogger(
            CompletableFuture::completedStage, (_, _) -> Optional.empty(), InstantSource.system()),
        accounting(
            ModelCallRules.NONE,
            (_, _, _) -> CompletableFuture.failedStage(new TimeoutException())));
  }

  /** Creates the accounting of a tenant with these rules. */
  public static SystemCallAccounting accounting(ModelCallRules rules, QuotaEntityClient quotas) {
    Duration timeout = Duration.ofSeconds(5);
    return new SystemCallAccounting(
        _ -> CompletableFuture.completedStage(rules),
        new QuotaAccounting(quotas, new QuotaTimeouts(timeout, timeout, 1), InstantSource.system()),
        InstantSource.system());
  }
}
