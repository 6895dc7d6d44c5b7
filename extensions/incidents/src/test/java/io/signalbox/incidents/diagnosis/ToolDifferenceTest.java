package io.signalbox.incidents.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ToolDifferenceTest {
  private static ToolDefinition tool(String url) {
    return new ToolDefinition(
        "crm",
        "http",
        "Reads",
        Json.object(),
        Optional.empty(),
        ToolRisk.READ,
        OnUnknownOutcome.IDEMPOTENT,
        Duration.ofSeconds(1),
        List.of(),
        Json.object().put("url", url));
  }

  @Test
  void aDifferenceShowsNoCredentialAndCanHideItsValues() {
    List<RunDiagnosis.Difference> differences = new ArrayList<>();
    RunComparison.compareTool(
        tool("https://crm.example/old?token=hunter22"),
        tool("https://crm.example/new"),
        differences);
    assertThat(differences.toString()).contains("/old", "/new").doesNotContain("hunter22");

    RunDiagnosis diagnosis =
        new RunDiagnosis(
            RunDiagnosis.State.FAILED,
            List.of(),
            List.of(),
            differences,
            new RunDiagnosis.Alike(0, List.of()),
            "",
            Optional.empty(),
            List.of());
    assertThat(diagnosis.withoutToolValues().differs().toString())
        .contains("tool crm config")
        .doesNotContain("crm.example");
  }
}
