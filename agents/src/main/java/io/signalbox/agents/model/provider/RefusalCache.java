package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers on this node how requests had to change before a model accepted them, so that later
 * requests change before they are sent. An entry belongs to one caller, whose mistakes therefore
 * never alter the requests of another. It is thread-safe.
 */
final class RefusalCache {
  private static final int MAX_ADJUSTMENTS = 8;
  private static final int MAX_WEIGHT = 16 << 20;
  private static final int ENTRY_WEIGHT = 512;
  private static final int REASONING_WEIGHT = 256;
  private static final Duration LIFETIME = Duration.ofMinutes(15);
  private static final Duration REASONING_LIFETIME = Duration.ofHours(1);

  /** These fields differ in every request, so they do not decide whether a refusal applies. */
  private static final Set<String> CONTENT =
      Set.of("messages", "input", "contents", "system", "tools");

  private final Cache<Key, ModelApi> apis =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_WEIGHT / ENTRY_WEIGHT)
          .expireAfterWrite(LIFETIME)
          .build();
  private final Cache<Key, List<Adjustment>> adjustments =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_WEIGHT)
          .<Key, List<Adjustment>>weigher(
              (_, all) -> all.stream().mapToInt(Adjustment::weight).sum())
          .expireAfterWrite(LIFETIME)
          .build();
  private final Cache<ReasoningKey, Boolean> reasoning =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_WEIGHT / REASONING_WEIGHT)
          .expireAfterWrite(REASONING_LIFETIME)
          .build();

  /**
   * The requests of one caller to one model that are alike.
   *
   * @param client the caller's API, which is absent for an agent of the gateway
   */
  private record Key(
      String tenant,
      String caller,
      String route,
      ModelRoute.Target target,
      ProviderSettings provider,
      Optional<ModelApi> client,
      boolean hasTools) {}

  /**
   * An entry with an empty digest says that the model has refused some of the caller's reasoning.
   */
  private record ReasoningKey(
      String tenant, String caller, ModelRoute.Target target, String digest) {}

  /**
   * An error after which a request was changed and then accepted.
   *
   * @param options the refused values of the options that changed; another value may be acceptable
   */
  record Adjustment(ModelApi api, String errorText, Map<String, JsonNode> options) {
    static Adjustment of(ModelApi api, String errorText, ObjectNode rejected, ObjectNode adjusted) {
      Predicate<Map.Entry<String, JsonNode>> isChanged =
          it -> !CONTENT.contains(it.getKey()) && !it.getValue().equals(adjusted.get(it.getKey()));
      var changed =
          rejected.properties().stream()
              .filter(isChanged)
              .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
      return new Adjustment(api, errorText, changed);
    }

    boolean appliesTo(ModelApi sentIn, RawJson body) {
      return api == sentIn
          && options.entrySet().stream()
              .allMatch(it -> body.field(it.getKey()).equals(it.getValue()));
    }

    private int weight() {
      return ENTRY_WEIGHT + errorText.length() + options.toString().length();
    }
  }

  /** Returns the refusals that concern a request. */
  Refusals find(
      String tenant,
      Deployment deployment,
      ProviderEndpoint provider,
      Optional<ModelApi> client,
      boolean hasTools) {
    String route = deployment.route().name();
    var settings = provider.config().settings();
    var key =
        new Key(
            tenant, deployment.caller(), route, deployment.target(), settings, client, hasTools);
    return new Refusals(key);
  }

  /** What one model has refused of the requests of one caller. */
  final class Refusals {
    private final Key key;

    private Refusals(Key key) {
      this.key = key;
    }

    /** Returns the API that answered after the first choice was refused. */
    Optional<ModelApi> api() {
      return Optional.ofNullable(apis.getIfPresent(key));
    }

    void putApi(ModelApi accepted) {
      apis.put(key, accepted);
    }

    void removeApi() {
      apis.invalidate(key);
    }

    List<Adjustment> adjustments() {
      return Objects.requireNonNullElse(adjustments.getIfPresent(key), List.of());
    }

    void addAdjustments(List<Adjustment> learned) {
      if (!learned.isEmpty()) {
        List<Adjustment> all =
            Stream.concat(adjustments().stream(), learned.stream()).distinct().toList();
        adjustments.put(
            key, List.copyOf(all.subList(Math.max(0, all.size() - MAX_ADJUSTMENTS), all.size())));
      }
    }

    boolean hasReasoning() {
      return hasReasoning("");
    }

    /** Returns whether the model has refused the reasoning that has this digest. */
    boolean hasReasoning(String digest) {
      return reasoning.getIfPresent(keyOf(digest)) != null;
    }

    void addReasoning(Set<String> digests) {
      if (!digests.isEmpty()) {
        digests.forEach(it -> reasoning.put(keyOf(it), true));
        reasoning.put(keyOf(""), true);
      }
    }

    private ReasoningKey keyOf(String digest) {
      return new ReasoningKey(key.tenant(), key.caller(), key.target(), digest);
    }
  }
}
