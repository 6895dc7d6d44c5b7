package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DecisionFlow;
import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.jq.FieldTracker.Places;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.TeamBudgets;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.catalog.StoredDefinitions.Entry;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the definitions and keys whose behaviour changes with this release. It only reads, and uses
 * only the tables and columns of release 0.5. Where a definition alone does not show whether it is
 * affected, its recorded calls decide. The changes of a release are reported for a database below
 * that release's format level. This class finds those of 0.6, and each later release has its own.
 */
public final class UpgradeCheck {
  /** The period in which recorded calls count. */
  public static final int RECENT_DAYS = 90;

  private static final String RECENT = "now() - interval '" + RECENT_DAYS + " days'";

  /** The format levels of the releases. */
  public static final int LEVEL_OF_06 = 9;

  public static final int LEVEL_OF_07 = 12;
  public static final int LEVEL_OF_08 = 13;

  /** The condition for a row of the table {@code action} that a job has recently written. */
  static final String OF_RECENT_JOB = "run ~ '[._]job$' and at > " + RECENT;

  /**
   * The settings that decide whether a definition is affected.
   *
   * @param hasProxy whether the gateway has an outbound proxy
   * @param hasPublicUrl whether the links in notifications lead to another host than loopback
   * @param http2Hosts the hosts that get HTTP/2
   */
  public record Settings(boolean hasProxy, boolean hasPublicUrl, List<String> http2Hosts) {
    public Settings {
      http2Hosts = List.copyOf(http2Hosts);
    }
  }

  private final Connection connection;
  private final String tenant;
  private final BiConsumer<UpgradeFinding, String> findings;
  private final StoredDefinitions stored;
  private final TenantRoles roles;

  private UpgradeCheck(
      Connection connection, String tenant, BiConsumer<UpgradeFinding, String> findings)
      throws SQLException {
    this.connection = connection;
    this.tenant = tenant;
    this.findings = findings;
    this.stored = StoredDefinitions.read(connection, tenant);
    this.roles = RoleHistoryReader.read(connection, tenant);
  }

  /**
   * Passes each finding of every tenant to the consumer, with its subject.
   *
   * @param level the database's format level
   */
  public static void run(
      Connection connection,
      int level,
      Settings settings,
      BiConsumer<UpgradeFinding, String> findings)
      throws SQLException {
    String sql =
        "select tenant from resource union select tenant from mcp_server union select tenant from action";
    for (String tenant : Sql.query(connection, sql, row -> row.getString("tenant"))) {
      var check = new UpgradeCheck(connection, tenant, findings);
      check
          .stored
          .unreadable()
          .forEach(it -> check.add(UpgradeFinding.DEFINITION_UNREADABLE, it.describe()));
      if (level < LEVEL_OF_06) {
        check.checkDefinitions();
        check.checkSchedules();
        check.checkKeyIssuers();
        check.checkHistoryRules();
        check.checkMcpSessions();
        if (settings.hasProxy()) {
          check.checkStdioServers();
        }
      }
      var release07 = new Release07Check(check, check.stored, settings);
      release07.findRealValuesSent();
      if (level < LEVEL_OF_07) {
        release07.run();
      }
      if (level < LEVEL_OF_08) {
        new Release08Check(check, check.stored).run();
      }
    }
  }

  /** Returns how release 0.8 changes a hook, which may be stored or come from the settings. */
  public static List<UpgradeFinding> findChangesOfHookIn08(JsonNode hook) {
    String type = hook.path("type").asText();
    List<UpgradeFinding> changes = new ArrayList<>();
    if (hook.at("/scheme/uniqueSignature")
        .asBoolean(Set.of("custom", "jira", "linear").contains(type))) {
      changes.add(UpgradeFinding.HOOK_KEEPS_REPLAYS);
    }
    if (type.equals("linear") && !hook.path("scheme").has("tolerance")) {
      changes.add(UpgradeFinding.LINEAR_TOLERANCE_RISES);
    }
    return changes;
  }

