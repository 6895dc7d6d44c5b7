package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.litellm.ProviderImporter.ProviderModel;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Turns an entry of {@code model_list} into a model of a route, with its provider and limits. */
final class DeploymentImporter {
  private static final List<String> REQUEST_FIELDS =
      List.of(
          "temperature",
          "top_p",
          "top_k",
          "max_tokens",
          "max_completion_tokens",
          "stop",
          "seed",
          "presence_penalty",
          "frequency_penalty",
          "logit_bias",
          "response_format",
          "reasoning_effort",
          "thinking",
          "verbosity",
          "service_tier",
          "parallel_tool_calls",
          "dimensions",
          "encoding_format",
          "voice",
          "speed",
          "language",
          "quality",
          "size",
          "style",
          "top_n");

  /** The gateway refuses a route that sets one of these fields or headers. */
  private static final String RESERVED_FIELD =
      "(?i)model|messages|input|contents|prompt|system|stream(_options)?|tools|tool_choice|functions"
          + "|mcp_servers|n|n_cmpl|best_of|num_return_sequences|max_(output|new)_tokens|n(um)?_predict"
          + "|background|conversation|previous_response_id";

  private static final String RESERVED_HEADER =
      "(?i)(proxy-)?authorization|(x-|x-goog-)?api-key|x-amz-.*|host|content-.*|accept(-encoding)?"
          + "|connection|keep-alive|transfer-encoding|te|trailer|upgrade|expect";

  private final ImportLedger ledger;
  private final SecretImporter secrets;
  private final BudgetImporter budgets;
  private final List<Setting> credentials;
  private final boolean enforcesRates;
  private final Map<String, List<JsonNode>> limitsByModel = new HashMap<>();

  /**
   * An imported entry.
   *
   * @param group its {@code model_name} as LiteLLM has it
   * @param target the fields that it has as a model of a route
   */
  record Deployment(Setting entry, String group, ObjectNode target) {
    Setting parameter(String name) {
      return entry.get("litellm_params").get(name).or(entry.get(name));
    }
  }

  DeploymentImporter(
      ImportLedger ledger, SecretImporter secrets, BudgetImporter budgets, LiteLlmConfig config) {
    this.ledger = ledger;
    this.secrets = secrets;
    this.budgets = budgets;
    this.credentials = config.list("credential_list");
    this.enforcesRates =
        config.router("routing_strategy").value().asText().startsWith("usage-based");
  }

  Deployment importDeployment(Setting entry) {
    Setting name = entry.get("model_name");
    Deployment deployment = new Deployment(entry, name.requiredText(), CliJson.object());
    String route = RouteImporter.KIND + " " + RouteImporter.nameOf(deployment.group(), name);
    name.carry(route);
    Setting mock = deployment.parameter("mock_response");
    mock.require(!mock.isSet(), "replaces the model, and a route would call it");
    Setting team = entry.get("model_info").get("team_id");
    team.require(!team.isSet(), "limits the deployment to one team, and a route would serve all");
    Stream.of("order", "weight").forEach(it -> deployment.parameter(it).number());
    Function<String, Setting> parameters = withCredential(deployment);
    ProviderModel model = new ProviderImporter(ledger, secrets, parameters).importProvider();
    long wildcards = model.model().chars().filter(it -> it == '*').count();
    boolean fitsName = wildcards <= (deployment.group().contains("*") ? 1 : 0);
    parameters.apply("model").require(fitsName, "has more wildcards than model_name");
    Setting id = deployment.parameter("model_id");
    ProviderModel called =
        new ProviderModel(model.provider(), id.text().orElse(model.model()), model.providerSpec());
    deployment.target().put("model", called.qualified());
    addRequestFields(deployment, route);
    addHeaders(deployment, route);
    Setting inFlight = deployment.parameter("max_parallel_requests");
    Optional<Long> limit = inFlight.count().filter(it -> it > 0 && it <= Integer.MAX_VALUE);
    if (limit.isPresent()) {
      deployment.target().put("maxInFlight", limit.get());
      inFlight.carry(route);
    }
    Runnable describeModel = PriceImporter.read(deployment, model, called);
    addLimits(deployment, called);
    // The provider is shared, so it is changed only when the deployment can no longer fail.
    describeModel.run();
    return deployment;
  }

