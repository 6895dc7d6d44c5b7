package io.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.guardrail.DetectorCatalog;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.quota.ModelFacts;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The built-in resource kinds of a node that has no secrets. */
public final class TestResourceKinds {

  /** A directory without models or routes. */
  static final ModelDirectory NO_MODELS =
      new ModelDirectory() {
        @Override
        public Optional<ModelFacts.Abilities> findAbilities(String tenant, String model) {
          return Optional.empty();
        }

        @Override
        public Optional<JsonNode> findModelInfo(String tenant, String model) {
          return Optional.empty();
        }

        @Override
        public String qualify(String tenant, ModelApi api, String name) {
          return name;
        }

        @Override
        public Set<String> listed(String tenant) {
          return Set.of();
        }

        @Override
        public Optional<ModelFacts> describe(String tenant, String model) {
          return Optional.empty();
        }

        @Override
        public CompletionStage<ModelCallRules> rules(String tenant) {
          return CompletableFuture.completedStage(ModelCallRules.NONE);
        }
      };

  private TestResourceKinds() {}

  public static ResourceKindRegistry builtIn(DetectorCatalog detectors, Set<String> providers) {
    return ResourceKindRegistry.builtIn(
        detectors,
        providers,
        ConnectionDirectory.EMPTY,
        NO_MODELS,
        _ -> Map.of(),
        (_, _) -> Optional.empty());
  }
}
