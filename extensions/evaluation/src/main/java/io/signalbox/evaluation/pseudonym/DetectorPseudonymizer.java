package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.RefusalException;
import java.util.Map;

/** Masks the secrets that the gateway knows, and replaces what the guardrails' detectors find. */
public record DetectorPseudonymizer(SecretStore secrets) implements Pseudonymizer {
  @Override
  public Findings find(JsonNode document, Rules rules) {
    return DocumentPseudonyms.find(document, rules, masker(rules)::mask);
  }

  @Override
  public Replacer replacerOf(Map<String, String> values, Rules rules) {
    return new DocumentPseudonyms(values, rules, masker(rules)::mask);
  }

  private SecretMasker masker(Rules rules) {
    try {
      return SecretMasker.maskingOnly(secrets.forTenant(rules.tenant()));
    } catch (CallException e) {
      throw RefusalException.busy(
          "Nothing was exported, because the secrets to remove cannot be read: " + e.getMessage());
    }
  }
}
