package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code keys create} command. It stores the budget and the role before the key, so that a key
 * never exists without its limits. It changes no existing budget or role.
 */
@CommandLine.Command(
    name = "create",
    description = {
      "Create an API key and print its secret.",
      "Without --models, --tools or a restricting role, the key gets its team's permissions, and without the safe defaults also the default role.",
      "See docs/administration/api-keys-and-rbac.md#the-default-role-member."
    })
final class CreateKeyCommand extends ServerCommand {
  private static final Pattern TEAM = Pattern.compile("service:([\\w.-]+)(?:/[\\w.-]+)?");

  @Parameters(
      paramLabel = "NAME",
      description = "A team, TEAM/KEY, or a principal such as user:carol.")
  private String name = "";

  @Option(
      names = "--models",
      split = ",",
      paramLabel = "MODEL",
      description = "The only models that the key may call, such as openai/gpt-5-mini.")
  private List<String> models = List.of();

  @Option(
      names = "--tools",
      split = ",",
      paramLabel = "TOOL",
      description =
          "The only tools that the key may call, such as 'shop.*'. Without --models, it may then call no model.")
  private List<String> tools = List.of();

  @Option(
      names = "--budget",
      paramLabel = "50/month",
      description =
          "The dollars that the team's keys may spend together per day, week, month, quarter, year or in total. Self-hosted models without a price are then refused.")
  private Optional<String> budget = Optional.empty();

