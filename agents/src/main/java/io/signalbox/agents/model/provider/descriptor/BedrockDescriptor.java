package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.model.identity.AwsCredentials;
import io.signalbox.agents.model.identity.AwsIdentity;
import io.signalbox.agents.model.identity.CloudEnvironment;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.protocol.outage.NodeClock;
import java.net.URI;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Amazon Bedrock, authenticated with an API key, an access key or a cloud identity. */
record BedrockDescriptor(Supplier<CloudEnvironment> cloud) implements ProviderDescriptor {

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
    Config located = settings.withValue("base-url", ConfigValueFactory.fromAnyRef(baseUrl));
    ProviderSettings endpoint = ProviderSettings.from(located, "AWS_BEARER_TOKEN_BEDROCK");
    ProviderAdapter adapter = BedrockAdapter.of(endpoint);
    if (CloudAuthenticators.isConfigured(settings)) {
      CloudEnvironment environment = cloud.get();
      ProviderAuthenticator identity =
          new CloudAuthenticators.Signing(
              AwsIdentity.credentials(environment, region), region, environment.clock());
      return Optional.of(new ProviderConfig(endpoint, adapter, false, Optional.of(identity)));
    }
    if (endpoint.apiKey().isPresent() || settings.getString("access-key-id").isBlank()) {
      return Optional.of(new ProviderConfig(endpoint, adapter, true, Optional.empty()));
    }
    String keyId = settings.getString("access-key-id");
    var secret = new ConfiguredSecret(settings.getString("secret-access-key"));
    var sessionToken = new ConfiguredSecret(settings.getString("session-token"));
    var signer = new AwsSignature(region, keyId, secret, sessionToken, NodeClock.SOURCE);
    return Optional.of(new ProviderConfig(endpoint, adapter, false, Optional.of(signer)));
  }

  @Override
  public Set<String> credentialKeys() {
    return Set.of(
        "api-key",
        "access-key-id",
        "secret-access-key",
        "session-token",
        CloudAuthenticators.SETTING);
  }

  @Override
  public boolean isCloudHost(String host) {
    return host.matches(
        "bedrock-(runtime|runtime-fips|mantle)\\.[a-z]+(-[a-z]+)+-\\d+\\.(amazonaws\\.com|api\\.aws)");
  }

  /** The regional host is trusted because a VPC endpoint resolves it to a private address. */
  @Override
  public Set<String> publicHosts(Config settings) {
    return Set.of();
  }

  /** Signs Bedrock requests with an access key from the settings. */
  record AwsSignature(
      String region,
      String keyId,
      ConfiguredSecret key,
      ConfiguredSecret session,
      InstantSource clock)
      implements ProviderAuthenticator {
    @Override
    public Map<String, String> headers(
        ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport) {
      return headers(target, body);
    }

    Map<String, String> headers(URI target, byte[] body) {
      return new AwsCredentials(keyId, key, session)
          .sign(BedrockAdapter.signingName(target), region, target, body, clock.instant());
    }
  }
}
