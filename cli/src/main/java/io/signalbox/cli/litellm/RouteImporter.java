package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.litellm.DeploymentImporter.Deployment;
import io.signalbox.cli.resource.KindAndName;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.text.Normalizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns each {@code model_name} into a route. A route cannot name another route, so it lists the
 * deployments of its fallbacks after its own.
 */
final class RouteImporter {
  static final String KIND = "model-route";

  private static final int MAX_MODELS = 64;
  private static final int MAX_FALLBACK_DEPTH = 5;
  private static final BigDecimal DEFAULT_CACHE_SECONDS = BigDecimal.valueOf(60);

  private final ImportLedger ledger;
  private final LiteLlmConfig config;
  private final Map<String, List<Deployment>> groups = new LinkedHashMap<>();
  private final FallbackRules fallbacks;

  RouteImporter(ImportLedger ledger, LiteLlmConfig config, List<Deployment> deployments) {
    this.ledger = ledger;
    this.config = config;
    deployments.forEach(it -> groups.computeIfAbsent(it.group(), _ -> new ArrayList<>()).add(it));
    this.fallbacks = FallbackRules.read(config, groups.keySet());
  }

  /**
   * Returns the route's name, which differs only if LiteLLM's has characters that it cannot have.
   */
  static String nameOf(String modelName) {
    String unaccented =
        Normalizer.normalize(modelName, Normalizer.Form.NFD).replaceAll("\\p{M}", "");
    String name = unaccented.replaceAll("[^A-Za-z0-9._/:*@+-]+", "-");
    boolean isAscii = unaccented.matches("\\p{ASCII}*");
    return isAscii ? name : name.replaceFirst("^-$", "model") + "-" + KeyNames.digest(unaccented);
  }

  /** Like {@link #nameOf(String)}, but refuses or reports a name that cannot stay. */
  static String nameOf(String modelName, Setting source) {
    String name = nameOf(modelName);
    source.require(
        name.length() <= 128
            && !name.matches("(route/|agent:).*|.*\\*.*\\*.*|(.*/)?\\.{0,2}(/.*)?"),
        "cannot name a route, which has up to 128 characters, one * and no empty part between slashes");
    if (!name.equals(modelName) && !canBeAlias(modelName)) {
      source.change(
          "A route's name has only ASCII letters, digits and ._-/:*@+, so clients must ask for "
              + name
              + ".");
    }
    return name;
  }

  private static boolean canBeAlias(String modelName) {
    return modelName.matches("[^*\\p{Cc}]{1,256}");
  }

  void importRoutes() {
    for (var group : groups.keySet()) {
      var own = groups.get(group);
      Optional<String> route =
          ledger.attempt(own.getFirst().entry(), () -> addRoute(nameOf(group), group, group));
      if (route.isEmpty()) {
        own.forEach(it -> it.entry().skip("The route of this deployment could not be imported."));
      }
    }
    Setting aliases = config.router("model_group_alias");
    ledger.fieldsOf(aliases).forEach((alias, it) -> ledger.run(it, () -> addAlias(alias, it)));
  }

  private void addAlias(String alias, Setting entry) {
    Setting target = entry.value().isObject() ? entry.get("model") : entry;
    target.require(groups.containsKey(target.requiredText()), "names no imported model");
    target.carry(KIND + " " + addRoute(nameOf(alias, target), alias, target.requiredText()));
  }

  private String addRoute(String name, String modelName, String group) {
    if (ledger.resources().containsKey(new KindAndName(KIND, name))) {
      throw new UnusableSettingException("Another model already has a route of this name.");
    }
    String route = KIND + " " + name;
    Set<String> chain = new LinkedHashSet<>();
    follow(group, 0, chain, route);
    ObjectNode spec = CliJson.object();
    if (!name.equals(modelName) && canBeAlias(modelName)) {
      spec.put("alias", modelName);
    }
    ArrayNode models = spec.putArray("models");
    List<Deployment> included = new ArrayList<>();
    for (String member : chain) {
      for (List<Deployment> tier : tiersOf(groups.getOrDefault(member, List.of()), route)) {
        int order = models.isEmpty() ? 0 : models.get(models.size() - 1).path("order").asInt() + 1;
        for (Deployment deployment : tier) {
          if (included.size() == MAX_MODELS) {
            String note =
                "The %s leaves this deployment out, because it already has %d models."
                    .formatted(route, MAX_MODELS);
            deployment.entry().get("model_name").change(note);
          } else {
            ObjectNode target = deployment.target().deepCopy().put("order", order);
            models.add(tier.size() > 1 ? target.put("weight", weightOf(deployment, tier)) : target);
            included.add(deployment);
          }
        }
      }
    }
    addResilience(spec, included, route);
    addStorage(spec);
    return ledger.add(KIND, name, spec);
  }

