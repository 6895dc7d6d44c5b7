package io.signalbox.runtime.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import org.junit.jupiter.api.Test;

final class StoredPolicyConditionsTest {
  @Test
  void earlierVersionsSeeTheStrictestReadingOfAConditionThatTheyCannotCompile() throws Exception {
    JsonNode policy =
        Json.MAPPER.readTree(
            """
            {"rules": [{"effect": "ask", "when": "shell.opaque"},
                       {"effect": "allow", "when": "!edit.outside"},
                       {"effect": "deny", "when": "arguments.shell == 'edit'"}]}""");
    JsonNode stored = StoredPolicyConditions.toStored("policy", policy);
    assertThat(stored.findValuesAsText("when"))
        .containsExactly("true", "false", "arguments.shell == 'edit'");
    assertThat(StoredPolicyConditions.fromStored("policy", stored)).isEqualTo(policy);
  }
}
