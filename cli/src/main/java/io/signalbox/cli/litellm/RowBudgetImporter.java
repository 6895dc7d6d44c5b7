package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.litellm.DeploymentImporter.Deployment;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import io.signalbox.cli.resource.KindAndName;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Turns the limits in LiteLLM's database into budgets. A budget has one team, key and model, so
 * each of several that shared a limit gets the whole of it, and the limit is listed as not kept.
 */
final class RowBudgetImporter {
  private static final Set<String> HISTORY_COLUMNS =
      Set.of(
          "created_at",
          "created_by",
          "updated_at",
          "updated_by",
          "settings_updated_at",
          "last_active",
          "last_rotation_at",
          "rotation_count",
          "spend",
          "total_spend",
          "model_spend",
          "budget_reset_at",
          "key_name",
          "key_type");
  private static final String SHARED =
      "Several keys, teams or models shared this limit. Each now has a budget with the whole limit, so lower those budgets.";

  private final ImportLedger ledger;
  private final BudgetImporter budgets;
  private final List<Deployment> deployments;
  private final Map<String, Setting> budgetRows = new HashMap<>();
  private final Map<String, Setting> teamRows = new HashMap<>();
  private final Map<String, Setting> organizationRows = new HashMap<>();
  private final Map<List<String>, Setting> memberRows = new HashMap<>();
  private final Set<List<String>> sharedLimits = new HashSet<>();
  private final List<ObjectNode> spent = new ArrayList<>();

  RowBudgetImporter(ImportLedger ledger, BudgetImporter budgets, List<Deployment> deployments) {
    this.ledger = ledger;
    this.budgets = budgets;
    this.deployments = deployments;
  }

  /** Reads the tables to which keys and teams refer. */
  void index(Function<String, List<Setting>> rows) {
    rows.apply("budgets").forEach(it -> budgetRows.put(it.cell("budget_id"), it));
    rows.apply("teams").forEach(it -> teamRows.put(it.cell("team_id"), it));
    rows.apply("organizations").forEach(it -> organizationRows.put(it.cell("organization_id"), it));
    rows.apply("memberships").forEach(it -> memberRows.put(memberOf(it), it));
  }

  private static List<String> memberOf(Setting row) {
    return List.of(row.cell("team_id"), row.cell("user_id"));
  }

  /** Returns the amounts that LiteLLM had counted, for the budgets that are still imported. */
  List<ObjectNode> spent() {
    Predicate<String> exists =
        name -> ledger.resources().containsKey(new KindAndName(BudgetImporter.KIND, name));
    return spent.stream().filter(it -> exists.test(it.path("budget").asText())).toList();
  }

  /**
   * Adds a row's limits, for which those of the shared budget that it names are the defaults.
   * Returns whether it has any.
   */
  boolean add(Setting row, String name, Map<String, String> scope) {
    return add(row, row.get("budget_id"), name, scope);
  }

  private boolean add(Setting row, Setting reference, String name, Map<String, String> scope) {
    Setting shared = budgetRows.getOrDefault(reference.value().asText(""), row.absent());
    reference.require(
        !reference.isSet() || shared.isSet(), "names a budget that is missing from the export");
    int before = ledger.resources().size();
    Function<String, Setting> limits = it -> row.get(it).or(shared.get(it));
    Optional<Instant> resetsAt = limits.apply("budget_reset_at").time();
    Setting spend = row.get("spend");
    ObjectNode amount = CliJson.object();
    var positiveSpend = spend.number().filter(it -> it.signum() > 0);
    positiveSpend.ifPresent(
        it -> amount.put("money", it.setScale(6, RoundingMode.UP).stripTrailingZeros()));
    List.of(reference, shared.get("budget_id")).forEach(it -> carry(it, name));
    Optional<String> budget = budgets.add(name, scope, limits);
    if (budget.isPresent() && amount.has("money") && limits.apply("max_budget").isSet()) {
      resetsAt.ifPresent(it -> amount.put("until", it.toString()));
      spent.add(amount.put("budget", budget.get()));
      spend.carry("budget " + budget.get());
    }
    Setting own = row.get("model_max_budget");
    Setting perModel = own.value().isEmpty() ? shared.get("model_max_budget") : own;
    addPerModel(perModel, row.get("metadata"), name, scope);
    markUnset(row);
    markUnset(shared);
    return ledger.resources().size() > before;
  }

