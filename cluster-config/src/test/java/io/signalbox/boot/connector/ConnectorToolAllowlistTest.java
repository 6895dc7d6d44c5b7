package io.signalbox.boot.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectorToolAllowlistTest {
  private static final ObjectNode CONFIG =
      Json.object().put("url", "http://ledger/balance").put("method", "get");

  private static ToolDefinition tool(String name, String kind, ObjectNode config) {
    return new ToolDefinition(
        name,
        kind,
        "words for people",
        Json.object(),
        Optional.empty(),
        ToolRisk.READ,
        OnUnknownOutcome.IDEMPOTENT,
        Duration.ofSeconds(1),
        List.of(),
        config);
  }

  private static Optional<String> objection(ToolDefinition tool, String... rules) {
    return objection(CallKind.TOOL, Optional.of(tool), rules);
  }

  private static Optional<String> objection(
      CallKind kind, Optional<ToolDefinition> tool, String... rules) {
    return ConnectorToolAllowlist.of(List.of(rules))
        .findRejection(
            new Perform(
                new RunId("default", "r"),
                "r-1",
                1,
                Perform.Mode.SEND,
                kind,
                Json.object(),
                tool,
                Instant.EPOCH));
  }

  @Test
  void onlyListedToolsAreExecuted() {
    ToolDefinition balance = tool("ledger.balance", "http", CONFIG);
    assertThat(objection(balance, "ledger.balance")).isEmpty();
    assertThat(objection(balance, "crm.find", "ledger.*")).isEmpty();
    assertThat(objection(balance, "ledger")).isPresent();
    assertThat(objection(balance, "crm.*")).isPresent();
  }

  @Test
  void aPinnedToolIsExecutedOnlyWhileItIsUnchanged() {
    ToolDefinition balance = tool("ledger.balance", "http", CONFIG);
    String pinned = "ledger.balance@sha256:" + ConnectorToolAllowlist.digest(balance);
    ObjectNode turned = Json.object().put("method", "get").put("url", "http://ledger/balance");
    assertThat(objection(tool("ledger.balance", "http", turned), pinned)).isEmpty();
    ToolDefinition changed =
        tool("ledger.balance", "http", CONFIG.deepCopy().put("url", "http://ledger/admin"));
    assertThat(objection(changed, pinned))
        .hasValueSatisfying(it -> assertThat(it).contains(ConnectorToolAllowlist.digest(changed)));
  }

  @Test
  void onlyHttpAndSqlToolsAreExecuted() {
    assertThat(objection(tool("ledger.x", "mcp", CONFIG), "ledger.*")).isPresent();
    assertThat(objection(CallKind.PROCESS, Optional.empty(), "*")).isPresent();
    assertThat(objection(CallKind.HTTP, Optional.empty(), "*")).isPresent();
  }

  @Test
  void anEmptyRuleFailsStartup() {
    for (String odd : List.of("", "a b", "ledger.*@sha256:12", "*.balance")) {
      assertThatThrownBy(() -> ConnectorToolAllowlist.of(List.of(odd)))
          .hasMessageContaining("tools");
    }
  }
}
