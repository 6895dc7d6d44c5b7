package io.signalbox.agents.model.provider.descriptor;

import io.signalbox.formats.anthropic.ClaudeModel;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.protocol.llm.ModelApi;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Calls OpenAI, Azure OpenAI, or a server that implements their APIs.
 *
 * @param hasDeployments whether the model is part of the path, as in Azure's dated API versions
 */
public record OpenAiAdapter(ChatDialect dialect, boolean hasDeployments)
    implements ProviderAdapter {
  private static final List<ModelApi> APIS = List.of(ModelApi.CHAT, ModelApi.RESPONSES);

  /** Infers the dialect from the host. */
  public static OpenAiAdapter forHost(String host) {
    return new OpenAiAdapter(ChatDialect.forHost(host), false);
  }

  @Override
  public List<ModelApi> apis(String model) {
    return dialect == ChatDialect.AZURE && ClaudeModel.of(model).isClaude()
        ? List.of(ModelApi.ANTHROPIC)
        : APIS;
  }

  @Override
  public boolean hasOpenAiEndpoints() {
    return true;
  }

  @Override
  public ChatDialect chatDialect(String model) {
    return dialect;
  }

  /** The Responses API names the deployment in the body in every version. */
  @Override
  public URI address(ProviderSettings settings, ProviderOperation operation) {
    if (isFoundry(operation)) {
      String base = settings.displayAddress().replaceFirst("/openai(/v1)?$", "/anthropic/v1");
      return URI.create(base + operation.standardPath());
    }
    boolean namesDeployment = hasDeployments && operation.api() != ModelApi.RESPONSES;
    String deployment =
        namesDeployment ? "/deployments/" + ProviderSettings.encodeSegment(operation.model()) : "";
    return settings.resolve(deployment + operation.standardPath());
  }

  /** A compatible server takes its key as a bearer token, whatever other APIs it offers. */
  @Override
  public Map<String, String> headers(ProviderOperation operation, Optional<String> key) {
    Map<String, String> headers = new HashMap<>(ProviderConventions.headers(operation.api(), key));
    key.filter(_ -> !isFoundry(operation))
        .ifPresent(it -> headers.put("authorization", "Bearer " + it));
    key.filter(_ -> dialect == ChatDialect.AZURE).ifPresent(it -> headers.put("api-key", it));
    return headers;
  }

  @Override
  public Optional<BetaDialect> betaDialect() {
    return Optional.of(BetaDialect.FOUNDRY).filter(_ -> dialect == ChatDialect.AZURE);
  }

  /** Microsoft Foundry serves Claude in the Messages API, beside Azure OpenAI's paths. */
  private boolean isFoundry(ProviderOperation operation) {
    return dialect == ChatDialect.AZURE && operation.api() == ModelApi.ANTHROPIC;
  }
}
