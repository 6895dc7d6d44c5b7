package io.signalbox.runtime.run.interpreter;

import static io.signalbox.runtime.run.interpreter.ChildRunsTest.effects;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.run.state.RunEffect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A try never starts a child with agents from its beginning unless the workflow asks for it. */
class RetryWarningsTest {
  private static final String CHILD =
      "run: {workflow: {namespace: ns, name: child, version: latest}}";
  private static final String TIMED = "{c: {" + CHILD + ", timeout: {after: PT1M}}}";
  private static final String RETRY = "limit: {attempt: {count: 3}}";

  private static RunSimulator parent(String task, String retry, boolean hasAgents) {
    RunSimulator run =
        RunSimulator.of("- t: {try: [" + task + "], catch: {retry: {" + retry + "}}}").start("{}");
    String key = effects(run, RunEffect.FindChild.class).getFirst().key();
    return run.give(
            new RunInput.ChildFound(
                key, Optional.of(new WorkflowRef("ns", "child", "1.0.0")), "sha256:c", hasAgents))
        .crash();
  }

  private static void assertNotRetried(RunSimulator run) {
    assertThat(run.facts(RunEvent.RetryScheduled.class)).isEmpty();
    WorkflowError error = run.facts(RunEvent.RunFaulted.class).getFirst().error();
    assertThat(error.retryRepeatsCalls()).isTrue();
    assertThat(error.detail().orElseThrow()).contains("not retried");
  }

  private static StartRun order(RunSimulator parent) {
    return effects(parent, RunEffect.StartChild.class).getFirst().order();
  }

  @Test
  void aChildWithAgentsThatWasCancelledIsNotStartedAgain() {
    String sibling =
        "{f: {fork: {branches: [{c: {"
            + CHILD
            + "}}, {w: {wait: PT1H, timeout: {after: PT1M}}}]}}}";
    for (String task : List.of(TIMED, sibling)) {
      assertNotRetried(parent(task, RETRY, true).pass(Duration.ofMinutes(2)));
    }
  }

  @Test
  void aChildWithoutAgentsOrAnExplicitConditionIsRetried() {
    for (RunSimulator run :
        List.of(
            parent(TIMED, RETRY, false),
            parent(TIMED, RETRY + ", when: '${ .retryRepeatsCalls }'", true))) {
      assertThat(run.pass(Duration.ofMinutes(2)).facts(RunEvent.RetryScheduled.class)).hasSize(1);
    }
  }

  @Test
  void aChildThatRejectsItsResultAfterAnEffectIsNotStartedAgain() {
    RunSimulator parent = parent("{c: {" + CHILD + "}}", RETRY, true);
    RunSimulator child =
        RunSimulator.of(
                "- a: {call: agent, with: {agent: clerk, message: Pay}}\n"
                    + "- giveUp: {raise: {error: {type: 'https://example.com/e', status: 422}}}")
            .tool("pay", OnUnknownOutcome.ASK)
            .agent("clerk", "pay")
            .give(new RunInput.Start(order(parent), ""));
    String key = child.facts(RunEvent.CallDispatched.class).getFirst().key();
    child.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", "s"), key, "c1", "pay", Json.object()));
    child.succeed(child.lastSent().key(), 1, "{}").succeed(key, 1, "{}");
    RunEffect.ReportToParent report = effects(child, RunEffect.ReportToParent.class).getFirst();
    assertNotRetried(parent.give(new RunInput.Performed(report.key(), 1, report.outcome())));
  }

  @Test
  void aForkOfAChildKeepsTheNamespacesOfItsAncestors() {
    RunSimulator child =
        RunSimulator.of("- w: {wait: PT1H}")
            .give(new RunInput.Start(order(parent(TIMED, RETRY, false)), ""));

    var fork =
        new ForkRun(
            "r0",
            child.state.nextSeq() - 1,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "user:bob",
            Optional.empty());
    child.give(new RunInput.Forked(fork, child.now, List.of())).crash();
    assertThat(child.state.startInfo().parent()).isEmpty();
    assertThat(FreezeRules.namespaces(child.state.startInfo()))
        .containsExactly("default", "default");
  }
}
