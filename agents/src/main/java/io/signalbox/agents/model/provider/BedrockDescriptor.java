package io.signalbox.agents.model.provider;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/** Amazon Bedrock's Converse API, authenticated with an API key or with signed requests. */
record BedrockDescriptor() implements ProviderDescriptor {
  @Override
  public String kind() {
    return "bedrock";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    String region = settings.getString("region");
    String baseUrl =
        settings.getString("base-url").isBlank()
            ? "https://bedrock-runtime." + region + ".amazonaws.com"
            : settings.getString("base-url");
    ProviderSettings endpoint =
        ProviderSettings.from(
            settings.withValue("base-url", ConfigValueFactory.fromAnyRef(baseUrl)),
            "AWS_BEARER_TOKEN_BEDROCK");
    if (endpoint.apiKey().isPresent() || settings.getString("access-key-id").isBlank()) {
      return Optional.of(new ProviderConfig(endpoint, new BedrockFormat(), true, Optional.empty()));
    }
    AwsSignature signer =
        new AwsSignature(
            region,
            settings.getString("access-key-id"),
            new ConfiguredSecret(settings.getString("secret-access-key")),
            new ConfiguredSecret(settings.getString("session-token")),
            InstantSource.system());
    return Optional.of(
        new ProviderConfig(endpoint, new BedrockFormat(), false, Optional.of(signer)));
  }

  @Override
  public Set<String> credentialKeys() {
    return Set.of("api-key", "access-key-id", "secret-access-key", "session-token");
  }

  /** The regional host is trusted because a VPC endpoint resolves it to a private address. */
  @Override
  public Set<String> publicHosts(Config settings) {
    return Set.of();
  }
}