  /** Returns the deployment's parameters, completed by the credential that it names. */
  private Function<String, Setting> withCredential(Deployment deployment) {
    Setting reference = deployment.parameter("litellm_credential_name");
    if (!reference.isSet()) {
      return deployment::parameter;
    }
    Setting credential =
        credentials.stream()
            .filter(it -> it.get("credential_name").text().equals(reference.text()))
            .findFirst()
            .orElseThrow(() -> reference.unusable("names no entry of credential_list"));
    reference.carry("the deployment's provider");
    credential.get("credential_name").carry("the providers of its deployments");
    return it -> deployment.parameter(it).or(credential.get("credential_values").get(it));
  }

  private static void addRequestFields(Deployment deployment, String route) {
    Map<String, Setting> fields = new LinkedHashMap<>();
    REQUEST_FIELDS.forEach(it -> fields.put(it, deployment.parameter(it)));
    fields.putAll(deployment.parameter("extra_body").fields());
    fields.forEach(
        (name, field) -> {
          if (name.matches(RESERVED_FIELD)) {
            field.skip(
                "Only a request can set this field. A route limits the output with max_tokens.");
          } else if (SecretImporter.mayBeSecret(field)) {
            field.skip(
                "The value may be a credential, so it is in no file. If it is none, add it to the parameters of the route.");
          } else if (field.isSet()) {
            deployment.target().withObjectProperty("parameters").set(name, field.copyTo(route));
          }
        });
  }

  private void addHeaders(Deployment deployment, String route) {
    Map<String, Setting> headers = new LinkedHashMap<>(deployment.parameter("headers").fields());
    headers.putAll(deployment.parameter("extra_headers").fields());
    headers.putIfAbsent("OpenAI-Organization", deployment.parameter("organization"));
    headers.forEach(
        (name, header) -> {
          if (!name.matches("[\\w-]{1,64}") || name.matches(RESERVED_HEADER)) {
            header.skip("A route cannot set this header. A key belongs in api_key.");
          } else if (header.value().isContainerNode()) {
            header.skip("A header must have a single value.");
          } else if (SecretImporter.mayBeSecret(header)) {
            String variable = name.toUpperCase(Locale.ROOT).replace('-', '_');
            ObjectNode secretHeaders = deployment.target().withObjectProperty("secretHeaders");
            secretHeaders.put(name, secrets.of(header, variable));
          } else if (header.isSet()) {
            deployment.target().withObjectProperty("headers").put(name, header.requiredText());
            header.carry(route);
          }
        });
  }

  private void addLimits(Deployment deployment, ProviderModel model) {
    Stream<String> names = Stream.of("rpm", "tpm", "max_budget", "budget_duration");
    List<Setting> limits = names.map(deployment::parameter).toList();
    limits.subList(0, 3).forEach(Setting::number);
    if (model.model().contains("*")) {
      limits.forEach(
          it -> it.skip("A budget cannot name a pattern of models, so this limit will not apply."));
      return;
    }
    List<JsonNode> values = limits.stream().map(Setting::value).toList();
    if (limitsByModel.containsKey(model.qualified())) {
      String note =
          "Deployments with the same model, address and key count together, against the lowest of their limits.";
      limits.forEach(it -> it.change(note));
    }
    if (!enforcesRates) {
      String note =
          "A budget enforces this limit, which LiteLLM may have used only as a weight. Delete the budget to allow more.";
      limits.subList(0, 2).forEach(it -> it.change(note));
    }
    if (!values.equals(limitsByModel.get(model.qualified()))) {
      budgets.add(
          KeyNames.slug("model-" + model.qualified(), 100),
          Map.of("model", model.qualified()),
          it ->
              it.equals("max_parallel_requests")
                  ? deployment.entry().absent()
                  : deployment.parameter(it.replace("_limit", "")));
    }
    limitsByModel.put(model.qualified(), values);
  }

  /** Adds to a provider what determines the cost of a deployment's calls. */
  private static final class PriceImporter {
    private static final List<Map.Entry<String, String>> RATES =
        List.of(
            Map.entry("input_cost_per_token", "input"),
            Map.entry("output_cost_per_token", "output"),
            Map.entry("cache_read_input_token_cost", "cachedInput"),
            Map.entry("cache_creation_input_token_cost", "cacheWrite"));

    private static final List<Unit> UNITS =
        List.of(
            new Unit("second", "second", "audio_transcription"),
            new Unit("character", "character", "audio_speech"),
            new Unit("image", "image", "image_"),
            new Unit("search", "query", "rerank"));

    /**
     * A unit of the gateway, its name in LiteLLM, and the start of the modes that are billed in it.
     */
    private record Unit(String name, String written, String mode) {}

