package io.signalbox.detectors;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.TestGuardrails;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.quota.ModelCallRules;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates guardrails with the detectors of the extension, which may call services on loopback. */
final class ShippedDetectors {
  private ShippedDetectors() {}

  static GuardrailEnforcer guardrails(String settings, Map<String, String> secrets) {
    var config =
        ConfigFactory.parseString("signalbox.agents.guardrails { " + settings + " }")
            .withFallback(ConfigFactory.load());
    var calls =
        new DetectorDescriptor.Context(
            new EgressGuard(new EgressSettings(List.of("*"), List.of(), true, Set.of())),
            TestGuardrails.secrets(secrets),
            TestGuardrails.pipeline(ModelCallRules.NONE, Map.of(), _ -> {}),
            TestSecrets.upstreams(TestGuardrails.secrets(secrets)));
    return TestGuardrails.with(new DetectorsExtension().detectors(config, calls));
  }
}
