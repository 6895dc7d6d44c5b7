package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DecisionFlow;
import io.signalbox.engine.definition.EditableData;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.catalog.StoredDefinitions.Entry;
import io.signalbox.runtime.catalog.StoredDefinitions.Task;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the definitions of one tenant whose behaviour release 0.7 has changed. */
record Release07Check(
    UpgradeCheck check, StoredDefinitions stored, UpgradeCheck.Settings settings) {
  private static final Pattern TLS_HOST = Pattern.compile("(?i)https://([a-z0-9.-]+)");

  /** Release 0.6 took a call of one of these jq functions for a reading of its whole input. */
  private static final Pattern BLIND_FUNCTION =
      Pattern.compile(
          "(?<![.\\w-])(first|last|range|error|isempty|isvalid|add|fromstream|has|path|paths|not|type|length|keys|keys_unsorted|env|def)\\b(?!\":)");

  void run() throws SQLException {
    for (Entry entry : stored.entries().values()) {
      String subject = entry.id().describe();
      switch (entry.parsed()) {
        case AgentDefinition it -> checkAgent(entry.id(), it);
        case ToolDefinition it -> checkTool(subject, it);
        case Guardrail it when it.reveal().filter(to -> !to.tools().isEmpty()).isPresent() ->
            check.add(UpgradeFinding.PSEUDONYM_MUST_RESOLVE, subject);
        case TaintRule it -> {
          check.add(UpgradeFinding.TRUSTED_REPLIES_PASS, subject);
          if (it.onSteered().filter("confirm"::equals).isPresent()) {
            check.add(UpgradeFinding.CONFIRMATION_FOLLOWS_OBJECT, subject);
          }
        }
        case ModelRoute it
            when it.firstToken().isPresent() && it.timeout().isEmpty() && it.models().size() > 1 ->
            check.add(UpgradeFinding.ROUTE_ASKS_FOR_STREAM, subject);
        default -> {}
      }
    }
    stored.ofKind(ResourceId.WORKFLOW).forEach(this::checkWorkflow);
    stored.tasks().forEach(this::checkTask);
    stored
        .ofKind(ResourceId.OPENAPI_SERVICE)
        .forEach(it -> checkHost(it.id().describe(), it.resource().body().path("baseUrl")));
    stored
        .ofKind(ResourceId.HOOK)
        .forEach(it -> check.add(UpgradeFinding.HOOK_REMEMBERS_LONGER, it.id().describe()));
    stored
        .ofKind(ResourceId.CHANNEL)
        .filter(_ -> settings.hasPublicUrl())
        .forEach(it -> check.add(UpgradeFinding.LINK_NEEDS_ASSETS, it.id().describe()));
    checkJobs();
    checkFaultedRuns();
  }

  private void checkAgent(ResourceId id, AgentDefinition agent) {
    for (Guardrail guardrail : findGuardrails(agent, _ -> true).toList()) {
      String subject = "%s, under guardrail '%s'".formatted(id.describe(), guardrail.name());
      if (restoresValues(guardrail)) {
        check.add(UpgradeFinding.REPLY_HAS_REAL_VALUES, subject);
      }
      if (!agent.tools().isEmpty()
          && Stream.of(GuardrailAction.REDACT, GuardrailAction.FLAG)
              .anyMatch(it -> findInputChecks(guardrail, it).findAny().isPresent())) {
        check.add(UpgradeFinding.INPUT_CHECK_COVERS_RESULTS, subject);
      }
    }
    // A tool with approvers or an action is known to write, and gains from the order.
    stored
        .all(ToolDefinition.class)
        .filter(it -> agent.allowsTool(it.name()) && it.risk() != ToolRisk.READ)
        .filter(it -> it.approvers().isEmpty() && it.action().isEmpty() && !it.confirm())
        .forEach(it -> check.add(UpgradeFinding.WRITES_TAKE_TURNS, "tool '" + it.name() + "'"));
  }

  /** A guardrail that the agent names applies whatever its own scope is. */
  private Stream<Guardrail> findGuardrails(AgentDefinition agent, Predicate<Guardrail> isInScope) {
    return stored
        .all(Guardrail.class)
        .filter(
            it ->
                (covers(it.agents(), agent.name()) && isInScope.test(it))
                    || agent.abilities().guardrails().contains(it.name()));
  }

  private static boolean covers(List<String> patterns, String name) {
    return patterns.isEmpty() || patterns.stream().anyMatch(it -> GlobPattern.matches(it, name));
  }

  private static Stream<GuardrailCheck> findInputChecks(
      Guardrail guardrail, GuardrailAction action) {
    return guardrail.checks().stream()
        .filter(it -> it.action() == action && it.on().contains(GuardrailStage.INPUT));
  }

  /** Returns whether the guardrail redacts a message and lets the same values pass in a reply. */
  private static boolean restoresValues(Guardrail guardrail) {
    return findInputChecks(guardrail, GuardrailAction.REDACT)
        .anyMatch(input -> guardrail.checks().stream().noneMatch(it -> hidesInReply(it, input)));
  }

  private static boolean hidesInReply(GuardrailCheck output, GuardrailCheck input) {
    return output.on().contains(GuardrailStage.OUTPUT)
        && Set.of(GuardrailAction.REDACT, GuardrailAction.BLOCK).contains(output.action())
        && output.detector().equals(input.detector())
        && output.options().equals(input.options());
  }

  private void checkWorkflow(Entry workflow) {
    if (workflow
        .references()
        .anyMatch(new ResourceId(ResourceId.TOOL, "github.set-verdict")::equals)) {
      check.add(UpgradeFinding.REVIEW_HAS_HOLES, workflow.id().describe());
    }
  }

  /** Finds the workflows that may send values which used to be redacted. */
  void findRealValuesSent() {
    stored.ofKind(ResourceId.WORKFLOW).forEach(this::checkRedaction);
  }

  private void checkRedaction(Entry workflow) {
    Set<ResourceId> reach = stored.findReach(workflow.id());
    List<Entry> used = reach.stream().flatMap(it -> stored.find(it).stream()).toList();
    if (used.stream().flatMap(Entry::tasks).noneMatch(Release07Check::sendsOutside)) {
      return;
    }
    List<String> namespaces = reach.stream().flatMap(it -> it.namespace().stream()).toList();
    for (Entry entry : used) {
      if (entry.parsed() instanceof AgentDefinition agent
          && findGuardrails(
                  agent, it -> namespaces.stream().anyMatch(name -> covers(it.namespaces(), name)))
              .anyMatch(Release07Check::restoresValues)) {
        check.add(
            UpgradeFinding.WORKFLOW_SENDS_REAL_VALUES,
            "%s, which asks %s".formatted(workflow.id().describe(), entry.id().describe()));
      }
    }
  }

  /** A read sends its arguments too, so every call counts that can leave the gateway. */
  private static boolean sendsOutside(Task task) {
    return task.step().task() instanceof WorkflowTask.Emit
        || (task.step().task() instanceof WorkflowTask.Call call
            && !Set.of(CallKind.AGENT, CallKind.APPROVAL, CallKind.WORKFLOW).contains(call.kind()));
  }

  private void checkTool(String subject, ToolDefinition tool) {
    if (tool.kind().equals("http")) {
      checkHost(subject, tool.config().path("url"));
      if (tool.risk() != ToolRisk.READ
          && tool.config().path("method").asText().equalsIgnoreCase("get")) {
        check.add(UpgradeFinding.GET_WRITE_NOT_RESENT, subject);
      }
    }
  }

  private void checkHost(String subject, JsonNode url) {
    Matcher host = TLS_HOST.matcher(url.path("uri").asText(url.asText()));
    if (host.lookingAt()
        && settings.http2Hosts().stream().noneMatch(host.group(1)::equalsIgnoreCase)) {
      check.add(UpgradeFinding.HTTP1_IS_DEFAULT, "%s of %s".formatted(host.group(1), subject));
    }
  }

  private void checkTask(Task task) {
    WorkflowStep step = task.step();
    switch (step.task()) {
      case WorkflowTask.Call it when it.kind() == CallKind.HTTP ->
          checkHost(task.id().describe(), it.with().path("endpoint"));
      case WorkflowTask.Call it when RejectionRule.isApproval(step) ->
          checkApproval(task, it.with());
      case WorkflowTask.Listen it when UpgradeCheck.isCorrelated(it.to()) ->
          check.add(UpgradeFinding.EVENTS_KEPT_LONGER, task.describe());
      default -> {}
    }
    if (task.findRetried().anyMatch(stored::mayWrite)) {
      check.add(UpgradeFinding.RETRY_ASKS_ABOUT_CHANGE, task.describe());
    }
  }

  private void checkApproval(Task task, JsonNode with) {
    WorkflowDefinition workflow = task.workflow();
    if (!RejectionRule.isDeclared(task.step())
        && BLIND_FUNCTION.matcher(workflow.source().toString()).find()
        && stops(task, DecisionFlow.of(workflow, task.step(), Places.ROOT))) {
      check.add(UpgradeFinding.DECISION_UNREAD, task.describe());
    }
    if (EditableData.isOffered(task.step())) {
      Places data = Places.ROOT.at(List.of("data"));
      JsonNode form = with.has("schema") ? with.at("/schema/properties") : with.path("data");
      for (var field : form.properties()) {
        if (!field.getValue().path("readOnly").asBoolean()
            && stops(task, DecisionFlow.of(workflow, task.step(), data, Set.of(field.getKey())))) {
          check.add(
              UpgradeFinding.EDIT_UNREAD, "'%s' in %s".formatted(field.getKey(), task.describe()));
        }
      }
    }
  }

  private boolean stops(Task task, DecisionFlow flow) {
    return RejectionRule.of(flow, stored.isNamed(task.id()), stored::tool) == RejectionRule.STOP;
  }

  /** A job's keys are not stored with its writes, so every job with two different ones counts. */
  private void checkJobs() throws SQLException {
    String sql =
        """
        select distinct owner || ', with the tool ''' || tool || '''' as subject from action
        where tenant = ? and %s group by run, owner, tool having count(distinct arguments) > 1
        """
            .formatted(UpgradeCheck.OF_RECENT_JOB);
    check.addAll(UpgradeFinding.JOB_KEY_NAMES_ONE_WRITE, "jobs of ", sql);
  }

  private void checkFaultedRuns() throws SQLException {
    String sql =
        """
        select namespace || '/' || workflow as subject from run_view
        where tenant = ? and status = 'faulted' group by namespace, workflow having count(*) > 1
        """;
    for (String name : check.findSubjects(sql)) {
      String[] parts = name.split("/", 2);
      stored
          .find(ResourceId.workflow(parts[0], parts[1]))
          .filter(it -> it.tasks().anyMatch(stored::mayWrite))
          .ifPresent(it -> check.add(UpgradeFinding.REPAIR_SKIPS_EQUAL_WRITES, it.id().describe()));
    }
  }
}