  private static void carry(Setting id, String budget) {
    id.require(!id.value().isContainerNode(), "must be text");
    id.carry("budget " + budget);
  }

  /** Adds the limits of the organization to which a team or a key belongs. */
  void addOrganization(Setting row, String name, Map<String, String> scope) {
    Setting organization = organizationRows.get(row.cell("organization_id"));
    if (organization != null && row.get("organization_id").isSet()) {
      String budget = "organization-" + name;
      List.of(row, organization).forEach(it -> carry(it.get("organization_id"), budget));
      addShared(
          organization, organization.get("budget_id"), List.of(organization.path()), budget, scope);
    }
  }

  /**
   * Adds the limits that a key has from its user's place in its team, and from its organization.
   *
   * @param isFirst false if an earlier key has the same scope, whose member's budget then applies
   */
  void addInherited(Setting key, String name, Map<String, String> scope, boolean isFirst) {
    Setting team = teamRows.getOrDefault(key.cell("team_id"), key.absent());
    if (!team.cell("organization_id").equals(key.cell("organization_id"))) {
      addOrganization(key, name, scope);
    } else if (organizationRows.containsKey(key.cell("organization_id"))) {
      carry(key.get("organization_id"), "of the key's team");
    }
    Setting member = memberRows.getOrDefault(memberOf(key), key.absent());
    Setting reference =
        member.get("budget_id").or(team.get("metadata").get("team_member_budget_id"));
    if (isFirst && reference.isSet() && key.get("user_id").isSet()) {
      String budget = "member-" + name;
      List.of("team_id", "user_id").forEach(it -> carry(member.get(it), budget));
      addShared(member, reference, memberOf(key), budget, scope);
      if (!member.isSet()) {
        reference.change("The budget of each member counts from zero.");
      }
    }
  }

  private void addShared(
      Setting row, Setting reference, List<String> holder, String name, Map<String, String> scope) {
    if (add(row, reference, name, scope) && !sharedLimits.add(holder)) {
      reference.skip(SHARED);
    }
  }

  private void addPerModel(
      Setting money, Setting metadata, String name, Map<String, String> scope) {
    Setting calls = metadata.get("model_rpm_limit");
    Setting tokens = metadata.get("model_tpm_limit");
    Set<String> groups = new LinkedHashSet<>();
    List.of(money, calls, tokens)
        .forEach(it -> it.value().fieldNames().forEachRemaining(groups::add));
    for (String group : groups) {
      Setting entry = money.get(group);
      Setting amount =
          entry.value().isObject() ? entry.get("max_budget").or(entry.get("budget_limit")) : entry;
      Map<String, Setting> limits =
          Map.of(
              "max_budget", amount,
              "budget_duration", entry.get("budget_duration").or(entry.get("time_period")),
              "rpm_limit", calls.get(group).or(entry.get("rpm_limit")),
              "tpm_limit", tokens.get(group).or(entry.get("tpm_limit")));
      var ofGroup = deployments.stream().filter(it -> it.group().equals(group));
      var targets = ofGroup.map(it -> it.target().path("model").asText());
      List<String> models = targets.filter(it -> !it.contains("*")).distinct().toList();
      for (String model : models) {
        Map<String, String> narrower = new HashMap<>(scope);
        narrower.put("model", model);
        String budgetName = KeyNames.slug(name + "-" + model, 100);
        budgets.add(budgetName, narrower, it -> limits.getOrDefault(it, entry.absent()));
      }
      if (models.size() == 1) {
        amount.change("The budget for this model counts from zero.");
      } else {
        String reason =
            models.isEmpty()
                ? "No imported model_name is exactly this name, so the limit will not apply."
                : SHARED;
        List.of(entry, calls.get(group), tokens.get(group)).forEach(it -> it.skip(reason));
      }
    }
  }

  /** Keeps the columns of an imported row that set nothing out of the report. */
  private static void markUnset(Setting row) {
    for (var column : row.fields().entrySet()) {
      var cell = column.getValue();
      JsonNode value = cell.value();
      if (HISTORY_COLUMNS.contains(column.getKey())
          || !cell.isSet()
          || (value.isContainerNode() && value.isEmpty())
          || (value.isBoolean() && !value.asBoolean())) {
        cell.mark(Status.UNSET, "");
      }
    }
  }
}
