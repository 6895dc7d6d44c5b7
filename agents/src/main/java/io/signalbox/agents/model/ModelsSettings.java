package io.signalbox.agents.model;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.hands.egress.EgressSettings;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The providers and the bounds all of them share.
 *
 * @param maxInFlight model calls this node makes at the same time
 * @param maxAnswerBytes the longest answer that is read
 */
public record ModelsSettings(
    int maxInFlight, long maxAnswerBytes, Map<String, Supply> providers, Prices prices) {
  public ModelsSettings {
    providers = Map.copyOf(providers);
    if (maxInFlight < 1) {
      throw new IllegalArgumentException("max-in-flight must be at least 1, not " + maxInFlight);
    }
    if (maxAnswerBytes < 1024) {
      throw new IllegalArgumentException(
          "max-answer-bytes must be at least 1024, not " + maxAnswerBytes);
    }
  }

  private static final Set<String> PUBLIC =
      Set.of(
          "api.openai.com",
          "api.anthropic.com",
          "api.mistral.ai",
          "generativelanguage.googleapis.com");
  private static final Set<String> RESERVED = Set.of("scripted", "route", "a2a");

  /** What a further provider does not take over from the one that its kind is named after. */
  private static final Config UNSET =
      ConfigFactory.parseMap(
          Map.of(
              "api-key",
              "",
              "entra.client-secret",
              "",
              "access-key-id",
              "",
              "secret-access-key",
              "",
              "session-token",
              ""));

  /**
   * An address that the operator gave may lie anywhere; the public ones must be of the internet.
   */
  EgressSettings within(EgressSettings reach) {
    Set<String> trusted = new TreeSet<>(reach.trusted());
    providers.values().stream()
        .flatMap(Supply::addresses)
        .filter(it -> !PUBLIC.contains(it.getHost()))
        .map(EgressSettings::place)
        .forEach(trusted::add);
    return new EgressSettings(reach.hosts(), reach.networks(), reach.loopback(), trusted);
  }

  public static ModelsSettings from(Config config) {
    return new ModelsSettings(
        config.getInt("max-in-flight"),
        config.getBytes("max-answer-bytes"),
        providers(config),
        new Prices(Price.all(config.getConfig("prices"))));
  }

  private static Map<String, Supply> providers(Config config) {
    Map<String, Supply> all = new TreeMap<>();
    Supply.KINDS.forEach(
        kind -> Supply.from(kind, config.getConfig(kind)).ifPresent(it -> all.put(kind, it)));
    for (String name : config.getObject("providers").keySet()) {
      if (!name.matches("[a-z0-9-]+") || RESERVED.contains(name) || Supply.KINDS.contains(name)) {
        throw new IllegalArgumentException(
            "providers." + name + ": needs a name of its own, of small letters, digits and dashes");
      }
      Config own = config.getConfig("providers." + name);
      String kind = own.hasPath("kind") ? own.getString("kind") : "openai";
      if (!Supply.KINDS.contains(kind)) {
        throw new IllegalArgumentException(
            "providers." + name + ".kind must be one of " + Supply.KINDS);
      }
      Config usual = config.getConfig(kind);
      for (var setting : own.withoutPath("kind").entrySet()) {
        if (!usual.hasPath(setting.getKey())) {
          throw new IllegalArgumentException(
              "providers." + name + "." + setting.getKey() + ": unknown key");
        }
      }
      all.put(
          name,
          Supply.from(kind, own.withFallback(UNSET).withFallback(usual))
              .orElseThrow(
                  () -> new IllegalArgumentException("providers." + name + " needs a base-url")));
    }
    return all;
  }
}
