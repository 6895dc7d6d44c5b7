package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.litellm.SettingOutcome.Status;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Turns the rows of LiteLLM's database into teams, roles and budgets, and into the list of keys for
 * {@code signalbox keys import}. A key is left out if its team, user or budget is, so it never gets
 * more than it had. A key belongs to its user or else to a service, and can only call models and
 * MCP tools.
 */
final class KeyImporter {
  private static final Set<String> MODEL_ROUTES = Set.of("llm_api_routes", "openai_routes");
  private static final String SHARED_TEAM = "litellm";
  private static final String SHARED_LIMITS =
      "This person has several keys in one team, and the budget of each now counts the calls of all. Keep one of those budgets.";

  /** LiteLLM's own administrator makes the keys of services, and Signalbox has one of that name. */
  private static final Set<String> NO_PEOPLE = Set.of("default_user_id", "admin");

  private final Set<List<String>> holders = new HashSet<>();
  private final Set<String> owners = new HashSet<>();
  private final Set<List<String>> limitedHolders = new HashSet<>();
  private final ImportLedger ledger;
  private final RowBudgetImporter budgets;
  private final ModelAccessLists access;
  private final McpAccessLists mcp;
  private final Instant now;
  private final KeyNames names = new KeyNames();
  private final ObjectNode keyFile = CliJson.object();
  private final Map<String, Setting> userRows = new HashMap<>();
  private final Map<String, Optional<ImportedTeam>> teams = new HashMap<>();

  private record ImportedTeam(String name, List<String> models, ObjectNode spec) {}

  KeyImporter(
      ImportLedger ledger,
      RowBudgetImporter budgets,
      ModelAccessLists access,
      McpAccessLists mcp,
      Instant now) {
    this.ledger = ledger;
    this.budgets = budgets;
    this.access = access;
    this.mcp = mcp;
    this.now = now;
    names.choose("", SHARED_TEAM, "");
    names.choose(SHARED_TEAM, "master-key", "");
  }

  /** Returns the keys, the amounts that were spent, and the resources that must exist first. */
  ObjectNode toKeyFile() {
    ledger.resources().keySet().stream()
        .filter(it -> Set.of("team", "role", BudgetImporter.KIND).contains(it.kind()))
        .map(it -> CliJson.object().put("kind", it.kind()).put("name", it.name()))
        .forEach(it -> keyFile.withArrayProperty("requires").add(it));
    budgets.spent().forEach(it -> keyFile.withArrayProperty("spent").add(it));
    return keyFile;
  }

  /**
   * Many proxies have no other key, so clients use this one. Its hash would give a weak key away.
   */
  void importMasterKey(Setting masterKey, SecretImporter secrets) {
    if (masterKey.isSet()) {
      ledger.run(
          masterKey,
          () -> {
            String variable = secrets.variableOf(masterKey, "LITELLM_MASTER_KEY");
            masterKey.change(
                "The master key becomes a key that can call all routes, and cannot administer.");
            String principal = "service:" + sharedTeam().name() + "/master-key";
            ObjectNode key = addKey(principal, "LiteLLM master key", List.of("*"));
            key.put("secretFromEnv", variable);
            if (!mcp.ofMasterKey().isEmpty()) {
              addRole(key, "key-litellm.master-key", ModelAccessLists.ALL, mcp.ofMasterKey());
            }
          });
    }
  }

  void importDatabase(Setting export) {
    budgets.index(it -> rows(export, it));
    List.of("team", "user", "organization", "object_permission")
        .forEach(it -> mcp.index(rows(export, it + "s"), it + "_id"));
    rows(export, "users").forEach(it -> userRows.put(it.cell("user_id"), it));
    for (Setting row : rows(export, "teams")) {
      teams.put(
          "team " + row.cell("team_id"),
          ledger.attempt(row, () -> importTeam(row, "team_id", row.get("team_alias"))));
    }
    for (Setting row : rows(export, "keys")) {
      // The team is shared, so it must not be removed with a key that fails.
      Optional<ImportedTeam> team = teamOf(row);
      String missing = "The key's team or user is missing from the export, or was not imported.";
      ledger.run(
          row, () -> importKey(row, team.orElseThrow(() -> new UnusableSettingException(missing))));
    }
    owners.stream()
        .filter(it -> !teams.containsKey("user " + it))
        .flatMap(it -> Optional.ofNullable(userRows.get(it)).stream())
        .forEach(it -> it.change("Only this user's address is imported, as the owner of keys."));
    rows(export, "customers")
        .forEach(it -> ledger.run(it, () -> importLabel(it, "user_id", "user=")));
    rows(export, "tags").forEach(it -> ledger.run(it, () -> importLabel(it, "tag_name", "")));
    export.children().stream()
        .filter(it -> it.value().isNull())
        .forEach(it -> it.mark(Status.UNSET, ""));
  }

