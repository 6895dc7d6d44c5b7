package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.RunSimulator.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CrewFailureRulesTest {
  private static final String PARALLEL =
      """
      {"process": "parallel", "members": ["a", "b"], "tasks": [
        {"name": "x", "member": "a", "description": "X"}, {"name": "y", "member": "b", "description": "Y"}]}""";

  private static RunSimulator start(String crew) {
    RunSimulator run =
        RunSimulator.whole(
                new CrewCompiler("c", (ObjectNode) json(crew)).compile("1.0.0").toString())
            .tool("pay", OnUnknownOutcome.ASK, "role:admin")
            .agent("a")
            .agent("b", "pay")
            .start("{\"topic\": \"go\"}");
    return run.succeed(run.lastSent().key(), 1, "{\"by\": \"user\", \"position\": 1}");
  }

  private static String turnOf(RunSimulator run, String agent) {
    return turnsOf(run, agent).getLast();
  }

  private static List<String> turnsOf(RunSimulator run, String agent) {
    return run.facts(RunEvent.CallDispatched.class).stream()
        .filter(it -> it.kind() == CallKind.AGENT && it.target().equals(agent))
        .map(RunEvent.CallDispatched::key)
        .toList();
  }

  private static void reply(RunSimulator run, String agent) {
    String result =
        """
        {"by": "%s", "position": 2, "mentions": [], "data": {"choice": "a"},
         "usage": {"inputTokens": 9, "outputTokens": 1, "costMicros": 1000000}}"""
            .formatted(agent);
    run.succeed(turnOf(run, agent), 1, result);
  }

  private static void fail(RunSimulator run, String agent, int status) {
    var failure = new Outcome.Failed("validation", status, "No.", Optional.empty());
    run.give(
        new RunInput.Performed(
            turnOf(run, agent), 1, failure.withUsage(new Usage(2, 90, 10, 2_000_000))));
  }

  @Test
  void aFailureWaitsForTheOtherTurnsAlsoAcrossARestart() {
    RunSimulator run = start(PARALLEL);
    fail(run, "a", 400);
    assertThat(run.crash().status()).isNotEqualTo(RunStatus.FAULTED);
    reply(run, "b");
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(run.facts(RunEvent.TaskCancelled.class)).isEmpty();
    assertThat(run.state.context().at("/tasks/y/by").asText()).isEqualTo("b");
    assertThat(run.state.context().path("tokens").asInt()).isEqualTo(110);
  }

  @Test
  void noFurtherStepStartsAfterAFailure() {
    RunSimulator run =
        start("{\"process\": \"hierarchical\", \"manager\": \"b\", \"members\": [\"a\"]}");
    run.succeed(run.lastSent().key(), 1, "{\"by\": \"crew\", \"position\": 2}");
    String steps = String.join(",", Collections.nCopies(12, "{\"to\": \"a\", \"task\": \"Go\"}"));
    String plan = "{\"by\": \"b\", \"position\": 2, \"data\": {\"steps\": [%s]}}".formatted(steps);
    run.succeed(turnOf(run, "b"), 1, plan);
    List<String> started = turnsOf(run, "a");
    fail(run, "a", 400);
    for (String key : started.subList(0, started.size() - 1)) {
      run.succeed(key, 1, "{\"by\": \"a\", \"position\": 3}");
    }
    assertThat(turnsOf(run, "a")).hasSizeBetween(2, 11).isEqualTo(started);
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void aFailureDoesNotWaitForAPerson() {
    RunSimulator run = start(PARALLEL);
    fail(run, "a", 400);
    run.give(
        new RunInput.ToolRequested(
            new SessionId("default", "b", "r1"),
            turnOf(run, "b"),
            "c1",
            "pay",
            json("{}"),
            Optional.empty()));
    assertThat(run.status()).isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void theAttemptsOfAnUncountedVoterAreCountedOnce() {
    RunSimulator run =
        start("{\"process\": \"debate\", \"rounds\": 1, \"members\": [\"a\", \"b\"]}");
    reply(run, "a");
    reply(run, "b");
    fail(run, "b", 422);
    reply(run, "a");
    fail(run, "b", 422);
    fail(run, "b", 422);
    assertThat(run.state.context().at("/vote/uncounted")).isEqualTo(json("[\"b\"]"));
    assertThat(run.state.context().path("tokens").asInt()).isEqualTo(330);
    assertThat(run.state.context().path("money").asDouble()).isEqualTo(9);
    assertThat(run.state.usage().inputTokens()).isEqualTo(270);
  }
}
