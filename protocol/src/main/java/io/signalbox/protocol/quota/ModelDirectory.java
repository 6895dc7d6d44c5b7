package io.signalbox.protocol.quota;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Tells the HTTP API which models exist and which rules apply to them. */
public interface ModelDirectory {

  /** Returns {@code provider/model} for a name that a client of the API may write without one. */
  String qualify(String tenant, ModelApi api, String name);

  /** Returns the models to offer, as {@code provider/model} and in their order. It may block. */
  Set<String> listed(String tenant);

  /** Returns the prices and sizes of {@code provider/model}, if it has a price. It may block. */
  Optional<ModelFacts> describe(String tenant, String model);

  /** Returns whether {@code provider/model} has a price that is not an estimate. It may block. */
  default boolean hasPrice(String tenant, String model) {
    return describe(tenant, model).isPresent();
  }

  /** Returns the tenant's routes and limits. */
  CompletionStage<ModelCallRules> rules(String tenant);

  /** Returns what a model can do, if that is known. */
  Optional<ModelFacts.Abilities> findAbilities(String tenant, String model);

  /** Returns the fields that the provider declares for a model. It may block. */
  Optional<JsonNode> findModelInfo(String tenant, String model);
}
