package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.protocol.llm.chat.ChatDialect;
import java.util.Optional;
import java.util.Set;

/** Azure OpenAI, authenticated with an API key or with tokens from Microsoft Entra ID. */
record AzureDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "azure";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    if (settings.getString("base-url").isBlank()) {
      return Optional.empty();
    }
    String version = settings.getString("api-version");
    boolean dated = !version.equals("v1");
    String baseUrl =
        settings.getString("base-url").replaceAll("(/openai(/v1)?)?/*$", "")
            + (dated
                ? "/openai?api-version=" + ProviderSettings.encodeSegment(version)
                : "/openai/v1");
    ProviderSettings endpoint =
        ProviderSettings.from(
            settings.withValue("base-url", ConfigValueFactory.fromAnyRef(baseUrl)),
            "AZURE_OPENAI_API_KEY");
    boolean usesEntra =
        endpoint.apiKey().isEmpty() && !settings.getString("entra.client-secret").isBlank();
    return Optional.of(
        new ProviderConfig(
            endpoint,
            new OpenAiAdapter(ChatDialect.AZURE, dated),
            !usesEntra,
            usesEntra
                ? Optional.of(new EntraTokenAuthenticator(settings.getConfig("entra")))
                : Optional.empty()));
  }

  @Override
  public Set<String> credentialKeys() {
    return Set.of("api-key", "entra.client-secret");
  }
}
