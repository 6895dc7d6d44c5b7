package io.signalbox.engine.policy.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ToolSafeguardsTest {
  private static final String PAY =
      """
      {"name": "pay", "kind": "http", "description": "Pays", "parameters": {}, "risk": "write",
       "onUnknownOutcome": "ask", "timeout": "PT30S", "approvers": ["role:a", "role:b"], "config": {},
       "approval": {"quorum": 2, "reasonRequired": true, "excludeOwner": true, "delegable": false,
         "expires": "PT1H", "escalate": [{"after": "PT9M", "to": ["role:c"], "notify": []}], "notify": []},
       "taint": {"trusted": false, "trustedFields": [], "sensitive": true, "outside": true,
         "arguments": {"to": "destination"}, "onTainted": "block"}}
      """;

  private static List<String> weakened(String pointer, String value) throws IOException {
    JsonNode next = Json.MAPPER.readTree(PAY);
    JsonPointer at = JsonPointer.compile(pointer);
    ((ObjectNode) next.at(at.head()))
        .set(at.last().getMatchingProperty(), Json.MAPPER.readTree(value.replace('\'', '"')));
    return ToolSafeguards.findWeakened(
        Json.MAPPER.readValue(PAY, ToolDefinition.class),
        Json.MAPPER.treeToValue(next, ToolDefinition.class));
  }

  @Test
  void everyFieldThatProtectsACallIsCompared() throws IOException {
    for (String change :
        List.of(
            "approvers []",
            "approvers ['role:a','role:b','user:me']",
            "risk 'read'",
            "onUnknownOutcome 'idempotent'",
            "approval.quorum 1",
            "approval.reasonRequired false",
            "approval.excludeOwner false",
            "approval.delegable true",
            "approval.expires null",
            "approval.escalate [{'after':'PT1S','to':['role:c'],'notify':[]}]",
            "taint.trusted true",
            "taint.trustedFields ['a']",
            "taint.knownRecipients ['a@b.example']",
            "taint.sensitive false",
            "taint.outside false",
            "taint.arguments {'to':'payload'}",
            "taint.onTainted 'ask'")) {
      String[] words = change.split(" ", 2);
      assertThat(weakened("/" + words[0].replace('.', '/'), words[1])).containsExactly(words[0]);
    }
  }

  @Test
  void stricterAndUnrelatedChangesAreNoWeakening() throws IOException {
    assertThat(weakened("/approvers", "['role:a']")).isEmpty();
    assertThat(weakened("/risk", "'destructive'")).isEmpty();
    assertThat(weakened("/description", "'Other'")).isEmpty();
    assertThat(weakened("/approval/escalate", "[]")).isEmpty();
  }
}
