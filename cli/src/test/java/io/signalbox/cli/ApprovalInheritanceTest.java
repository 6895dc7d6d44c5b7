package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks which approvers a new tool of a stored OpenAPI service gets. */
final class ApprovalInheritanceTest {
  private final JsonNode refund = operation("refund", "write");
  private final JsonNode wipe = operation("wipe", "destructive");
  private final JsonNode stored =
      CliJson.parseLenient(
          """
          {"refund": {"name": "pay", "approvers": ["role:finance"], "approval": {"quorum": 2}}}
          """);
  private final ObjectNode rules = CliJson.object();

  @Test
  void aNewDestructiveToolInheritsTheApprovalOfAllWriteTools() {
    List<JsonNode> chosen = List.of(refund, wipe, operation("list", "read"));
    assertThat(new ApprovalInheritance(List.of(refund)).apply(chosen, stored, rules))
        .extracting(ApprovalInheritance.Note::text)
        .containsExactly("The new destructive tool shop.wipe needs approval by role:finance.");
    assertThat(rules.toString())
        .isEqualTo("{\"wipe\":{\"approvers\":[\"role:finance\"],\"approval\":{\"quorum\":2}}}");
  }

  @Test
  void aNewToolGetsAWarningIfOnePeerNeedsNoApproval() {
    List<JsonNode> existing = List.of(refund, operation("comment", "write"));
    assertThat(new ApprovalInheritance(existing).apply(List.of(wipe), stored, rules))
        .extracting(ApprovalInheritance.Note::label)
        .containsExactly("warning");
    assertThat(rules.has("wipe")).isFalse();
  }

  @Test
  void approversFromTheOptionsStay() {
    rules.putObject("wipe").putArray("approvers").add("user:ann");
    new ApprovalInheritance(List.of(refund)).apply(List.of(wipe), stored, rules);
    assertThat(rules.at("/wipe/approvers/0").asText()).isEqualTo("user:ann");
  }

  private static JsonNode operation(String id, String risk) {
    return CliJson.object().put("id", id).put("risk", risk).put("tool", "shop." + id);
  }
}
