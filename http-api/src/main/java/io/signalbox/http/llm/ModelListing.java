package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableMap;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.error.ModelErrors;
import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelFacts;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the routes, agents and models that a caller may use, under names that it may use. Methods
 * block.
 */
record ModelListing(ModuleClients modules, ModelAuthorizer authorizer) {
  private static final Map<String, String> LITELLM_FIELDS =
      ImmutableMap.ofEntries(
          Map.entry("max_tokens", "/max_tokens"),
          Map.entry("max_input_tokens", "/max_input_tokens"),
          Map.entry("max_output_tokens", "/max_tokens"),
          Map.entry("input_cost_per_token", "/pricing/input"),
          Map.entry("output_cost_per_token", "/pricing/output"),
          Map.entry("cache_read_input_token_cost", "/pricing/cachedInput"),
          Map.entry("cache_creation_input_token_cost", "/pricing/cacheWrite"));
  private static final Pattern VERSION =
      Pattern.compile("(-\\d{4}-\\d\\d-\\d\\d|[-@]\\d{8}|[-:]latest)$");

  /** OpenAI's and Anthropic's clients get one list with the fields of both. */
  ApiResponse list(ApiCall call) {
    if (api(call) == ModelApi.GEMINI) {
      return listForGemini(call);
    }
    ObjectNode list = Json.object().put("object", "list").put("has_more", false);
    list.putArray("data").addAll(entries(call, names(call, api(call))));
    return ApiResponse.ok(list);
  }

  /** Lists the same models as LiteLLM's {@code /model/info} does, with prices for one token. */
  ApiResponse listForLiteLlm(ApiCall call) {
    ObjectNode list = Json.object();
    ArrayNode data = list.putArray("data");
    ModelCallRules rules = authorizer.rules(call);
    for (ObjectNode entry : entries(call, names(call, ModelApi.CHAT))) {
      JsonNode name = entry.path("id");
      ObjectNode item = data.addObject().set("model_name", name);
      String model = entry.at("/models/0").asText(name.asText());
      item.putObject("litellm_params").put("model", model);
      ObjectNode info = item.putObject("model_info").set("id", name);
      String qualified =
          entry.has("models") ? model : authorizer.qualify(call, rules, ModelApi.CHAT, model);
      var abilities = authorizer.directory().findAbilities(call.tenant(), qualified);
      info.put("mode", abilities.map(ModelFacts.Abilities::mode).orElse(null));
      abilities.ifPresent(it -> it.supports().forEach(flag -> info.put("supports_" + flag, true)));
      LITELLM_FIELDS.forEach(
          (field, pointer) -> {
            JsonNode value = entry.at(pointer);
            int scale = pointer.startsWith("/pricing") ? 6 : 0;
            info.put(field, value.isNumber() ? value.decimalValue().movePointLeft(scale) : null);
          });
      var declared = authorizer.directory().findModelInfo(call.tenant(), qualified);
      declared.ifPresent(it -> it.forEachEntry(info::set));
    }
    return ApiResponse.ok(list);
  }

  ApiResponse find(ApiCall call) {
    String name = require(call, api(call));
    return ApiResponse.ok(entries(call, Stream.of(name)).getFirst());
  }

  private ApiResponse listForGemini(ApiCall call) {
    ObjectNode list = Json.object();
    list.putArray("models").addAll(entries(call, names(call, ModelApi.GEMINI)));
    return ApiResponse.ok(list);
  }

  private static ModelApi api(ApiCall call) {
    return ModelErrors.apiOf(call.request()).orElse(ModelApi.CHAT);
  }

  private String require(ApiCall call, ModelApi api) {
    ModelCallRules rules = authorizer.rules(call);
    String name =
        RouteNames.findByAlias(rules.routes().values(), call.path("model"))
            .orElse(call.path("model"));
    String qualified = authorizer.qualify(call, rules, api, name);
    if (!authorizer.allows(call, rules, api, name)
        || (rules.findRoute(name).isEmpty()
            && names(call, api)
                .map(it -> authorizer.qualify(call, rules, api, it))
                .noneMatch(it -> it.equals(qualified) || withoutVersion(it).equals(qualified)))) {
      String detail =
          "This model is not among those that the gateway lists for you. If its provider"
              + " has it, it can still be called.";
      throw ProblemException.of(404, "model-not-found", detail).withCode(ErrorCode.MODEL_NOT_FOUND);
    }
    return name;
  }