  private void checkDefinitions() throws SQLException {
    for (Entry entry : stored.entries().values()) {
      checkCredentials(entry);
      switch (entry.parsed()) {
        case WorkflowDefinition it -> checkSteps(entry.id(), it);
        case ToolDefinition it -> checkTool(entry, it);
        case ModelRoute it -> checkRoute(entry.id(), it);
        default -> {}
      }
      if ((entry.parsed() instanceof WorkflowDefinition
              || entry.id().kind().equals(ResourceId.AGENT))
          && entry.references().anyMatch(new ResourceId(ResourceId.TOOL, "policy.scan")::equals)) {
        add(UpgradeFinding.SCAN_HAS_MORE_POLICIES, entry.id().describe());
      }
    }
    for (Team team : roles.teams().defined().values()) {
      team.warn().stream()
          .flatMap(it -> it.channels().stream())
          .map(it -> "channel '%s' of team '%s'".formatted(it, team.name()))
          .forEach(it -> add(UpgradeFinding.CHANNEL_GETS_PROBLEMS, it));
    }
  }

  private void checkCredentials(Entry entry) throws SQLException {
    List<String> names = CredentialUseTable.namesIn(entry.resource());
    if (names.isEmpty()) {
      return;
    }
    Optional<WorkflowAuthor> author =
        entry.author().isPresent() ? entry.author() : findOwner(entry.id());
    if (author.isEmpty()) {
      return;
    }
    var credentials = new CredentialRules(stored.all(CredentialReservation.class).toList());
    for (String name : names) {
      boolean isStored = stored.entries().containsKey(new ResourceId(ResourceId.SECRET, name));
      if (CredentialUseTable.isUnchecked(entry.resource(), author, name, credentials, !isStored)
          && !CredentialUseTable.isPermitted(entry.resource(), author, name, roles)) {
        add(
            UpgradeFinding.CREDENTIAL_NEEDS_PERMISSION,
            "%s by %s uses '%s'"
                .formatted(entry.id().describe(), author.get().caller().id(), name));
      }
    }
  }

  /**
   * Release 0.5 recorded only the authors of workflows, so another definition's owner stands in.
   */
  private Optional<WorkflowAuthor> findOwner(ResourceId id) throws SQLException {
    String sql =
        "select principal from definition_owner where (tenant, kind, name) = (?, ?, ?) and principal <> ?";
    String administrators = Owner.ADMINISTRATORS.principal();
    List<String> owners = texts(sql, "principal", tenant, id.kind(), id.name(), administrators);
    if (owners.isEmpty()) {
      return Optional.empty();
    }
    var held = Optional.of(findRoles(owners.getFirst()));
    Caller owner = new Caller(owners.getFirst(), held, Optional.empty());
    return Optional.of(new WorkflowAuthor(owner, Optional.empty(), false, false));
  }

