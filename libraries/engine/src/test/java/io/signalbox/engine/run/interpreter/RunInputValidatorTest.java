package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunInputValidatorTest {
  private static final String SCHEMA =
      "input: { schema: { document: { properties: { order: { enum: [7, 8] } } } } }\n";
  private static final String APPROVAL =
      "- review: { call: approval, with: { title: '${ \"Order \\(.order)\" }', approvers: ['user:zoe'] } }\n";
  private static final String WAIT = "- pause: { wait: PT1H }\n";
  private static final String REFUND =
      "- refund: { set: { order: '${ $workflow.input.order }' } }\n";

  private TenantRules rules = new TenantRules(1, Map.of(), Map.of());

  private static String yaml(String head, String tasks) {
    return "document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }\n"
        + head
        + "do:\n"
        + tasks.indent(2);
  }

  private static WorkflowDefinition definition(String yaml) {
    return ((DefinitionReadResult.Valid) new DefinitionReader().read(yaml)).definition();
  }

  private static RunSimulator approved(String yaml) {
    RunSimulator run = RunSimulator.whole(yaml).start("{\"order\":7}");
    return run.decide(
        run.view().waitingFor().getFirst().id().orElseThrow(), "approve", "user:zoe", "x");
  }

  private RunInterpreter.Decision decide(String yaml, RunSimulator run, RunInput input) {
    return new RunInterpreter(RunBounds.STANDARD, _ -> true)
        .decide(new RunId("default", "r2"), definition(yaml), rules, run.state, input, run.now);
  }

  private RunInterpreter.Decision fork(
      String yaml, RunSimulator run, String input, String context) {
    ForkRun fork =
        new ForkRun(
            "r1",
            1,
            Optional.empty(),
            Optional.of(input).filter(it -> !it.isEmpty()).map(RunSimulator::json),
            Optional.of(context).filter(it -> !it.isEmpty()).map(RunSimulator::json),
            "user:bob",
            Optional.empty());
    ApprovalHistory approvals = new ApprovalHistory();
    run.facts().forEach(approvals::apply);
    return decide(
        yaml,
        run,
        new RunInput.Forked(fork, run.now, List.of(), approvals.granted(), Optional.empty()));
  }

  private static String refusal(RunInterpreter.Decision decision) {
    return decision.refusal().map(Refusal::detail).orElse("");
  }

  @Test
  void anInputThatFailedTheSchemaPassesNeitherByARetryNorByAFork() {
    String yaml = yaml(SCHEMA, WAIT);
    RunSimulator run = RunSimulator.whole(yaml).start("{\"order\":9}");
    RunInput retry =
        new RunInput.Control(RunCommand.Verb.RETRY, "user:bob", Optional.empty(), Optional.empty());

    assertThat(refusal(decide(yaml, run, retry))).contains("/input/schema");
    assertThat(refusal(fork(yaml, run, "", ""))).contains("/input/schema");
    assertThat(refusal(fork(yaml, run, "{\"order\":10}", ""))).contains("/input/schema");
    assertThat(refusal(fork(yaml, run, "{\"order\":8}", ""))).isEmpty();
  }

  @Test
  void aGrantedApprovalCoversNoOtherInputOrContext() {
    String yaml = yaml("", APPROVAL + WAIT + REFUND);
    RunSimulator run = approved(yaml);

    assertThat(refusal(fork(yaml, run, "{\"order\":8}", ""))).contains("/do/0/review");
    assertThat(refusal(fork(yaml, run, "", "{\"order\":8}"))).contains("/do/0/review");
    assertThat(refusal(fork(yaml, run, "{\"order\":7}", ""))).isEmpty();
  }

  @Test
  void whileTeamsAreSeparatedAGrantedApprovalCoversNoFork() {
    String yaml = yaml("", APPROVAL + WAIT + REFUND);
    RunSimulator run = approved(yaml);
    assertThat(refusal(fork(yaml, run, "", ""))).isEmpty();

    TenantRoles separated =
        new TenantRoles(Map.of(), Set.of(), Set.of(), true, Teams.NONE.withSeparation(true));
    rules = rules.with(new AccessRules(separated, rules.accessRules().policies()));
    assertThat(refusal(fork(yaml, run, "", ""))).contains("/do/0/review covers one run");
    assertThat(refusal(fork(yaml, RunSimulator.whole(yaml).start("{}"), "", ""))).isEmpty();
  }

  @Test
  void aRunIsNotForkedBetweenTheApprovalOfACallAndItsResult() {
    RunSimulator run =
        RunSimulator.of("- pay: { call: tool, with: { tool: pay, arguments: {} } }\n" + WAIT)
            .tool("pay", OnUnknownOutcome.ASK, "user:zoe")
            .start("{}");
    assertThat(RunInputValidator.checkApprovedCalls(run.state, run.facts().stream())).isEmpty();

    run.decide(run.view().waitingFor().getFirst().id().orElseThrow(), "approve", "user:zoe", "x");
    assertThat(RunInputValidator.checkApprovedCalls(run.state, run.facts().stream())).isPresent();

    run.succeed("r1-2", 1, "{}");
    assertThat(RunInputValidator.checkApprovedCalls(run.state, run.facts().stream())).isEmpty();
  }

  @Test
  void anApprovalThatWasSkippedStaysSkippedForNoOtherInput() {
    String yaml = yaml("", APPROVAL.replace("call:", "if: '.order > 7', call:") + WAIT + REFUND);

    assertThat(
            refusal(
                fork(yaml, RunSimulator.whole(yaml).start("{\"order\":7}"), "{\"order\":8}", "")))
        .contains("/do/0/review");
  }

  @Test
  void aForkAtTheFirstTaskAsksAboutItsOwnInput() {
    String yaml = yaml("", APPROVAL + REFUND);

    assertThat(
            fork(yaml, RunSimulator.whole(yaml).start("{\"order\":7}"), "{\"order\":8}", "")
                .events())
        .anyMatch(
            it ->
                it instanceof RunEvent.ApprovalRequested asked && asked.title().equals("Order 8"));
  }

  @Test
  void onlyAnAuthorReplacesTheContextOfAWorkflowWithSecrets() {
    String yaml = yaml("use: { secrets: [crm] }\n", WAIT);

    assertThat(refusal(fork(yaml, RunSimulator.whole(yaml).start("{}"), "", "{\"base\":\"x\"}")))
        .contains("workflow:write");
  }

  @Test
  void aGrantedApprovalMigratesOnlyToTheSameTasks() {
    String yaml = yaml("", APPROVAL + WAIT + REFUND);
    WorkflowDefinition otherRefund = definition(yaml.replace("$workflow.input.order", "9999"));
    ApprovalHistory open = new ApprovalHistory();
    RunSimulator.whole(yaml).start("{\"order\":7}").facts().forEach(open::apply);
    ApprovalHistory granted = new ApprovalHistory();
    approved(yaml).facts().forEach(granted::apply);

    assertThat(granted.findReused(definition(yaml), otherRefund)).isPresent();
    assertThat(granted.findReused(definition(yaml), definition(yaml.replace("'1.0.0'", "'1.1.0'"))))
        .isEmpty();
    assertThat(open.findReused(definition(yaml), otherRefund)).isEmpty();
    assertThat(open.findReused(definition(yaml), definition(yaml.replace("Order", "Delete"))))
        .isPresent();
  }
}
