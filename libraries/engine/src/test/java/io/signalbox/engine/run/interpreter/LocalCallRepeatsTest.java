package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.LocalCallScenario.APPROVER;
import static io.signalbox.engine.run.interpreter.LocalCallScenario.bash;
import static io.signalbox.engine.run.interpreter.LocalCallScenario.rule;
import static io.signalbox.protocol.policy.Policy.Effect.ASK;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RepeatGrants;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One approval covers the repeats of a local tool call. */
class LocalCallRepeatsTest {
  private static final Policy.Rule ASK_BASH = rule("ask", ASK, "Bash", "");

  @Test
  void oneAnswerCoversOnlyTheSameCallInTheSameFolderUntilItExpires() {
    LocalCallScenario first = new LocalCallScenario(false).enforce(ASK_BASH).reply(bash("a"));
    ApprovalView approval =
        RunViews.approval(RunSimulator.RUN, first.run.state, first.approvals().getFirst())
            .orElseThrow();
    StandingGrant grant = RepeatGrants.of(approval, APPROVER, approval.requestedAt()).getFirst();
    assertThat(Json.tree(grant).path("arguments")).isEmpty();
    assertThat(grant.reason().orElseThrow())
        .contains(approval.requestedBy(), approval.id() + " shows the call");

    LocalCallScenario later = new LocalCallScenario(false).enforce(ASK_BASH);
    later.run.grant(grant);
    later.reply(
        bash("a").withArguments(Json.object().put("command", "a").put("description", "Again")),
        bash("b"),
        bash("a").withWorkingDirectory(Optional.of("/srv")),
        bash("a").withArguments(Json.object().put("command", "a").put("workdir", "/srv")));
    assertThat(later.approvals()).hasSize(3);
    assertThat(later.run.facts(RunEvent.GrantUsed.class)).hasSize(1);

    LocalCallScenario expired = new LocalCallScenario(false).enforce(ASK_BASH);
    expired.run.grant(
        RepeatGrants.of(approval, APPROVER, approval.requestedAt().minusSeconds(86_401))
            .getFirst());
    assertThat(expired.reply(bash("a")).approvals()).hasSize(1);
  }

  @Test
  void anAnswerToTaintTrackingCoversOnlyCallsWhoseSubjectsWereAllAnswered() {
    TaintPolicy enforced =
        new TaintPolicy(
            List.of(
                Json.MAPPER.convertValue(
                    RunSimulator.json(
                        "{\"name\":\"r\",\"description\":\"\",\"namespaces\":[],\"agents\":[],\"tools\":[],\"approvers\":[],\"external\":true}"),
                    TaintRule.class)));
    LocalCallScenario first = new LocalCallScenario(false);
    first.run.taint = enforced;
    first.reply(steered("a", "host"));
    ApprovalView approval =
        RunViews.approval(RunSimulator.RUN, first.run.state, first.approvals().getFirst())
            .orElseThrow();

    LocalCallScenario later = new LocalCallScenario(false);
    later.run.taint = enforced;
    RepeatGrants.of(approval, APPROVER, approval.requestedAt()).forEach(later.run::grant);
    later.reply(steered("b", "host"), steered("c", "host", "file"), steered("d", "other"));
    assertThat(later.run.facts(RunEvent.GrantUsed.class)).hasSize(1);
    assertThat(later.approvals()).hasSize(2);
  }

  private static LocalToolCall steered(String command, String... subjects) {
    List<TaintEvidence.Finding> findings =
        Stream.of(subjects)
            .map(
                it ->
                    new TaintEvidence.Finding(
                        "/command",
                        List.of("tool Read"),
                        "it is steered",
                        Optional.empty(),
                        Optional.of(it)))
            .toList();
    return bash(command)
        .withTaint(
            Optional.of(
                new TaintEvidence(
                    true, Optional.empty(), true, findings, List.of("tool Read"), List.of())));
  }

  @Test
  void theKeyOfARepeatDependsOnTheThreadAndTheCaller() {
    assertThat(
            List.of(
                RepeatGrants.keyOf("t1", "user:ada", bash("a")),
                RepeatGrants.keyOf("t2", "user:ada", bash("a")),
                RepeatGrants.keyOf("t1", "user:bob", bash("a"))))
        .doesNotHaveDuplicates();
  }

  @Test
  void onlyAShellToolsDescriptionMayDifferInARepeat() {
    ObjectNode create = Json.object().put("command", "create");
    assertThat(
            Stream.of("A typo", "The customer list")
                .map(it -> create.deepCopy().put("description", it))
                .map(it -> LocalToolCall.of("c", "mcp__tracker__issue", it))
                .map(it -> RepeatGrants.keyOf("t1", "user:ada", it)))
        .doesNotHaveDuplicates();
  }
}
