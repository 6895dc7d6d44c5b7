package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.model.identity.AzureIdentity;
import io.signalbox.agents.model.identity.CloudEnvironment;
import io.signalbox.formats.chat.ChatDialect;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Azure OpenAI and Microsoft Foundry, authenticated with an API key, an application's secret or a
 * cloud identity.
 */
record AzureDescriptor(Supplier<CloudEnvironment> cloud) implements ProviderDescriptor {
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
    String given = settings.getString("base-url");
    String root = given.replaceAll("(/openai(/v1)?|/anthropic(/v1(/messages)?)?)?/*$", "");
    Config withApis =
        given.startsWith(root + "/anthropic") && settings.getStringList("apis").isEmpty()
            ? settings.withValue("apis", ConfigValueFactory.fromIterable(List.of("anthropic")))
            : settings;
    String path =
        dated ? "/openai?api-version=" + ProviderSettings.encodeSegment(version) : "/openai/v1";
    String baseUrl = root + path;
    Config located = withApis.withValue("base-url", ConfigValueFactory.fromAnyRef(baseUrl));
    ProviderSettings endpoint = ProviderSettings.from(located, "AZURE_OPENAI_API_KEY");
    Optional<ProviderAuthenticator> authenticator = authenticator(settings, endpoint);
    var adapter = new OpenAiAdapter(ChatDialect.AZURE, dated);
    return Optional.of(
        new ProviderConfig(endpoint, adapter, authenticator.isEmpty(), authenticator));
  }

  private Optional<ProviderAuthenticator> authenticator(
      Config settings, ProviderSettings endpoint) {
    Config entra = settings.getConfig("entra");
    if (CloudAuthenticators.isConfigured(settings)) {
      AzureIdentity identity =
          new AzureIdentity(
              entra.getString("authority"),
              entra.getString("tenant"),
              entra.getString("client-id"),
              entra.getString("scope"));
      return Optional.of(new CloudAuthenticators.Bearer(identity.tokens(cloud.get())));
    }
    return endpoint.apiKey().isEmpty() && !entra.getString("client-secret").isBlank()
        ? Optional.of(TokenAuthenticator.forEntra(entra))
        : Optional.empty();
  }

  @Override
  public boolean isCloudHost(String host) {
    return host.matches("[a-zA-Z0-9-]+\\.(openai|services\\.ai|cognitiveservices)\\.azure\\.com");
  }

  @Override
  public Set<String> credentialKeys() {
    return Set.of("api-key", "entra.client-secret", CloudAuthenticators.SETTING);
  }
}
