package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a credential's scopes and an author's rights limit the calls of a run. */
class RunCallersTest {
  private static final String ASK_CLERK = "- ask: {call: agent, with: {agent: clerk, message: go}}";

  static Optional<Permissions> only(String... permissions) {
    return Optional.of(
        new Permissions(
            List.of(
                Stream.of(permissions).map(it -> new Grant("*", it)).collect(Collectors.toSet()))));
  }

  private static Caller key(Optional<Permissions> scopes) {
    return new Caller(
        "user:ada",
        Optional.of(Set.of()),
        Optional.empty(),
        scopes,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  private static RunSimulator builtIn(String name, String task) {
    return RunSimulator.whole(
        "document: {dsl: '1.0.3', namespace: signalbox, name: %s, version: '1.0.0'}%ndo: [{a: %s}]"
            .formatted(name, task));
  }

  private static RunSimulator start(RunSimulator run, Optional<Caller> caller, String input) {
    return run.tool("pay", OnUnknownOutcome.ASK)
        .agent("clerk", "pay")
        .give(
            new RunInput.Start(
                new StartRun(
                    run.definition.ref(),
                    run.definition.digest(),
                    RunSimulator.json(input),
                    Map.of(),
                    "user:ada",
                    false,
                    Optional.empty(),
                    caller),
                RunSimulator.TAG));
  }

  static RunSimulator start(RunSimulator run, Optional<Permissions> scopes) {
    return start(run, Optional.of(key(scopes)), "{}");
  }

  private static RunSimulator authored(String tasks, String... permissions) {
    RunSimulator run = RunSimulator.of(tasks);
    run.definition = run.definition.withDelegated(only(permissions));
    return run;
  }

  private static RunSimulator agentPays(RunSimulator run) {
    return run.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", "s"),
            "r1-2",
            "c1",
            "pay",
            Json.object(),
            Optional.empty()));
  }

  private static RunInput jobCall(
      String tool, Optional<JsonNode> child, Optional<Permissions> scopes) {
    return new RunInput.JobRequested(
        new JobRequest.Tool(
            tool, tool, Json.object(), child, Optional.empty(), Optional.empty(), Optional.empty()),
        "user:ada",
        Optional.empty(),
        UUID.randomUUID().toString(),
        Optional.of(key(scopes)),
        false);
  }

  private static RunSimulator job(Optional<Permissions> scopes) {
    return start(builtIn("job", "{call: job, with: {idle: PT1H}}"), scopes);
  }

  private static List<String> refusals(RunSimulator run) {
    return run.facts(RunEvent.ToolRefused.class).stream().map(RunEvent.ToolRefused::rule).toList();
  }

  @Test
  void anAgentCallsOnlyTheToolsWithinTheStartersScopes() {
    assertThat(refusals(agentPays(start(RunSimulator.of(ASK_CLERK), only("run:start")))))
        .containsExactly("permission:tool:pay:call");
    assertThat(agentPays(start(RunSimulator.of(ASK_CLERK), only("tool:pay:call"))).sent())
        .hasSize(1);
  }

  @Test
  void aKeyThatMayOnlyStartAWorkflowGetsTheStepsThatItsAuthorDelegated() {
    assertThat(
            start(
                    authored("- a: {call: tool, with: {tool: pay}}", "tool:pay:call"),
                    only("run:start"))
                .sent())
        .hasSize(1);
  }

  @Test
  void memoryOutsideTheNamespaceNeedsTheStartersScope() {
    String task = "- a: {call: memory, with: {scope: 'namespace:hr', query: q}}";
    assertThat(start(RunSimulator.of(task), only("run:start")).sent()).isEmpty();
    assertThat(start(RunSimulator.of(task), only("memory:namespace:hr:read")).sent()).hasSize(1);
  }

  @Test
  void theBuiltInWorkflowsNeedTheScopeOfTheirCall() {
    Map.of(
            "{call: agent, with: {agent: clerk, message: go}}", "agent:clerk:message",
            "{call: model, with: {model: openai/m, request: {}}}", "model:openai/m:call",
            "{call: tool, with: {tool: pay}}", "tool:pay:call")
        .forEach(
            (task, permission) -> {
              assertThat(
                      start(builtIn("one", task), only("run:start"))
                          .view()
                          .error()
                          .flatMap(WorkflowError::rule))
                  .contains("permission:" + permission);
              assertThat(start(builtIn("one", task), only(permission)).view().error()).isEmpty();
            });
  }

  @Test
  void eachRequestOfAJobHasTheScopesOfItsOwnKey() {
    assertThat(
            refusals(job(Optional.empty()).give(jobCall("pay", Optional.empty(), only("mcp:*")))))
        .containsExactly("permission:tool:pay:call");
    assertThat(job(only("mcp:*")).give(jobCall("pay", Optional.empty(), Optional.empty())).sent())
        .hasSize(1);
  }

  @Test
  void aJobsChildHasTheScopesOfTheKeyThatRequestedIt() {
    JsonNode child =
        RunSimulator.json(
            "{\"namespace\": \"signalbox\", \"name\": \"ask-agent\", \"version\": \"latest\", \"input\": {}}");
    RunSimulator job =
        job(Optional.empty())
            .give(jobCall("agent.clerk", Optional.of(child), only("agent:clerk:message")))
            .crash();
    String key = job.facts(RunEvent.CallDispatched.class).getLast().key();
    job.give(
        new RunInput.ChildFound(
            key,
            Optional.of(new WorkflowRef("signalbox", "ask-agent", "1.0.0")),
            "sha256:0",
            false));
    assertThat(job.effects)
        .filteredOn(RunEffect.StartChild.class::isInstance)
        .extracting(it -> ((RunEffect.StartChild) it).order().caller())
        .containsExactly(Optional.of(key(only("agent:clerk:message"))));
  }

  @Test
  void aComputedNameIsCheckedAgainstTheAuthorsRights() {
    String task = "- a: {call: tool, with: {tool: '${ .tool }'}}";
    assertThat(
            start(authored(task, "tool:p*:call"), Optional.empty(), "{\"tool\": \"pay\"}").sent())
        .hasSize(1);
    RunSimulator refused =
        start(authored(task, "tool:echo:call"), Optional.empty(), "{\"tool\": \"pay\"}");
    assertThat(refused.sent()).isEmpty();
    assertThat(refused.view().error().flatMap(WorkflowError::rule))
        .contains("permission:tool:pay:call");
  }

  @Test
  void anAgentInAScheduledRunCallsOnlyTheAuthorsTools() {
    assertThat(
            refusals(
                agentPays(
                    start(authored(ASK_CLERK, "agent:clerk:message"), Optional.empty(), "{}"))))
        .containsExactly("permission:tool:pay:call");
    assertThat(agentPays(start(RunSimulator.of(ASK_CLERK), Optional.empty(), "{}")).sent())
        .hasSize(1);
  }

  @Test
  void aCallerWithoutScopesIsStoredAsBefore() {
    assertThat(Json.tree(key(Optional.empty())).toString())
        .isEqualTo("{\"id\":\"user:ada\",\"roles\":[]}");
  }
}