  private Stream<String> names(ApiCall call, ModelApi api) {
    CatalogLister catalog = new CatalogLister(modules, call);
    ModelCallRules rules = authorizer.rules(call);
    boolean namesTeam = call.caller().membership().namedTeam().isPresent();
    Predicate<String> isOfOtherTeam =
        it ->
            authorizer
                .findOtherPayer(call, rules, it, authorizer.qualify(call, rules, api, it))
                .isPresent();
    Predicate<String> allowed =
        it -> authorizer.allows(call, rules, api, it) && !(namesTeam && isOfOtherTeam.test(it));
    List<String> priced = offeredModels(call).toList();
    Stream<String> models =
        priced.stream()
            .flatMap(
                model ->
                    Stream.of(model, model.substring(model.indexOf('/') + 1))
                        .filter(it -> authorizer.qualify(call, rules, api, it).equals(model))
                        .filter(allowed)
                        .limit(1));
    Stream<String> routes =
        catalog.listAll(ModelRoute.KIND).stream()
            .map(CatalogResource::name)
            .flatMap(
                it -> RouteNames.isPattern(it) ? expand(call, rules, it, priced) : Stream.of(it));
    Stream<String> agents =
        catalog.listAll("agent").stream().map(it -> AdmittedRequest.AGENT_PREFIX + it.name());
    return Stream.concat(Stream.concat(routes, agents).filter(allowed), models);
  }

  /**
   * A client cannot call a pattern, so its route is listed under the names that lead to a model
   * with a price, and under those that the caller's permissions name.
   */
  private static Stream<String> expand(
      ApiCall call, ModelCallRules rules, String pattern, List<String> priced) {
    Stream<String> filled =
        Optional.ofNullable(rules.routes().get(pattern)).stream()
            .flatMap(route -> route.models().stream())
            .flatMap(
                target ->
                    priced.stream().flatMap(it -> RouteNames.match(target.model(), it).stream()))
            .map(it -> pattern.replace("*", it));
    return Stream.concat(
            filled,
            ModelPermissions.namedModels(call.caller().rights()).map(RouteNames::withoutPrefix))
        .filter(it -> RouteNames.find(rules.routes().keySet(), it).equals(Optional.of(pattern)))
        .distinct()
        .sorted();
  }

  /**
   * The caller's permissions supply the names that a price for a pattern covers, and the aliases of
   * listed models.
   */
  private Stream<String> offeredModels(ApiCall call) {
    Set<String> priced = authorizer.directory().listed(call.tenant());
    List<String> patterns = priced.stream().filter(it -> it.endsWith("*")).toList();
    Stream<String> permitted =
        ModelPermissions.namedModels(call.caller().rights())
            .filter(
                model ->
                    patterns.stream().anyMatch(it -> GlobPattern.matches(it, model))
                        || priced.stream().anyMatch(it -> withoutVersion(it).equals(model)))
            .sorted();
    return Stream.concat(priced.stream().filter(it -> !it.endsWith("*")), permitted).distinct();
  }

  /** Providers list a model under its date or tag, and also accept the name without it. */
  private static String withoutVersion(String model) {
    return VERSION.matcher(model).replaceFirst("");
  }

  private List<ObjectNode> entries(ApiCall call, Stream<String> names) {
    ModelCallRules rules = authorizer.rules(call);
    ModelApi api = api(call);
    return names.map(name -> describe(call, rules, api, name)).toList();
  }

  /** A route has the prices and sizes of its first model. The field names are the vendors' own. */
  private ObjectNode describe(ApiCall call, ModelCallRules rules, ModelApi api, String name) {
    boolean isGemini = api == ModelApi.GEMINI;
    String shown = rules.findRoute(name).flatMap(ModelRoute::alias).orElse(name);
    ObjectNode entry = isGemini ? geminiEntry(shown) : entry(shown);
    String qualified = authorizer.qualify(call, rules, api, name);
    var routed = rules.findRoute(qualified).stream().flatMap(it -> it.models().stream());
    List<String> targets = routed.map(ModelRoute.Target::model).toList();
    if (!targets.isEmpty()) {
      entry.set("models", Json.tree(targets));
    } else if (!name.startsWith(AdmittedRequest.AGENT_PREFIX)
        && !authorizer.directory().hasPrice(call.tenant(), qualified)) {
      entry.put("unpriced", true);
    }
    Optional<String> otherPayer = authorizer.findOtherPayer(call, rules, name, qualified);
    otherPayer.or(call.caller().owner()::team).ifPresent(it -> entry.put("team", it));
    String described = targets.isEmpty() ? qualified : targets.getFirst();
    Optional<ModelFacts> facts = authorizer.directory().describe(call.tenant(), described);
    String inputField = isGemini ? "inputTokenLimit" : "max_input_tokens";
    String outputField = isGemini ? "outputTokenLimit" : "max_tokens";
    facts.ifPresent(it -> entry.set("pricing", Json.tree(it.pricing())));
    facts.flatMap(ModelFacts::maxInputTokens).ifPresent(it -> entry.put(inputField, it));
    facts.flatMap(ModelFacts::maxOutputTokens).ifPresent(it -> entry.put(outputField, it));
    return entry;
  }

  private static ObjectNode entry(String name) {
    return Json.object()
        .put("id", name)
        .put("object", "model")
        .put("created", 0)
        .put("owned_by", "signalbox")
        .put("type", "model")
        .put("display_name", name)
        .put("lifecycle", "active")
        .put("created_at", Instant.EPOCH.toString());
  }

  private static ObjectNode geminiEntry(String name) {
    return Json.object()
        .put("name", "models/" + name)
        .put("displayName", name)
        .set("supportedGenerationMethods", Json.tree(List.of("generateContent", "countTokens")));
  }
}
