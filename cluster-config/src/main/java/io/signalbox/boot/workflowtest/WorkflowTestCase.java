package io.signalbox.boot.workflowtest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.dryrun.DryRunExecutor;
import io.signalbox.engine.run.dryrun.DryRunner;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.http.rest.workflow.DryRunRoutes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRun;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult;
import io.signalbox.protocol.catalog.WorkflowCatalog.DryRunResult.ExternalRequest;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One dry run of a workflow, and the expectations that it must meet.
 *
 * @param expected the parts of {@code status}, {@code output}, {@code error} and {@code calls} to
 *     compare
 */
record WorkflowTestCase(String name, DryRun request, ObjectNode expected) {
  private static final DryRunner RUNNER =
      DryRunExecutor.withBounds(RunBounds.STANDARD, Duration.ofMinutes(1));
  private static final Principal TESTER =
      new Principal("default", "user:tester", Set.of(Role.ADMIN), true);

  static WorkflowTestCase parse(JsonFieldReader fields) {
    Instant now = fields.time("now").orElseGet(NodeClock::now);
    JsonNode input = fields.any("input").orElseGet(Json::object);
    var request = new DryRun(TESTER, "", input, DryRunRoutes.parseStubs(fields, now), now);
    JsonFieldReader expect =
        fields.optionalObject("expect").orElseGet(() -> JsonFieldReader.of(Json.object()));
    String usualStatus = expect.object("error").isPresent() ? "faulted" : "completed";
    ObjectNode expected = Json.object().put("status", expect.text("status").orElse(usualStatus));
    expect.any("output").ifPresent(it -> expected.set("output", it));
    expect.object("error").ifPresent(it -> expected.set("error", it));
    expect.object("calls").ifPresent(it -> expected.set("calls", it));
    return new WorkflowTestCase(fields.requiredText("name"), request, expected);
  }

  /** Runs the test and returns its failures. */
  List<String> run(WorkflowDefinition workflow, TenantRules rules) {
    DryRunResult result = RUNNER.execute(request, workflow, rules);
    ObjectNode actual = (ObjectNode) Json.tree(result);
    List<String> failures = new ArrayList<>();
    if (result.cut()) {
      failures.add(
          "The run was stopped, because it was too long. Look for a loop in which the last stand-in repeats.");
    }
    if (!expected.get("status").equals(actual.get("status"))) {
      result
          .error()
          .ifPresent(
              it ->
                  failures.add(
                      "The task " + it.instance() + " failed: " + it.detail().orElse(it.title())));
      result.asked().stream()
          .filter(it -> !it.answered())
          .forEach(
              it ->
                  failures.add(
                      "The task " + it.task() + " needs a stand-in with " + it.wants() + "."));
    }
    failures.addAll(result.warnings());
    compare("", expected, actual.set("calls", callsByTask(workflow, rules, result)), failures);
    return failures;
  }

  /** Lists the arguments of each task's calls, under its name, its pointer and its tool. */
  private static ObjectNode callsByTask(
      WorkflowDefinition workflow, TenantRules rules, DryRunResult result) {
    ObjectNode calls = Json.object();
    rules.tools().keySet().forEach(calls::putArray);
    Set<String> tasks = new HashSet<>();
    for (WorkflowStep step : workflow.steps().values()) {
      if (step.task() instanceof WorkflowTask.Call) {
        tasks.add(step.name());
        calls.putArray(step.name());
        calls.putArray(step.pointer());
      }
    }
    for (ExternalRequest it : result.requests()) {
      WorkflowStep step = workflow.steps().get(it.task());
      // A tool call that is rejected has not been made.
      if (step != null && (it.wants().equals("result") || RejectionRule.isApproval(step))) {
        calls.withArrayProperty(step.name()).add(it.with());
        calls.withArrayProperty(step.pointer()).add(it.with());
        if (rules.tools().containsKey(it.what()) && !tasks.contains(it.what())) {
          calls.withArrayProperty(it.what()).add(it.with());
        }
      }
    }
    return calls;
  }

  /** An object may have further fields, whereas a list must have exactly the expected items. */
  private static void compare(
      String path, JsonNode expected, JsonNode actual, List<String> failures) {
    if (expected.isObject() && actual.isObject()) {
      expected.forEachEntry(
          (name, it) -> compare(path + "." + name, it, actual.path(name), failures));
    } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
      for (int i = 0; i < expected.size(); i++) {
        compare(path + "[" + i + "]", expected.get(i), actual.get(i), failures);
      }
    } else if (Json.compareScalars(expected, actual) != 0) {
      failures.add(
          "Expected %s to be %s, but it is %s."
              .formatted(path.substring(1), expected, actual.isMissingNode() ? "missing" : actual));
    }
  }
}
