package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The interpreter gives its errors and unknown outcomes codes that workflows can use. */
class WorkflowErrorCodesTest {
  private static final String TOOL_CALL = "- act: { call: tool, with: { tool: t, arguments: {} } }";

  @Test
  void aWorkflowCatchesAnErrorByItsCode() {
    RunSimulator play =
        RunSimulator.of(
                """
                - attempt:
                    try:
                      - get: { call: http, with: { method: get, endpoint: 'https://h.example/' } }
                    catch:
                      when: ${ $error.code == "egress_denied" }
                      do:
                        - report: { set: { caught: '${ $error.code }' } }
                """)
            .start("{}");
    respond(
        play,
        new Outcome.Failed("authorization", 403, "any wording", Optional.empty())
            .withCode(ErrorCode.EGRESS_DENIED));
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"caught\":\"egress_denied\"}"));
  }

  @Test
  void aFailureFromAnOldNodeGetsTheCodeOfItsWording() {
    RunSimulator play = RunSimulator.of(TOOL_CALL).tool("t", OnUnknownOutcome.FAIL).start("{}");
    respond(
        play,
        new Outcome.Failed(
            "authorization",
            403,
            "egress: nothing was sent: h.example",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            List.of()));
    assertThat(errorCode(play)).contains("egress_denied");
  }

  @Test
  void theCodeOfAnUnknownOutcomeReachesTheJournalAndTheError() {
    RunSimulator play = RunSimulator.of(TOOL_CALL).tool("t", OnUnknownOutcome.FAIL).start("{}");
    respond(play, new Outcome.Unknown("any wording").withCode(ErrorCode.NODE_LOST));
    assertThat(play.facts(RunEvent.CallUnknown.class).getFirst().code()).contains("node_lost");
    assertThat(errorCode(play)).contains("node_lost");
  }

  @Test
  void anAttemptAfterAnExpiredLeaseHasItsCode() {
    RunSimulator play = RunSimulator.of(TOOL_CALL).tool("t", OnUnknownOutcome.FAIL).start("{}");
    respond(play, new Outcome.Absent());
    assertThat(play.facts(RunEvent.CallDispatched.class))
        .extracting(RunEvent.CallDispatched::code)
        .containsExactly(Optional.empty(), Optional.of("lease_expired"));
  }

  @Test
  void anOutputThatViolatesItsSchemaIsAnInvalidResult() {
    RunSimulator play =
        RunSimulator.of(
                "- a: { set: { n: 1 }, output: { schema: { document: { type: string } } } }")
            .start("{}");
    assertThat(errorCode(play)).contains("result_invalid");
  }

  @Test
  void aRaisedErrorKeepsItsFields() {
    RunSimulator play =
        RunSimulator.of(
                "- a: { raise: { error: { type: 'https://h.example/e', status: 418, title: T } } }")
            .start("{}");
    assertThat(play.view().error().orElseThrow().type()).isEqualTo("https://h.example/e");
    assertThat(errorCode(play)).contains("error_raised");
  }

  private static void respond(RunSimulator play, Outcome outcome) {
    play.give(new RunInput.Performed(play.lastSent().key(), play.lastSent().attempt(), outcome));
  }

  private static Optional<String> errorCode(RunSimulator play) {
    return play.view().error().orElseThrow().code();
  }
}
