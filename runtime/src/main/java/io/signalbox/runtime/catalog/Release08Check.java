package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.yaml.YamlDialect;
import io.signalbox.protocol.support.yaml.YamlToJsonConverter;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.StoredDefinitions.Entry;
import io.signalbox.runtime.catalog.StoredDefinitions.Task;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the definitions of one tenant whose behaviour release 0.8, or its finalization, changes.
 */
record Release08Check(UpgradeCheck check, StoredDefinitions stored) {
  private static final Pattern DATA_PLACEHOLDER = Pattern.compile("\\{\\{\\s*data\\.");
  private static final int MAX_YAML = 16 << 20;

  void run() throws SQLException {
    for (Entry entry : stored.entries().values()) {
      String subject = entry.id().describe();
      switch (entry.parsed()) {
        case AgentDefinition it when it.abilities().stopLoops().equals(Optional.of(false)) ->
            check.add(UpgradeFinding.LOOPS_NOT_STOPPED, subject);
        case Guardrail it when it.reveal().filter(to -> !to.tools().isEmpty()).isPresent() ->
            check.add(UpgradeFinding.RULES_SEE_REVEALED_VALUES, subject);
        case Policy it when it.enforced() -> checkPolicy(subject, it);
        default -> {}
      }
    }
    stored.ofKind(ResourceId.CREW).forEach(this::checkCrew);
    stored.ofKind(ResourceId.WORKFLOW).forEach(this::checkWorkflow);
    stored.tasks().forEach(this::checkTask);
    stored
        .ofKind(ResourceId.HOOK)
        .forEach(
            hook ->
                UpgradeCheck.findChangesOfHookIn08(hook.resource().body())
                    .forEach(it -> check.add(it, hook.id().describe())));
    checkEscalations();
    checkProtectedFunctions();
  }

  private void checkPolicy(String subject, Policy policy) {
    if (!policy.facts().isEmpty()) {
      check.add(UpgradeFinding.FACT_OUTAGE_DELAYS, subject);
    }
    for (Policy.Rule rule : policy.rules()) {
      String name = "rule '%s' of %s".formatted(rule.id(), subject);
      if (!covers(rule, "exec") && (covers(rule, "exec_command") || covers(rule, "apply_patch"))) {
        check.add(UpgradeFinding.CODEX_SCRIPT_UNCOVERED, name);
      }
      if (rule.effect() == Policy.Effect.ASK && !rule.localTools().isEmpty()) {
        check.add(UpgradeFinding.LOCAL_DECISION_BINDS_THREAD, name);
      }
    }
  }

  private static boolean covers(Policy.Rule rule, String localTool) {
    return rule.localTools().stream()
        .anyMatch(it -> GlobPattern.matches(it.toLowerCase(Locale.ROOT), localTool));
  }

  private void checkCrew(Entry entry) {
    JsonNode crew = entry.resource().body().at(WorkflowCatalog.CREW_DEFINITION);
    String subject = entry.id().describe();
    if (crew.has("manager")
        || crew.path("tasks").valueStream().anyMatch(it -> it.has("accept"))
        || crew.path("until").findValue("finish") != null) {
      check.add(UpgradeFinding.STOPPED_CREW_ANSWERS_DIFFERENTLY, subject);
    }
    if (DATA_PLACEHOLDER.matcher(crew.path("tasks").toString()).find()) {
      check.add(UpgradeFinding.CREW_FILLS_PLACEHOLDERS, subject);
    }
    if (!crew.path("stopLoops").asBoolean(true)) {
      check.add(UpgradeFinding.LOOPS_NOT_STOPPED, subject);
    }
    if (tracksTaint()) {
      check.add(UpgradeFinding.CREW_TRUSTS_INPUT, subject);
    }
  }

  private boolean tracksTaint() {
    return stored.all(TaintRule.class).findAny().isPresent()
        || stored.all(ToolDefinition.class).anyMatch(it -> it.trust().onTainted().isPresent());
  }

  private void checkWorkflow(Entry entry) {
    if (entry.references().anyMatch(it -> it.kind().equals(ResourceId.CREW)) && tracksTaint()) {
      check.add(UpgradeFinding.CREW_TRUSTS_INPUT, entry.id().describe());
    }
    String source = entry.resource().source();
    // Only a tag or a no-break space is refused anew, and JSON need not be valid YAML.
    if (!source.stripLeading().startsWith("{")
        && (source.contains("!") || source.contains("\u00a0"))) {
      try {
        var _ = YamlToJsonConverter.toJson(source, YamlDialect.STRICT, MAX_YAML, MAX_YAML);
      } catch (IOException _) {
        check.add(UpgradeFinding.YAML_TAG_REFUSED, entry.id().describe());
      }
    }
  }

  private void checkTask(Task task) {
    if (task.step().beyond().compensation().isPresent()) {
      check.add(UpgradeFinding.WRITE_IN_FLIGHT_UNDONE, task.describe());
    }
    if (task.findRetried().anyMatch(this::writesAtVaryingPositions)) {
      check.add(UpgradeFinding.RETRY_FINDS_MOVED_WRITES, task.describe());
    }
    if (task.step().task() instanceof WorkflowTask.Call call
        && RejectionRule.isApproval(task.step())
        && !call.with().has("details")
        && call.with().findValues("notify").stream()
            .flatMap(JsonNode::valueStream)
            .anyMatch(it -> isSlackWithoutData(it.asText()))) {
      check.add(UpgradeFinding.SLACK_CANNOT_APPROVE, task.describe());
    }
  }

  private boolean writesAtVaryingPositions(Task task) {
    return switch (task.step().task()) {
      case WorkflowTask.For _, WorkflowTask.Mapping _ ->
          task.findNested().anyMatch(stored::mayWrite);
      case WorkflowTask.Call it -> it.kind().durable();
      default -> false;
    };
  }

  private boolean isSlackWithoutData(String channel) {
    return stored
        .find(new ResourceId(ResourceId.CHANNEL, channel))
        .map(it -> it.resource().body())
        .filter(it -> it.path("kind").asText().equals("slack"))
        .filter(it -> !it.at("/config/showUserRequest").asBoolean())
        .isPresent();
  }

  private void checkEscalations() throws SQLException {
    if (stored.ofKind("access-settings").noneMatch(it -> it.resource().body().has("defaults"))) {
      return;
    }
    String sql =
        "select name as subject from definition_owner where tenant = ? and kind = 'tool' and principal <> '%s'"
            .formatted(Owner.ADMINISTRATORS.principal());
    for (String name : check.findSubjects(sql)) {
      stored
          .tool(name)
          .flatMap(ToolDefinition::approval)
          .filter(it -> !it.escalate().isEmpty())
          .ifPresent(
              _ -> check.add(UpgradeFinding.ESCALATION_STAYS_IN_TEAM, "tool '" + name + "'"));
    }
  }

  /** A job's write is taken for a protected function if no stored or built-in tool has its name. */
  private void checkProtectedFunctions() throws SQLException {
    String sql =
        """
        select distinct owner || ', with the function ''' || tool || '''' as subject from action a
        where tenant = ? and %s and tool !~ '^(github|jira|slack|memory|run)[.]'
          and not exists (select from resource r where (r.tenant, r.kind, r.name) = (a.tenant, 'tool', a.tool))
        """
            .formatted(UpgradeCheck.OF_RECENT_JOB);
    check.addAll(UpgradeFinding.IDLE_JOB_UNFINISHED, "jobs of ", sql);
  }
}
