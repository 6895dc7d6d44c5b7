package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.tool.quota.ModelCallRulesSource;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.quota.ModelFacts;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The directory of the models that this node's settings and the tenants' routes and providers
 * define.
 */
public record ConfiguredModelDirectory(ModelDispatcher models, ModelCallRulesSource rulesSource)
    implements ModelDirectory {

  @Override
  public Optional<JsonNode> findModelInfo(String tenant, String model) {
    return models.providers().findModelInfo(tenant, model);
  }

  @Override
  public String qualify(String tenant, ModelApi api, String name) {
    return models.qualify(tenant, api, name);
  }

  @Override
  public Set<String> listed(String tenant) {
    return models.providers().listedModels(tenant);
  }

  @Override
  public CompletionStage<ModelCallRules> rules(String tenant) {
    return rulesSource.of(tenant);
  }

  @Override
  public boolean hasPrice(String tenant, String model) {
    return models.providers().prices().forTenant(tenant).find(model).isPresent();
  }

  @Override
  public Optional<ModelFacts> describe(String tenant, String model) {
    return models.providers().prices().forTenant(tenant).describe(model);
  }

  @Override
  public Optional<ModelFacts.Abilities> findAbilities(String tenant, String model) {
    return models.providers().prices().forTenant(tenant).findAbilities(model);
  }
}