  private void checkSteps(ResourceId id, WorkflowDefinition workflow) {
    for (WorkflowStep step : workflow.steps().values()) {
      String subject = "task '%s' of %s".formatted(step.name(), id.describe());
      if (RejectionRule.isApproval(step) && !RejectionRule.isDeclared(step)) {
        DecisionFlow flow = DecisionFlow.of(workflow, step, Places.ROOT);
        if (RejectionRule.of(flow, stored.isNamed(id), stored::tool) == RejectionRule.STOP) {
          add(UpgradeFinding.DECISION_UNREAD, subject);
        }
      }
      if (step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with)
          && kind == CallKind.APPROVAL
          && with.has("expires")
          && with.path("quorum").asInt(1) > 1) {
        add(UpgradeFinding.QUORUM_EXPIRES, subject);
      }
      if (step.task() instanceof WorkflowTask.Listen listen
          && isCorrelated(listen.to())
          && !isOnlyFirst(workflow, step)) {
        add(UpgradeFinding.LISTEN_GETS_EARLIER_EVENTS, subject);
      }
    }
  }

  static boolean isCorrelated(EventConsumption to) {
    return to.filters().stream().anyMatch(EventRoutingKey::isCorrelated)
        || to.untilHeard().filter(UpgradeCheck::isCorrelated).isPresent();
  }

  /** No event can precede a workflow's first task, unless a jump returns to that task. */
  private static boolean isOnlyFirst(WorkflowDefinition workflow, WorkflowStep step) {
    return workflow.root().list().getFirst().pointer().equals(step.pointer())
        && !workflow.source().findValuesAsText("then").contains(step.name());
  }

  private void checkTool(Entry entry, ToolDefinition tool) {
    if (!tool.trust().trustedFields().isEmpty()) {
      add(UpgradeFinding.TRUSTED_FIELDS_NARROWED, entry.id().describe());
    }
    if (!CredentialUseTable.withoutUncheckedAccess(tool, entry.author().isPresent()).equals(tool)) {
      add(UpgradeFinding.TOOL_ACCESS_IGNORED, entry.id().describe());
    }
  }

  /** No definition says whether a model can stream, but the call log shows that one has. */
  private void checkRoute(ResourceId id, ModelRoute route) throws SQLException {
    Optional<Duration> limit = route.firstToken().filter(_ -> route.timeout().isEmpty());
    if (limit.isEmpty() || route.models().size() < 2) {
      return;
    }
    String sql =
        """
        select model from model_call where tenant = ? and model like ? and status = 200 and started_at > %s
        group by model having count(first_token_ms) = 0 and max(latency_ms) > ?
        """
            .formatted(RECENT);
    for (ModelRoute.Target target : route.models()) {
      String pattern = target.model().replaceAll("[%_\\\\]", "\\\\$0").replace('*', '%');
      for (String model : texts(sql, "model", tenant, pattern, limit.get().toMillis())) {
        add(UpgradeFinding.FIRST_TOKEN_LIMITS_ANSWER, model + " in " + id.describe());
      }
    }
  }

  private void checkSchedules() throws SQLException {
    record Schedule(ResourceId id, Optional<String> adopter) {}
    String sql =
        "select namespace, name, to_jsonb(s) ->> 'adopted_by' as adopter from schedule s where tenant = ?";
    Sql.RowMapper<Schedule> mapper =
        row ->
            new Schedule(
                ResourceId.workflow(row.getString("namespace"), row.getString("name")),
                Sql.optionalText(row, "adopter"));
    for (Schedule schedule : Sql.query(connection, sql, mapper, tenant)) {
      Optional<Caller> author =
          Optional.ofNullable(stored.entries().get(schedule.id))
              .flatMap(Entry::author)
              .map(WorkflowAuthor::caller);
      Optional<Caller> cause = schedule.adopter.map(Caller::named).or(() -> author);
      for (CausingPerson person : cause.map(Caller::people).orElse(List.of())) {
        checkSchedule(schedule.id, person);
      }
    }
  }

  private void checkSchedule(ResourceId workflow, CausingPerson cause) throws SQLException {
    String person = cause.person();
    String subject = "%s of %s".formatted(workflow.describe(), person);
    Set<ResourceId> reach = stored.findReach(workflow);
    if (isApprover(person, findRoles(person), reach)) {
      add(UpgradeFinding.SCHEDULE_AUTHOR_APPROVES, subject);
    }
    stored
        .all(StandingGrant.class)
        .filter(it -> !it.ownToo() && Owner.isSame(it.grantedBy(), person))
        .filter(it -> it.until().isAfter(NodeClock.SOURCE.instant()) && calls(reach, it.tool()))
        .map(it -> "%s, with the grant '%s'".formatted(subject, it.id()))
        .forEach(it -> add(UpgradeFinding.SCHEDULE_USES_OWN_GRANT, it));
    // Without separation, the runs of a schedule already belonged to its author.
    if (roles.teams().separated()
        && cause.via() != CausingPerson.Via.KEY
        && findPersonalBudgets(cause).anyMatch(it -> isCharged(it, reach))) {
      add(UpgradeFinding.SCHEDULE_SPENDS_ALLOWANCE, subject);
    }
  }

  private Stream<Budget> findPersonalBudgets(CausingPerson cause) {
    var allowances =
        cause.team().map(roles.teams().defined()::get).stream()
            .flatMap(it -> TeamBudgets.of(it).stream())
            .filter(it -> it.costMicrosFor(cause.person()).isPresent());
    return Stream.concat(allowances, stored.all(Budget.class))
        .filter(it -> it.scope().containsKey(Budget.KEY) && it.matches(Budget.KEY, cause.person()));
  }

  private static boolean isCharged(Budget budget, Set<ResourceId> reach) {
    Set<String> ofModels =
        Set.of(ResourceId.PROVIDER, ResourceId.ROUTE, ResourceId.AGENT, ResourceId.CREW);
    return !TeamBudgets.isOfTeam(budget)
        || reach.stream().anyMatch(it -> ofModels.contains(it.kind()));
  }

  /** Release 0.5 recorded the issuer of a key only in the audit log, which omits the key's ID. */
  private void checkKeyIssuers() throws SQLException {
    String sql =
        """
        select k.id || ' of ' || k.principal as key from api_key k
        where tenant = ? and split_part(principal, '/', 1) = ? and revoked_at is null and coalesce(expires_at > now(), true)
          and exists (select from audit_entry a where a.tenant = k.tenant and actor = ? and action like 'keys.%'
            and result = 'done' and at between k.created_at - interval '5 s' and k.created_at + interval '30 s')
        """;
    for (Team team : roles.teams().defined().values()) {
      for (String lead : team.leads()) {
        Set<String> held = findRoles(lead);
        if (!held.contains(Role.ADMIN) && isApprover(lead, held, stored.entries().keySet())) {
          for (String key : texts(sql, "key", tenant, "service:" + team.name(), lead)) {
            add(UpgradeFinding.KEY_ISSUER_APPROVES, "key %s, from %s".formatted(key, lead));
          }
        }
      }
    }
  }

  /**
   * Returns whether one of the definitions, or a policy for one of their tools, asks the person.
   */
  private boolean isApprover(String person, Set<String> held, Set<ResourceId> reach) {
    Set<String> names = new HashSet<>(Set.of(person));
    held.forEach(it -> names.add("role:" + it));
    for (Team team : roles.teams().defined().values()) {
      if (Owner.isAmong(person, team.leads())) {
        names.addAll(List.of("role:" + Teams.leadRoleOf(team.name()), Teams.OWNER_LEADS));
      }
    }
    if (held.contains(Role.ADMIN)
        && roles.teams().defined().values().stream().anyMatch(it -> it.leads().isEmpty())) {
      names.add(Teams.OWNER_LEADS);
    }
    Stream<String> ofDefinitions =
        reach.stream()
            .flatMap(it -> Optional.ofNullable(stored.entries().get(it)).stream())
            .map(it -> it.resource().body())
            .flatMap(
                it ->
                    Stream.concat(
                        it.findValues("approvers").stream(),
                        it.findValues("escalate").stream()
                            .flatMap(step -> step.findValues("to").stream())))
            .flatMap(JsonNode::valueStream)
            .map(JsonNode::asText);
    Stream<String> ofPolicies =
        rules()
            .filter(rule -> rule.tools().stream().anyMatch(it -> calls(reach, it)))
            .flatMap(it -> it.approvers().stream());
    return Stream.concat(ofDefinitions, ofPolicies).anyMatch(it -> Owner.isAmong(it, names));
  }

  private static boolean calls(Set<ResourceId> reach, String pattern) {
    return reach.stream()
        .anyMatch(
            it -> it.kind().equals(ResourceId.TOOL) && GlobPattern.matches(pattern, it.name()));
  }

  private Stream<Policy.Rule> rules() {
    return stored.all(Policy.class).filter(Policy::enforced).flatMap(it -> it.rules().stream());
  }

  /** Returns the roles that a principal has from its keys, its last sign-in and its teams. */
  private Set<String> findRoles(String principal) throws SQLException {
    String sql =
        """
        select unnest(roles) as role from api_key where tenant = ? and principal = ? and revoked_at is null
        union select unnest(roles) from person where tenant = ? and principal = ?
        """;
    var held = Set.copyOf(texts(sql, "role", tenant, principal, tenant, principal));
    sql = "select unnest(groups) as name from person where tenant = ? and principal = ?";
    var groups = Set.copyOf(texts(sql, "name", tenant, principal));
    return roles.rolesOf(principal, held, roles.teams().of(principal, groups));
  }

  private void checkHistoryRules() throws SQLException {
    String withoutAmount =
        "select from action where tenant = ? and tool = ? and amount is null and state = 'succeeded' and at > "
            + RECENT;
    String withEndUsers =
        """
        select owner from action where tenant = ? and tool = ? and owner like 'user:%%' and at > %s
        group by owner having count(distinct end_user) > 1
        """
            .formatted(RECENT);
    for (ToolDefinition tool : stored.all(ToolDefinition.class).toList()) {
      if (tool.action().flatMap(ActionDeclaration::amount).isPresent()
          && isUsedInCondition(tool, "history.sum")
          && Sql.exists(connection, withoutAmount + " limit 1", tenant, tool.name())) {
        add(UpgradeFinding.AMOUNT_INVALID, "tool '%s'".formatted(tool.name()));
      }
      if (isUsedInCondition(tool, "history.")) {
        for (String owner : texts(withEndUsers, "owner", tenant, tool.name())) {
          if (CausingPerson.isIndividual(owner)) {
            String subject = "keys of %s, with the tool '%s'".formatted(owner, tool.name());
            add(UpgradeFinding.KEY_SUMS_END_USERS, subject);
          }
        }
      }
    }
  }

  private boolean isUsedInCondition(ToolDefinition tool, String function) {
    return rules()
        .filter(it -> it.when().orElse("").contains(function))
        .anyMatch(
            rule -> rule.tools().stream().anyMatch(it -> GlobPattern.matches(it, tool.name())));
  }

  /** A client is taken to open a session for each call if it did so three times within an hour. */
  private void checkMcpSessions() throws SQLException {
    String sql =
        """
        select distinct tool from action where tenant = ? and run like 'mcp-%%' and not starts_with(run, ?) and at > %s
        group by tool, owner, end_user, date_trunc('hour', at)
        having count(*) >= 3 and count(*) = count(distinct split_part(run, '.', 1))
        """
            .formatted(RECENT);
    for (String name : texts(sql, "tool", tenant, McpRunIds.STATELESS)) {
      stored
          .tool(name)
          .filter(it -> it.risk() != ToolRisk.READ)
          .filter(it -> it.action().filter(action -> !action.identity().isEmpty()).isEmpty())
          .ifPresent(_ -> add(UpgradeFinding.MCP_REPEAT_UNRECOGNIZED, "tool '%s'".formatted(name)));
    }
  }

  private void checkStdioServers() throws SQLException {
    Sql.forEach(
        connection,
        "select name, body from mcp_server where tenant = ?",
        row -> {
          JsonNode reach = Sql.json(row, "body", JsonNode.class).path("reach");
          Set<String> own =
              reach
                  .path("env")
                  .propertyStream()
                  .map(it -> it.getKey().toUpperCase(Locale.ROOT))
                  .collect(Collectors.toSet());
          if (reach.has("command") && !own.containsAll(Set.of("HTTP_PROXY", "HTTPS_PROXY"))) {
            var id = new ResourceId(ResourceId.MCP_SERVER, row.getString("name"));
            add(UpgradeFinding.PROXY_APPLIES_TO_STDIO, id.describe());
          }
        },
        tenant);
  }

  private List<String> texts(String sql, String column, Object... values) throws SQLException {
    return Sql.query(connection, sql, row -> row.getString(column), values);
  }

  /** Returns the column {@code subject} of a query whose only parameter is the tenant. */
  List<String> findSubjects(String sql) throws SQLException {
    return texts(sql, "subject", tenant);
  }

  void addAll(UpgradeFinding finding, String prefix, String sql) throws SQLException {
    findSubjects(sql).forEach(it -> add(finding, prefix + it));
  }

  void add(UpgradeFinding finding, String subject) {
    findings.accept(finding, tenant.equals("default") ? subject : subject + " in tenant " + tenant);
  }
}
