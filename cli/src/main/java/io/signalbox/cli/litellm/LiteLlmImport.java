package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.litellm.DeploymentImporter.Deployment;
import io.signalbox.cli.resource.KindAndName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of reading a LiteLLM configuration, and optionally an export of its database.
 *
 * @param keyFile the input of {@code signalbox keys import}
 * @param settings what became of each setting
 */
record LiteLlmImport(
    Map<KindAndName, ObjectNode> resources, ObjectNode keyFile, List<SettingOutcome> settings) {
  private static final Pattern LIMIT =
      Pattern.compile(
          "(?s)/(keys|teams|users|customers|tags|memberships|organizations)/\\d+/(metadata/)?"
              + "(\\w*(budget|limit)\\w*|organization_id)(/.*)?|/budgets/\\d+/model_max_budget.*");
  private static final String PRIVATE_HOST =
      "[^.]*|[\\d.]+|\\[.*|.*\\.(localhost|local|internal|svc|lan|corp|home|arpa|test)";
  private static final Map<String, String> HOSTS =
      Map.of(
          "openai", "api.openai.com",
          "anthropic", "api.anthropic.com",
          "gemini", "generativelanguage.googleapis.com",
          "mistral", "api.mistral.ai");

  /**
   * The models in the gateway's shipped price lists. Each line of the file has the name or the
   * address of a list, followed by its models.
   */
  private static final Map<String, Set<String>> BY_LIST = loadPricedModels();

  static LiteLlmImport read(
      Path configFile, Optional<Path> database, Map<String, String> environment, Instant now)
      throws CliException {
    ImportLedger ledger = new ImportLedger(environment);
    LiteLlmConfig config = LiteLlmConfig.read(configFile, ledger);
    SecretImporter secrets = new SecretImporter(ledger);
    BudgetImporter budgets = new BudgetImporter(ledger, config.library("timezone"));
    DeploymentImporter importer = new DeploymentImporter(ledger, secrets, budgets, config);
    List<Deployment> deployments =
        config.list("model_list").stream()
            .flatMap(it -> ledger.attempt(it, () -> importer.importDeployment(it)).stream())
            .toList();
    new RouteImporter(ledger, config, deployments).importRoutes();
    budgets.importGlobal(config);
    var rowBudgets = new RowBudgetImporter(ledger, budgets, deployments);
    var mcp = new McpServerImporter(ledger, secrets);
    List<McpServerImporter.ImportedServer> servers = new ArrayList<>();
    for (var it : ledger.fieldsOf(config.section("mcp_servers")).entrySet()) {
      ledger.run(it.getValue(), () -> servers.add(mcp.importServer(it.getKey(), it.getValue())));
    }
    var tools = new McpAccessLists(servers, config);
    var keys = new KeyImporter(ledger, rowBudgets, new ModelAccessLists(deployments), tools, now);
    keys.importMasterKey(config.general("master_key"), secrets);
    if (database.isPresent()) {
      Setting export = ledger.open(LiteLlmConfig.readMapping(database.get()));
      if (!export.value().has("keys")) {
        throw CliException.local(
            database.get()
                + " is not an export of LiteLLM's database, because it has no field keys.",
            "Create it with the query in the guide \"Move from LiteLLM\".");
      }
      keys.importDatabase(export);
    }
    return new LiteLlmImport(ledger.resources(), keys.toKeyFile(), ledger.report());
  }

  /** Returns the limits in the database that do not bind the imported keys as they did. */
  List<SettingOutcome> lostLimits() {
    var skipped = settings.stream().filter(it -> it.status() == SettingOutcome.Status.SKIPPED);
    return skipped.filter(it -> LIMIT.matcher(it.path()).matches()).toList();
  }

  /** Returns the self-hosted models without a price, which an imported budget counts as free. */
  List<String> unpricedModels() {
    if (resources.values().stream().noneMatch(it -> it.path("limits").has("money"))) {
      return List.of();
    }
    return modelsWithoutPrice(true);
  }

  /** Returns the hosted models that have neither an imported price nor a shipped one. */
  List<String> estimatedModels() {
    return modelsWithoutPrice(false);
  }

  private List<String> modelsWithoutPrice(boolean selfHosted) {
    return models()
        .filter(
            it -> {
              String[] parts = it.split("/", 2);
              return isSelfHosted(provider(parts[0])) == selfHosted
                  && !isPriced(parts[0], provider(parts[0]), parts[1]);
            })
        .toList();
  }

  private JsonNode provider(String name) {
    return resources.getOrDefault(new KindAndName(ProviderImporter.KIND, name), CliJson.object());
  }

  private Stream<String> models() {
    return resources.entrySet().stream()
        .filter(it -> it.getKey().kind().equals(RouteImporter.KIND))
        .flatMap(it -> it.getValue().path("models").valueStream())
        .map(it -> it.path("model").asText())
        .distinct();
  }

  /** Returns the environment variables that {@code apply} reads. */
  List<String> variables() {
    Stream<ObjectNode> secrets = resources.values().stream().filter(it -> it.has("fromEnv"));
    return secrets.map(it -> it.path("fromEnv").asText()).toList();
  }

  private static Map<String, Set<String>> loadPricedModels() {
    try (InputStream in = LiteLlmImport.class.getResourceAsStream("priced-models.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(it -> List.of(it.split(" ", -1)))
          .collect(Collectors.toMap(List::getFirst, it -> Set.copyOf(it.subList(1, it.size()))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a model without a price is free at this provider, and not estimated. */
  private static boolean isSelfHosted(JsonNode provider) {
    return List.of("openai", "ollama").contains(provider.path("kind").asText())
        && addressOf(provider).split("/", 2)[0].matches(PRIVATE_HOST);
  }

  private static String addressOf(JsonNode provider) {
    String host = HOSTS.getOrDefault(provider.path("kind").asText(), "example.com");
    URI url = URI.create(provider.path("baseUrl").asText("https://" + host));
    return url.getHost() + url.getPath() + "/";
  }

  /** Returns whether an imported provider's model has an imported price or a shipped one. */
  private static boolean isPriced(String providerName, JsonNode provider, String model) {
    String kind = provider.path("kind").asText();
    String vendor = providerName.replaceAll("^imported-|-\\d+$", "");
    // OpenRouter reports the cost of each call.
    if (vendor.equals("openrouter")
        || provider.path("prices").has("*")
        || provider.path("prices").has(model)) {
      return true;
    }
    if (model.contains("*")) {
      return !isSelfHosted(provider) && BY_LIST.containsKey(kind.equals("openai") ? vendor : kind);
    }
    String real = provider.path("models").path(model).asText(model);
    String name = real.substring(real.lastIndexOf('/') + 1);
    String anyRegion =
        kind.equals("bedrock") ? name.replaceFirst("^(us|eu|apac|jp|au|ca|in)\\.", "") : name;
    String anyVersion =
        kind.equals("bedrock")
            ? anyRegion.replaceFirst("-(v\\d+(:\\d+)?|\\d+:\\d+)$", "")
            : name.replace("-v2@", "@");
    String anyDate =
        anyVersion.replaceFirst("[-@](\\d{4}-\\d\\d-\\d\\d|\\d{8}|00\\d|latest|default)$", "");
    String address = addressOf(provider);
    return BY_LIST.entrySet().stream()
        .anyMatch(
            list ->
                Stream.of(real, name, anyRegion, anyVersion, anyDate)
                    .anyMatch(
                        it ->
                            (address.startsWith(list.getKey() + "/") && list.getKey().contains("."))
                                ? list.getValue().contains(it.toLowerCase(Locale.ROOT))
                                : (List.of(vendor, kind).contains(list.getKey())
                                    && list.getValue().contains(it))));
  }
}
