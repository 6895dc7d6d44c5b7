package io.signalbox.agents.tool;

import static io.signalbox.agents.tool.ToolExecutionHarness.failure;
import static io.signalbox.agents.tool.ToolExecutionHarness.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ToolResultValidatorTest {
  private static final String CONDITION = ".ok == false";
  private static final String REFUSAL = "{\"ok\": false, \"error\": \"no stock\"}";

  private record EchoTool() implements ToolSet, ToolExecutor {
    @Override
    public List<ToolDefinition> definitions() {
      return List.of(tool("builtin", ToolRisk.WRITE));
    }

    @Override
    public Map<String, ToolExecutor> executors(OutboundHttpTransport transport) {
      return Map.of("test.tool", this);
    }

    @Override
    public Outcome send(Perform request) {
      return ToolOutcomes.succeeded(request.arguments());
    }

    @Override
    public Outcome probe(Perform request) {
      return send(request);
    }
  }

  private static ToolDefinition tool(String kind, ToolRisk risk) {
    return ToolExecutionHarness.tool(kind, risk, OnUnknownOutcome.ASK, "{}", "{}");
  }

  private static Perform call(Perform.Mode mode, ToolRisk risk, String condition, String result) {
    return ToolExecutionHarness.order(
        mode, tool("builtin", risk).withFailsWhen(Optional.of(condition)), result);
  }

  private static Outcome execute(Perform call) {
    try (var tools = ToolExecutionHarness.withTools("", _ -> List.of(new EchoTool()))) {
      return tools.toolbox().execute(call);
    }
  }

  @Test
  void onlyAMatchingResultFails() {
    for (ToolRisk risk : ToolRisk.values()) {
      Outcome.Failed failed = failure(execute(call(Perform.Mode.SEND, risk, CONDITION, REFUSAL)));
      assertThat(failed.errorCode()).isEqualTo(ErrorCode.TOOL_ERROR);
      assertThat(failed.detail()).contains("no stock");
      assertThat(execute(call(Perform.Mode.SEND, risk, CONDITION, "{\"ok\": true}")))
          .isInstanceOf(Outcome.Succeeded.class);
    }
  }

  @Test
  void aRefusalSaysNothingAboutAnEarlierAttempt() {
    Perform again =
        ToolExecutionHarness.afterUnknownOutcome(
            call(Perform.Mode.SEND, ToolRisk.WRITE, CONDITION, REFUSAL));
    assertThat(execute(again)).isInstanceOf(Outcome.Unknown.class);
    assertThat(execute(call(Perform.Mode.PROBE, ToolRisk.WRITE, CONDITION, REFUSAL)))
        .isInstanceOf(Outcome.Unknown.class);
    assertThat(execute(call(Perform.Mode.PROBE, ToolRisk.WRITE, CONDITION, "{}")))
        .isInstanceOf(Outcome.Succeeded.class);
  }

  @Test
  void aBrokenConditionFailsAReadAndLeavesAWriteUnknown() {
    assertThat(
            failure(execute(call(Perform.Mode.SEND, ToolRisk.READ, ".error.code", REFUSAL)))
                .errorCode())
        .isEqualTo(ErrorCode.RESULT_INVALID);
    assertThat(execute(call(Perform.Mode.SEND, ToolRisk.WRITE, ".error.code", REFUSAL)))
        .isInstanceOfSatisfying(Outcome.Unknown.class, it -> assertThat(it.repeats()).isTrue());
  }

  @Test
  void theConditionSeesAnMcpResultAndItsPayload() {
    var validator = new ToolResultValidator(tool("mcp", ToolRisk.WRITE), OutcomeClassifier.WRITE);
    var structured = json("{\"structuredContent\": " + REFUSAL + "}");
    assertThat(validator.findFailure(".structuredContent.ok == false", structured)).isPresent();
    assertThat(
            validator
                .findFailure(CONDITION, structured)
                .flatMap(Outcome::errorResponse)
                .orElseThrow()
                .at("/result/isError")
                .asBoolean())
        .isTrue();
    assertThat(
            validator.findFailure(
                CONDITION, json("{\"content\": [{\"text\": \"{\\\"ok\\\": false}\"}]}")))
        .isPresent();
    assertThat(validator.findFailure(CONDITION, json("{\"content\": [{\"text\": \"Done.\"}]}")))
        .isEmpty();
    assertThat(validator.findFailure(CONDITION, json("{\"content\": []}"))).isEmpty();
  }
}
