package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class AmbiguousResponseHandlerTest {
  private static final Outcome AWAY = answered("communication", 503, false);

  private static Outcome answered(String kind, int status, boolean repeats) {
    var error = new Outcome.Failed(kind, status, "so it said", Optional.empty());
    return new Outcome.Unknown("so it said", Optional.of(error), repeats);
  }

  @Test
  void aDefinitionThatTriesAgainSendsTheSameCallUnderItsKey() {
    RunSimulator play =
        RunSimulator.of(
                """
                - attempt:
                    try:
                      - post: { call: http, with: { method: post, endpoint: 'https://h.example/' } }
                    catch:
                      errors: { with: { status: 503 } }
                      retry: { delay: { seconds: 1 }, limit: { attempt: { count: 3 } } }
                """)
            .start("{}");
    String key = play.lastSent().key();
    answer(play, AWAY).pass(Duration.ofSeconds(2));
    answer(play, AWAY).pass(Duration.ofSeconds(2));
    assertThat(play.sent()).hasSize(3).allMatch(it -> it.key().equals(key));
    assertThat(play.lastSent().doubted()).isTrue();
    play.succeed(key, 3, "{\"made\":1}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"made\":1}"));
    assertThat(play.facts(RunEvent.CallUnknown.class)).hasSize(2);
    assertThat(play.facts(RunEvent.CallSettled.class)).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(OnUnknownOutcome.class)
  void aToolsPolicyDecides(OnUnknownOutcome policy) {
    RunSimulator play =
        RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: {} } }")
            .tool("t", policy)
            .start("{}");
    answer(play, AWAY);
    switch (policy) {
      case IDEMPOTENT -> assertThat(play.lastSent().attempt()).isEqualTo(2);
      case PROBE -> assertThat(play.lastSent().mode()).isEqualTo(Perform.Mode.PROBE);
      case ASK -> assertThat(play.status()).isEqualTo(RunStatus.WAITING);
      case FAIL -> assertThat(play.view().error().orElseThrow().status()).isEqualTo(503);
    }
    assertThat(play.facts(RunEvent.CallSettled.class))
        .noneMatch(it -> it.outcome() instanceof Outcome.Failed);
  }

  @Test
  void aPersonIsAskedIfARetryWouldGetTheSameResponse() {
    RunSimulator play =
        RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: {} } }")
            .tool("t", OnUnknownOutcome.IDEMPOTENT)
            .start("{}");
    answer(play, answered("runtime", 502, true));
    assertThat(play.sent()).hasSize(1);
    assertThat(play.view().waitingFor().getFirst().kind()).isEqualTo("outcome");
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 403, 407, 409, 423, 425, 429, 503})
  void aPutThatCannotBeSentAgainIsNotReportedAsFailed(int status) {
    RunSimulator play =
        RunSimulator.of(
                "- put: { call: http, with: { method: put, endpoint: 'https://h.example/' } }")
            .start("{}")
            .crash();
    play.fail(play.lastSent().key(), 2, "communication", status);
    assertThat(play.view().error().orElseThrow().status()).isEqualTo(status);
    assertThat(play.facts(RunEvent.CallSettled.class)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"TOOL_ERROR,true", "RESULT_INVALID,false"})
  void aLateResultSettlesAnUnknownCallOnlyIfItReportsAFailure(ErrorCode code, boolean settles) {
    RunSimulator play =
        RunSimulator.of("- act: { call: tool, with: { tool: t, arguments: {} } }")
            .tool("t", OnUnknownOutcome.FAIL)
            .start("{}")
            .crash();
    answer(play, new Outcome.Failed("runtime", 424, "no", Optional.empty()).withCode(code));
    assertThat(play.facts(RunEvent.CallSettled.class).getLast().outcome())
        .isInstanceOf(settles ? Outcome.Failed.class : Outcome.Unknown.class);
  }

  private static RunSimulator answer(RunSimulator play, Outcome outcome) {
    return play.give(
        new RunInput.Performed(play.lastSent().key(), play.lastSent().attempt(), outcome));
  }
}
