package io.signalbox.agents.model.call;

import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.model.provider.ModelsSettings;
import io.signalbox.agents.tool.quota.ModelCallRulesSource;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory of the models that this node's settings and the tenants' routes define. */
public record ConfiguredModelDirectory(
    ModelDispatcher models, ModelsSettings settings, ModelCallRulesSource rulesSource)
    implements ModelDirectory {

  @Override
  public String qualify(ModelApi api, String name) {
    return models.qualify(api, name);
  }

  @Override
  public Set<String> listed() {
    Stream<String> shipped =
        settings.providers().entrySet().stream()
            .filter(it -> it.getValue().hasCredentials())
            .flatMap(it -> settings.prices().shippedModels(it.getKey()).stream());
    return Stream.concat(settings.prices().byModel().keySet().stream(), shipped)
        .collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public CompletionStage<ModelCallRules> rules(String tenant) {
    return rulesSource.of(tenant);
  }
}