  @Option(
      names = "--roles",
      split = ",",
      paramLabel = "ROLE",
      description =
          "The key's roles, in place of --models and --tools. The role member allows every model and tool.")
  private List<String> roles = List.of();

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "When the key expires, such as 2030-01-31T00:00:00Z.")
  private Optional<String> expires = Optional.empty();

  @Option(
      names = "--name",
      paramLabel = "TEXT",
      description = "The name under which the key is listed.")
  private Optional<String> label = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String principal = name.contains(":") ? name : "service:" + name;
    // A role that names nothing in particular would leave the key with the default role member.
    if (Stream.concat(models.stream(), tools.stream())
        .anyMatch(it -> it.isBlank() || it.strip().startsWith("*"))) {
      throw CliException.local(
          "An entry of --models or --tools is empty or begins with *.",
          "To allow many, name a provider or a service, such as 'openai/*' or 'shop.*'.");
    }
    boolean isLimited = !models.isEmpty() || !tools.isEmpty();
    if (isLimited && !roles.isEmpty()) {
      throw CliException.local(
          "--roles cannot be combined with --models or --tools, because a role could allow more.",
          "Use --models and --tools together, or put the permissions in a role.");
    }
    warnOfUnlistedModels(client);
    if (budget.isPresent()) {
      ensureBudget(client, principal, SpendingLimit.parse(budget.get()));
    }
    ObjectNode key = CliJson.object().put("principal", principal);
    expires.ifPresent(it -> key.put("expires", it));
    label.ifPresent(it -> key.put("name", it));
    roles.forEach(key.withArray("roles")::add);
    if (isLimited) {
      limitToChoices(client, principal, key);
    }
    KeysCommand.printNewKey(client.post("/v1/keys", key), this);
    return 0;
  }

  private void warnOfUnlistedModels(GatewayClient client) throws CliException {
    List<String> named =
        models.stream().map(String::strip).filter(it -> !it.contains("*")).toList();
    if (named.isEmpty()) {
      return;
    }
    Stream<JsonNode> offered = client.get("/v1/models").path("data").valueStream();
    List<String> listed =
        offered.filter(it -> !it.has("unpriced")).map(it -> it.path("id").asText()).toList();
    for (String model : named) {
      if (!listed.contains(model)
          && !listed.contains(model.replaceFirst("^route/", ""))
          && !hasProviderWidePrice(client, model)) {
        TerminalWriter.warn(
            "The gateway does not list the model "
                + model
                + ". Check that it is written as PROVIDER/MODEL and has a price.");
      }
    }
  }

  /** The gateway lists such a model only for the keys that name it. */
  private static boolean hasProviderWidePrice(GatewayClient client, String model) {
    try {
      return client.getAll("/v1/providers").stream()
          .anyMatch(
              it -> model.startsWith(it.path("name").asText() + "/") && it.path("prices").has("*"));
    } catch (CliException _) {
      return false; // A caller that cannot read the providers gets the warning.
    }
  }

  private void limitToChoices(GatewayClient client, String principal, ObjectNode key)
      throws CliException {
    List<JsonNode> storedRoles = client.getAll("/v1/roles");
    Set<String> taken = new HashSet<>();
    storedRoles.forEach(it -> taken.add(it.path("name").asText()));
    client.getAll("/v1/keys").forEach(it -> taken.addAll(DisplayFormat.texts(it.path("roles"))));
    String base = "key-" + shortName(principal);
    String roleName = base;
    for (int number = 2; taken.contains(roleName); number++) {
      roleName = base + "-" + number;
    }
    Stream<String> forModels = models.stream().map(it -> "model:" + it.strip() + ":call");
    List<String> permissions =
        Stream.concat(forModels, tools.stream().map(it -> "tool:" + it.strip() + ":call")).toList();
    ObjectNode role = CliJson.object().put("description", "The models and tools of " + principal);
    permissions.forEach(role.withArray("permissions")::add);
    printWarnings(client.put("/v1/roles/" + CliPathEncoder.encode(roleName), role));
    key.withArray("roles").add(roleName);
    // A role named member applies to every key, and a role's members hold it with any key.
    boolean inherits =
        storedRoles.stream()
            .anyMatch(
                it ->
                    it.path("name").asText().equals("member")
                        || DisplayFormat.texts(it.path("members")).contains(principal));
    if (inherits) {
      permissions.forEach(key.withArray("scopes")::add);
      key.withArray("scopes").add("mcp:*");
    }
  }

  private void ensureBudget(GatewayClient client, String principal, SpendingLimit limit)
      throws CliException {
    Matcher team = TEAM.matcher(principal);
    ObjectNode scope =
        team.matches()
            ? CliJson.object().put("team", team.group(1))
            : CliJson.object().put("key", principal);
    String budgetName = team.matches() ? "team-" + team.group(1) : "key-" + shortName(principal);
    for (JsonNode stored : client.getAll("/v1/budgets")) {
      boolean limitsSpending =
          stored.path("scope").equals(scope) && stored.path("limits").has("money");
      if (limitsSpending && limit.isLimitOf(stored)) {
        return;
      }
      if (stored.path("name").asText().equals(budgetName)) {
        throw CliException.local(
            "The budget \"" + budgetName + "\" exists with other limits, so no key was created.",
            "Leave out --budget to share that budget, or change it in the console or with `signalbox resources apply`.");
      }
    }
    // A model without a price would otherwise not count against the budget.
    ObjectNode body = CliJson.object().put("unpriced", "estimate");
    body.set("scope", scope);
    body.putObject("limits").put("money", limit.dollars());
    limit.period().ifPresent(it -> body.put("period", it));
    printWarnings(client.put("/v1/budgets/" + CliPathEncoder.encode(budgetName), body));
    String notice =
        "Created the budget " + budgetName + ". It refuses calls of models that have no price.";
    TerminalWriter.standardError().println(notice);
  }

  private static String shortName(String principal) {
    return principal.replaceFirst("^service:", "").replaceAll("[^\\w.-]", ".");
  }

  /**
   * An amount of dollars per period, written like {@code 50/month}.
   *
   * @param period an ISO 8601 period, or empty for a limit that never resets
   */
  record SpendingLimit(BigDecimal dollars, Optional<String> period) {
    private static final Pattern FORM = Pattern.compile("\\$?(\\d{1,9}(?:\\.\\d{1,6})?)/([a-z]+)");
    private static final Map<String, String> PERIODS =
        Map.of(
            "day", "P1D", "week", "P1W", "month", "P1M", "quarter", "P3M", "year", "P1Y", "total",
            "");

    static SpendingLimit parse(String text) throws CliException {
      Matcher matcher = FORM.matcher(text);
      String period = matcher.matches() ? PERIODS.get(matcher.group(2)) : null;
      // A shell turns an unquoted $50 into 0.
      if (period == null || new BigDecimal(matcher.group(1)).signum() == 0) {
        throw CliException.local(
            "\"" + text + "\" is not a budget.",
            "Write dollars above zero and a period, such as 50/month, without a dollar sign. The periods are day, week, month, quarter, year and total.");
      }
      return new SpendingLimit(
          new BigDecimal(matcher.group(1)), Optional.of(period).filter(it -> !it.isEmpty()));
    }

    /** Returns whether a stored budget has this limit. */
    boolean isLimitOf(JsonNode budget) {
      return budget.at("/limits/money").decimalValue().compareTo(dollars) == 0
          && budget.path("period").asText("").equals(period.orElse(""));
    }
  }
}