    /**
     * Returns the step that tells the provider the model's price, and the model behind a
     * deployment's name or an ARN. An unreadable price fails the deployment, whose calls might
     * otherwise be free.
     */
    static Runnable read(Deployment deployment, ProviderModel written, ProviderModel called) {
      Function<String, Setting> info =
          it -> deployment.parameter(it).or(deployment.entry().get("model_info").get(it));
      Setting behind = deployment.parameter("model_id").or(info.apply("base_model"));
      Optional<String> real =
          deployment.parameter("model_id").isSet()
              ? Optional.of(written.model())
              : behind.text().map(it -> it.substring(it.lastIndexOf('/') + 1));
      ObjectNode price = CliJson.object();
      Map<String, Setting> parts = new LinkedHashMap<>();
      for (Map.Entry<String, String> rate : RATES) {
        Setting setting = info.apply(rate.getKey());
        var perMillion = setting.number().map(it -> it.movePointRight(6).stripTrailingZeros());
        perMillion.ifPresent(it -> price.put(rate.getValue(), it));
        parts.put(rate.getValue(), setting);
      }
      if (price.has("input") && info.apply("mode").value().asText().equals("embedding")) {
        price.putIfAbsent("output", price.numberNode(BigDecimal.ZERO));
      }
      if (!(price.has("input") && price.has("output"))) {
        String reason = "A price needs both input_cost_per_token and output_cost_per_token.";
        parts.values().forEach(it -> it.skip(reason));
        parts.clear();
        price.removeAll();
      }
      UNITS.forEach(it -> addUnit(it, info, price, parts));
      if (!price.isEmpty()) {
        var sizes =
            Map.of("maxInputTokens", "max_input_tokens", "maxOutputTokens", "max_output_tokens");
        for (var size : new TreeMap<>(sizes).entrySet()) {
          Setting setting = info.apply(size.getValue());
          var tokens = setting.count().filter(it -> it > 0 && it <= Integer.MAX_VALUE);
          if (tokens.isPresent()) {
            price.put(size.getKey(), tokens.get());
            parts.put(size.getKey(), setting);
          }
        }
      }
      List<Setting> abilities =
          deployment.entry().get("model_info").children().stream()
              .filter(it -> it.name().matches("mode|supports_\\w+|max_(input_|output_)?tokens"))
              .filter(it -> it.isSet() && it.value().isValueNode() && it.variable().isEmpty())
              .toList();
      ObjectNode declared = CliJson.object();
      abilities.forEach(it -> declared.set(it.name(), it.value()));
      return () -> {
        if (!declared.isEmpty()) {
          put(called, "modelInfo", declared, abilities);
        }
        if (!price.isEmpty()) {
          put(called, "prices", price, List.copyOf(parts.values()));
        }
        real.ifPresent(it -> put(called, "models", price.textNode(it), List.of(behind)));
      };
    }

    /** LiteLLM also prices a chat by seconds or characters, which the gateway does not count. */
    private static void addUnit(
        Unit unit, Function<String, Setting> info, ObjectNode price, Map<String, Setting> parts) {
      String mode = info.apply("mode").value().asText("");
      for (String side : List.of("input", "output")) {
        Setting setting = info.apply(side + "_cost_per_" + unit.written());
        Optional<BigDecimal> dollars = setting.number().filter(it -> it.signum() > 0);
        if (dollars.isPresent() && (mode.isEmpty() || mode.startsWith(unit.mode()))) {
          ObjectNode units = price.withObjectProperty("units");
          units.put(unit.name(), dollars.get().max(units.path(unit.name()).decimalValue()));
          parts.put(side + unit.name(), setting);
          if (mode.isEmpty() && !price.has("input")) {
            setting.change(
                "This price counts only for audio, images and reranking. If the model answers chats, give it prices per token, or its calls are free.");
          }
        }
      }
    }

    private static void put(
        ProviderModel model, String field, JsonNode value, List<Setting> sources) {
      JsonNode earlier = model.providerSpec().path(field).path(model.model());
      boolean isPattern =
          model.model().contains("*") && !(field.equals("prices") && model.model().equals("*"));
      if (isPattern || !(earlier.isMissingNode() || earlier.equals(value))) {
        String reason =
            "A provider has one such value for each whole model name. This model is a pattern, or an earlier deployment gave it another value.";
        sources.forEach(it -> it.skip(reason));
      } else {
        model.providerSpec().withObjectProperty(field).set(model.model(), value);
        sources.forEach(it -> it.carry(ProviderImporter.KIND + " " + model.provider()));
      }
    }
  }
}