  /** LiteLLM tries the fallbacks of a fallback before the next one of the list. */
  private void follow(String group, int depth, Set<String> chain, String route) {
    if (chain.add(group) && depth < MAX_FALLBACK_DEPTH) {
      fallbacks.of(group, route).forEach(it -> follow(it, depth + 1, chain, route));
    }
  }

  /** A deployment without an order comes last. One without weight only stands in for the others. */
  private static List<List<Deployment>> tiersOf(List<Deployment> group, String route) {
    Map<BigDecimal, List<Deployment>> byOrder = new TreeMap<>();
    for (Deployment it : group) {
      BigDecimal order =
          it.parameter("order").number().orElse(BigDecimal.valueOf(Double.MAX_VALUE));
      byOrder.computeIfAbsent(order, _ -> new ArrayList<>()).add(it);
      Stream.of("order", "weight").forEach(name -> it.parameter(name).carry(route));
    }
    return byOrder.values().stream()
        .map(tier -> tier.stream().collect(Collectors.partitioningBy(it -> weightOf(it, tier) > 0)))
        .flatMap(byUse -> Stream.of(byUse.get(true), byUse.get(false)))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  /**
   * LiteLLM shares calls by the first of {@code weight}, {@code rpm} and {@code tpm} that is set.
   */
  private static int weightOf(Deployment deployment, List<Deployment> tier) {
    for (String measure : List.of("weight", "rpm", "tpm")) {
      Function<Deployment, BigDecimal> share =
          it -> it.parameter(measure).number().orElse(BigDecimal.ZERO).stripTrailingZeros();
      BigDecimal most = tier.stream().map(share).max(Comparator.naturalOrder()).orElseThrow();
      if (most.signum() > 0) {
        boolean fits =
            most.doubleValue() <= 1e6 && tier.stream().allMatch(it -> share.apply(it).scale() <= 0);
        return (fits
                ? share.apply(deployment)
                : share.apply(deployment).movePointRight(3).divide(most, 0, RoundingMode.UP))
            .intValue();
      }
    }
    return 1;
  }

  private void addResilience(ObjectNode spec, List<Deployment> models, String route) {
    common(models, inherited("num_retries"), 0, 5, route)
        .ifPresent(it -> spec.put("retries", it.intValue()));
    Function<Deployment, Setting> timeout =
        it -> inherited("timeout").apply(it).or(config.library("request_timeout"));
    Function<Deployment, Setting> streamTimeout =
        it -> inherited("stream_timeout").apply(it).or(timeout.apply(it));
    common(models, timeout, 1, 5400, route).ifPresent(it -> spec.put("timeout", seconds(it)));
    var tokenTimeout = common(models, streamTimeout, 1, 5400, route).map(RouteImporter::seconds);
    tokenTimeout.ifPresent(it -> spec.put("firstToken", it).put("betweenTokens", it));
    Setting disabled = config.router("disable_cooldowns");
    if (isOn(disabled)) {
      spec.putObject("circuit").put("failures", 0);
    } else {
      common(models, inherited("allowed_fails"), 0, 999, route)
          .ifPresent(it -> spec.withObjectProperty("circuit").put("failures", it.intValue() + 1));
      common(models, inherited("cooldown_time"), 1, 3600, route)
          .ifPresent(it -> spec.withObjectProperty("circuit").put("resetAfter", seconds(it)));
    }
    Setting strategy = config.router("routing_strategy");
    if (strategy.value().asText().equals("simple-shuffle")) {
      strategy.carry("all routes");
    }
  }

  /** Finds a deployment's parameter, which defaults to the router's setting of the same name. */
  private Function<Deployment, Setting> inherited(String name) {
    return it -> it.parameter(name).or(config.router(name));
  }

  /** Returns the largest of the deployments' values, because a route has one for all its models. */
  private Optional<BigDecimal> common(
      List<Deployment> models, Function<Deployment, Setting> find, int min, int max, String route) {
    List<Setting> settings = models.stream().map(find).toList();
    List<Optional<BigDecimal>> values =
        settings.stream()
            .map(it -> ledger.attempt(it, it::number).flatMap(Function.identity()))
            .toList();
    if (values.contains(Optional.<BigDecimal>empty())) {
      String reason =
          "A route has one such value for all its models, and a route with this deployment has a model without it.";
      settings.forEach(it -> it.skip(reason));
      return Optional.empty();
    }
    BigDecimal largest =
        values.stream().flatMap(Optional::stream).reduce(BigDecimal.valueOf(min), BigDecimal::max);
    BigDecimal chosen = largest.min(BigDecimal.valueOf(max));
    for (int i = 0; i < settings.size(); i++) {
      if (values.get(i).orElseThrow().compareTo(chosen) == 0) {
        settings.get(i).carry(route);
      } else {
        String note =
            "A route has one such value from %d to %d for all its models, and takes the largest."
                .formatted(min, max);
        settings.get(i).change(note);
      }
    }
    return Optional.of(chosen);
  }

  private void addStorage(ObjectNode spec) {
    Setting cache = config.library("cache");
    if (isOn(cache)) {
      Setting ttl = config.library("cache_params").get("ttl");
      Optional<BigDecimal> given = ledger.attempt(ttl, ttl::number).flatMap(Function.identity());
      BigDecimal seconds = given.orElse(DEFAULT_CACHE_SECONDS);
      spec.put("cache", seconds(seconds.max(BigDecimal.ONE).min(BigDecimal.valueOf(86_400))));
      String note =
          "Each node caches in its own memory, for each caller separately, and for at most a day.";
      Stream.of(cache, ttl).forEach(it -> it.change(note));
    }
    if (isOn(config.library("turn_off_message_logging"))) {
      spec.put("content", "metadata");
    }
  }

  /** Reads a switch that applies to all routes, whose default is off. */
  private boolean isOn(Setting flag) {
    return ledger
        .attempt(
            flag,
            () -> {
              boolean isOn = flag.isTrue();
              flag.carry("all routes");
              return isOn;
            })
        .orElse(false);
  }

  private static String seconds(BigDecimal seconds) {
    return Duration.ofMillis(seconds.movePointRight(3).longValue()).toString();
  }

  /**
   * The fallbacks of each {@code model_name}.
   *
   * @param general the fallbacks after any failure, with those of all other models under {@code *}
   * @param special the fallbacks that LiteLLM uses only for a long prompt or a refused content
   * @param groups the names of the imported models
   */
  private record FallbackRules(
      Map<String, Setting> general, List<Map<String, Setting>> special, Set<String> groups) {
    private static final String OTHERS = "*";

    static FallbackRules read(LiteLlmConfig config, Set<String> groups) {
      Map<String, Setting> general = byModel(config.router("fallbacks"), groups);
      general.putIfAbsent(OTHERS, config.router("default_fallbacks"));
      var onOverflow = byModel(config.router("context_window_fallbacks"), groups);
      var onRefusal = byModel(config.router("content_policy_fallbacks"), groups);
      return new FallbackRules(general, List.of(onOverflow, onRefusal), groups);
    }

    private static Map<String, Setting> byModel(Setting rules, Set<String> groups) {
      Map<String, Setting> lists = new HashMap<>();
      for (Setting rule : rules.itemsOrSkip()) {
        for (var field : rule.ledger().fieldsOf(rule).entrySet()) {
          String model = field.getKey();
          Setting list = field.getValue();
          if (!(model.equals(OTHERS) || groups.contains(model))
              || lists.putIfAbsent(model, list) != null) {
            list.skip("The rule is for no imported model_name, or an earlier rule replaces it.");
          }
        }
      }
      return lists;
    }

    /** Returns the models that follow this one, and marks them as parts of the route. */
    List<String> of(String group, String route) {
      List<String> names = new ArrayList<>();
      add(general, group, route, names);
      for (Map<String, Setting> rules : special) {
        String note =
            "A route tries this fallback after any failure, once the general fallbacks have failed.";
        add(rules, group, route, names).forEach(it -> it.change(note));
      }
      return names;
    }

    private List<Setting> add(
        Map<String, Setting> rules, String group, String route, List<String> names) {
      Setting list = rules.getOrDefault(group, rules.get(OTHERS));
      List<Setting> items = list == null ? List.of() : list.itemsOrSkip();
      for (Setting item : items) {
        item.ledger()
            .run(
                item,
                () -> {
                  String name = item.requiredText();
                  if (!groups.contains(name) || name.contains("*")) {
                    throw new UnusableSettingException(
                        "The fallback is not the whole model_name of an imported deployment.");
                  }
                  item.carry(route);
                  names.add(name);
                });
      }
      return items;
    }
  }
}