  /** Returns a table's rows, oldest first, so that the first holder of an alias keeps it. */
  private List<Setting> rows(Setting export, String table) {
    List<Setting> rows = export.get(table).itemsOrSkip();
    return rows.stream().sorted(Comparator.comparing(it -> it.cell("created_at"))).toList();
  }

  /** The keys of a user outside any team share the user's limits, as those of a team do. */
  private Optional<ImportedTeam> teamOf(Setting key) {
    if (key.get("team_id").isSet()) {
      return teams.getOrDefault("team " + key.cell("team_id"), Optional.empty());
    }
    if (!key.get("user_id").isSet()) {
      return Optional.of(sharedTeam());
    }
    Function<Setting, Setting> name = row -> row.get("user_email").or(row.get("user_id"));
    Optional<Setting> user = Optional.ofNullable(userRows.get(key.cell("user_id")));
    Function<Setting, Optional<? extends ImportedTeam>> toTeam =
        it -> ledger.attempt(it, () -> importTeam(it, "user_id", name.apply(it)));
    return teams.computeIfAbsent("user " + key.cell("user_id"), _ -> user.flatMap(toTeam));
  }

  private ImportedTeam sharedTeam() {
    String about = "The LiteLLM keys that had no team and no user";
    return teams
        .computeIfAbsent("", _ -> Optional.of(addTeam(SHARED_TEAM, about, ModelAccessLists.ALL)))
        .orElseThrow();
  }

  private ImportedTeam addTeam(String name, String description, List<String> models) {
    ObjectNode spec = CliJson.object().put("description", description);
    models.forEach(spec.putArray("models")::add);
    return new ImportedTeam(ledger.add("team", name, spec), models, spec);
  }

  private ImportedTeam importTeam(Setting row, String idColumn, Setting alias) {
    requireUnblocked(row);
    String name = names.choose("", alias.value().asText(""), row.cell(idColumn));
    List.of(row.get(idColumn), alias).forEach(it -> carryName(it, "team " + name));
    ImportedTeam team = addTeam(name, alias.value().asText(""), access.read(row, "team " + name));
    budgets.add(row, "team-" + name, Map.of("team", name));
    budgets.addOrganization(row, name, Map.of("team", name));
    return team;
  }

  private static void carryName(Setting name, String resource) {
    name.require(!name.value().isContainerNode(), "must be text");
    name.carry(resource);
  }

  private static void requireUnblocked(Setting row) {
    row.require(row.value().isObject(), "must list whole rows");
    row.get("blocked").require(!row.get("blocked").isTrue(), "is true");
  }

  private void importKey(Setting row, ImportedTeam team) {
    requireUnblocked(row);
    String hash = row.cell("token");
    row.get("token").require(hash.matches("[0-9a-f]{64}"), "must be a SHA-256 hash");
    Optional<Instant> expires = row.get("expires").time();
    row.get("expires").require(expires.stream().allMatch(now::isBefore), "has passed");
    Setting routes = row.get("allowed_routes");
    routes.require(
        routes.items().isEmpty()
            || routes.items().stream().anyMatch(it -> MODEL_ROUTES.contains(it.value().asText())),
        "does not allow all model endpoints, and an imported key would");
    String name = names.choose(team.name(), row.cell("key_alias"), hash);
    Optional<String> person = personOf(row);
    String principal = person.orElse("service:" + team.name() + "/" + name);
    String resource = "key " + principal;
    List<String> models = ModelAccessLists.intersect(access.read(row, resource), team.models());
    row.get("models").require(!models.isEmpty(), "has no model that the key's team allows");
    routes.items().stream()
        .filter(it -> MODEL_ROUTES.contains(it.value().asText()))
        .forEach(it -> it.carry(resource));
    List.of("token", "key_alias", "expires", "team_id", "user_id")
        .forEach(it -> carryName(row.get(it), resource));
    String ownName = "key-" + team.name() + "." + name;
    Map<String, String> scope =
        person.isPresent()
            ? Map.of("key", principal, "team", team.name())
            : Map.of("key", principal);
    List<String> holder = List.of(team.name(), principal);
    boolean isFirst = !holders.contains(holder);
    boolean isLimited = budgets.add(row, ownName, scope);
    budgets.addInherited(row, team.name() + "." + name, scope, isFirst);
    if (!isFirst && (isLimited || limitedHolders.contains(holder))) {
      row.get("user_id").skip(SHARED_LIMITS);
    }
    holders.add(holder);
    if (isLimited) {
      limitedHolders.add(holder);
    }

    boolean isNarrower = !Set.copyOf(models).equals(Set.copyOf(team.models()));
    // A person has the team's models whatever their roles are, so only scopes can narrow the key.
    List<String> allowed = isNarrower && person.isPresent() ? models : List.of("*");
    ObjectNode key = addKey(principal, labelOf(row), allowed).put("secretHash", hash);
    expires.ifPresent(it -> key.put("expires", it.toString()));
    if (person.isPresent()) {
      key.put("team", team.name());
      owners.add(row.cell("user_id"));
      if (isFirst) {
        team.spec().withArrayProperty("members").add(principal);
      }
    }
    Setting reported = row.get("object_permission_id").or(row.get("token"));
    List<String> tools = ledger.attempt(reported, () -> mcp.ofKey(row)).orElse(List.of());
    if (!tools.isEmpty() || (isNarrower && person.isEmpty())) {
      addRole(key, ownName, person.isEmpty() ? models : List.of(), tools);
    }
  }

