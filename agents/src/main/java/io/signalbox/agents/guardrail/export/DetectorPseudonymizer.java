package io.signalbox.agents.guardrail.export;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.suite.Pseudonymizer;
import java.util.HashMap;
import java.util.Map;

/** Masks the secrets that the gateway knows, and replaces what the guardrails' detectors find. */
public record DetectorPseudonymizer(SecretStore secrets) implements Pseudonymizer {
  @Override
  public Result apply(JsonNode document, Rules rules) {
    try {
      JsonNode masked = SecretMasker.maskingOnly(secrets.forTenant(rules.tenant())).mask(document);
      Result result = new DocumentPseudonyms(rules).apply(masked);
      Map<String, Integer> counts = new HashMap<>(result.counts());
      if (!masked.equals(document)) {
        counts.merge("secret", 1, Integer::sum);
      }
      return new Result(result.document(), result.values(), counts, result.hasBinaryData());
    } catch (CallException e) {
      throw RefusalException.busy(
          "Nothing was exported, because the secrets to remove cannot be read: " + e.getMessage());
    }
  }
}
