package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a run tells its executors and its agents. */
class RunEffectDeriverTest {
  private static ToolDefinition tool(String server, String name) {
    return new ToolDefinition(
        server + "." + name,
        "mcp",
        "",
        Json.object(),
        Optional.empty(),
        ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ofSeconds(10),
        List.of(),
        Json.object().put("server", server));
  }

  @Test
  void aCallSaysWhetherItsServerHasAnsweredTheRunAlsoAfterACrash() {
    RunSimulator run =
        RunSimulator.of(
                """
            - select: {call: tool, with: {tool: tracker.select}}
            - other: {call: tool, with: {tool: mail.send}}
            - pause: {wait: {seconds: 5}}
            - create: {call: tool, with: {tool: tracker.create}}
            """)
            .tool(tool("tracker", "select"))
            .tool(tool("mail", "send"))
            .tool(tool("tracker", "create"))
            .start("{}");
    run.succeed(run.lastSent().key(), 1, "{}");
    run.succeed(run.lastSent().key(), 1, "{}").crash().pass(Duration.ofSeconds(6));

    assertThat(run.sent())
        .map(it -> it.earlier().orElseThrow().inRun())
        .containsExactly(false, false, true);
  }
}
