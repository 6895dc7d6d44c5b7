package io.signalbox.engine.run.interpreter;

import static io.signalbox.engine.run.interpreter.LocalCallScenario.APPROVER;
import static io.signalbox.engine.run.interpreter.LocalCallScenario.rule;
import static io.signalbox.protocol.approval.ApprovalPolicy.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.FolderGrants;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One approval adds a folder to the workspace of its thread. */
class AddedFoldersTest {
  private static final String BILLING = "/home/ada/src/billing";
  private static final String OUTSIDE = "shell.files.exists(f, f.outside && f.operation == '%s')";
  private static final Policy.Rule[] RULES = {
    rule("write", Policy.Effect.ASK, "Bash", OUTSIDE.formatted("write")),
    rule("delete", Policy.Effect.ASK, "Bash", OUTSIDE.formatted("delete")),
    rule("control", Policy.Effect.ASK, "Bash", "shell.files.exists(f, f.category == 'control')"),
    rule("discard", Policy.Effect.ASK, "Bash", "'discard-work' in shell.actions")
  };

  private static LocalToolCall bash(String command) {
    return LocalCallScenario.bash(command).withWorkingDirectory(Optional.of("/home/ada/src/shop"));
  }

  private static ApprovalView approvalOf(String command) {
    LocalCallScenario first = new LocalCallScenario(false).enforce(RULES).reply(bash(command));
    return RunViews.approval(RunSimulator.RUN, first.run.state, first.approvals().getFirst())
        .orElseThrow();
  }

  private static LocalCallScenario withBilling() {
    ApprovalView approval = approvalOf("echo > ../billing/src/a.txt");
    LocalCallScenario later = new LocalCallScenario(false).enforce(RULES);
    FolderGrants.of(approval, BILLING, APPROVER, approval.requestedAt()).forEach(later.run::grant);
    return later;
  }

  private static List<String> offered(String command) {
    JsonNode folders = approvalOf(command).details().path("folders");
    return folders.valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void anApprovalOffersOnlyFoldersThatWouldHaveSparedItAndNeverAHomeOrAParent() {
    assertThat(offered("echo > ../billing/a")).containsExactly(BILLING, BILLING + "/a");
    assertThat(offered("echo a > /home/bob/a")).containsExactly("/home/bob/a");
    assertThat(offered("echo > ../$X/a")).isEmpty();
    assertThat(offered("echo a >> ~/.bashrc")).isEmpty();
    assertThat(offered("echo > ../billing/a; git reset --hard")).isEmpty();
    ApprovalView approval = approvalOf("echo > ../billing/a");
    assertThat(FolderGrants.of(approval, "/home/ada", APPROVER, approval.requestedAt())).isEmpty();
  }

  @Test
  void theFolderIsTreatedAsTheProjectIs() {
    for (String it : List.of("echo > ../billing/b/c", "rm ../billing/a", "cd ../billing; mv a b")) {
      assertThat(withBilling().reply(bash(it)).approvals()).as(it).isEmpty();
    }
    for (String it :
        List.of(
            "rm -r ../billing",
            "rm -r ../billing/src",
            "echo > ../billing-old/a",
            "echo > ../billing/../other/a",
            "echo > ../billing/a; echo > ../other/a")) {
      assertThat(withBilling().reply(bash(it)).approvals()).as(it).hasSize(1);
    }
  }

  @Test
  void onePersonsFolderDoesNotAnswerARuleThatNeedsTwo() {
    var two =
        new ApprovalPolicy(2, false, false, true, Optional.empty(), List.of(), List.of(), false);
    Policy.Rule it = RULES[1];
    var strict =
        new Policy.Rule(
            it.id(),
            it.effect(),
            it.tools(),
            it.when(),
            it.approvers(),
            it.reason(),
            it.localTools(),
            Optional.of(two));
    assertThat(withBilling().enforce(RULES[0], strict).reply(bash("rm ../billing/a")).approvals())
        .hasSize(1);
  }

  @Test
  void theFolderAnswersNeitherOtherApproversNorAnotherPolicyNorADenial() {
    LocalToolCall write = bash("echo > ../billing/a");
    LocalCallScenario other = withBilling();
    other.run.policies(new Policy("other", "", "enforce", List.of(RULES)));
    assertThat(other.reply(write).approvals()).hasSize(1);

    var denial = rule("never", Policy.Effect.DENY, "Bash", OUTSIDE.formatted("write"));
    LocalCallScenario denied = withBilling().enforce(RULES[0], denial).reply(write);
    assertThat(denied.run.facts(RunEvent.GrantUsed.class)).isEmpty();
    assertThat(denied.approvals()).isEmpty();

    List<String> admins = List.of("role:admin");
    assertThat(
            List.of(
                FolderGrants.keyOf("t1", "user:ada", write, "policy:p/a", admins, PLAIN),
                FolderGrants.keyOf("t2", "user:ada", write, "policy:p/a", admins, PLAIN),
                FolderGrants.keyOf("t1", "user:bob", write, "policy:p/a", admins, PLAIN),
                FolderGrants.keyOf(
                    "t1", "user:ada", write, "policy:p/a", List.of("user:eve"), PLAIN)))
        .doesNotHaveDuplicates();
  }
}