  /** Tools come from a role of the key, because a team's would reach all of its members. */
  private void addRole(ObjectNode key, String name, List<String> models, List<String> tools) {
    String subject = tools.isEmpty() ? "The models" : "The permissions";
    ObjectNode role =
        CliJson.object()
            .put("description", subject + " of the key " + key.path("principal").asText());
    models.forEach(it -> role.withArrayProperty("permissions").add("model:" + it + ":call"));
    tools.forEach(role.withArrayProperty("permissions")::add);
    tools.forEach(key.withArrayProperty("scopes")::add);
    key.withArrayProperty("roles").add(ledger.add("role", name, role));
  }

  /** Returns the address of the key's user, or else the user's ID. */
  private String userOf(Setting key) {
    return Optional.ofNullable(userRows.get(key.cell("user_id")))
        .map(it -> it.cell("user_email").strip())
        .filter(it -> !it.isEmpty())
        .orElse(key.cell("user_id"));
  }

  private Optional<String> personOf(Setting key) {
    String user = userOf(key);
    if (!key.get("user_id").isSet() || NO_PEOPLE.contains(user)) {
      return Optional.empty();
    }
    key.get("user_id")
        .require(
            user.matches("[!-{}~]{1,128}"), "names a user whose address or ID is not a valid name");
    return Optional.of("user:" + user);
  }

  private String labelOf(Setting key) {
    String written = String.join(" ", key.cell("key_alias"), key.cell("key_name"), userOf(key));
    String label = written.replaceAll("[\\s\\p{Cc}]+", " ").strip();
    return label.isEmpty() ? "LiteLLM key" : DisplayFormat.truncate(label, 100);
  }

  /**
   * The role {@code external} keeps the key from being a member by default, and the scopes keep it
   * from doing the team's other work. They admit a provider's tools, which a role must still grant.
   */
  private ObjectNode addKey(String principal, String label, List<String> models) {
    ObjectNode entry = keyFile.withArrayProperty("keys").addObject();
    ObjectNode key = entry.put("principal", principal).put("name", label);
    key.putArray("roles").add("external");
    key.putArray("scopes").add("mcp:*").add("provider-tool:*:use");
    models.forEach(it -> key.withArrayProperty("scopes").add("model:" + it + ":call"));
    return key;
  }

  /** Imports the budget of a customer or a tag. Both are tags of a call. */
  private void importLabel(Setting row, String column, String prefix) {
    String label = row.cell(column);
    boolean isValid = label.matches("(?!\\s)[^*\\p{Cc}]{1,250}(?<!\\s)");
    row.get(column).require(isValid, "must have 1 to 250 characters without *");
    String name =
        (prefix.isEmpty() ? "tag-" : "customer-") + names.choose(prefix + "/", label, label);
    if (row.get("blocked").isTrue()) {
      ObjectNode spec = CliJson.object().put("scope", "tag:" + prefix + label);
      spec.putObject("limits").put("calls", 0);
      row.get("blocked")
          .carry("budget " + ledger.add(BudgetImporter.KIND, name + "-blocked", spec));
    } else {
      row.get("budget_id")
          .require(row.get("budget_id").isSet(), "is empty, so there is no limit to import");
    }
    carryName(row.get(column), "budget " + name);
    budgets.add(row, name, Map.of("tag", prefix + label));
  }
}
