package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import io.signalbox.agents.model.identity.AccessGrant;
import io.signalbox.agents.model.identity.AwsCredentials;
import io.signalbox.agents.model.identity.CloudCredentialCache;
import io.signalbox.agents.model.identity.IdentityException;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.support.CallException;
import java.net.URI;
import java.time.InstantSource;
import java.util.Map;

/** Authenticates a provider's requests with the identity that the gateway has in its cloud. */
final class CloudAuthenticators {
  /** The setting that turns a cloud identity on. It counts as a credential and is not inherited. */
  static final String SETTING = "identity";

  /** Returns whether the operator configured the provider to use a cloud identity. */
  static boolean isConfigured(Config settings) {
    String value = settings.getString(SETTING);
    if (!value.isEmpty() && !value.equals("cloud")) {
      throw new IllegalArgumentException(
          "A provider's identity must be \"cloud\" or empty, not \"" + value + "\".");
    }
    return !value.isEmpty();
  }

  /** Sends OAuth 2.0 access tokens. */
  record Bearer(CloudCredentialCache<AccessGrant> tokens) implements ProviderAuthenticator {
    @Override
    public Map<String, String> headers(
        ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
        throws CallException {
      return current(tokens).headers();
    }

    @Override
    public boolean invalidate(Map<String, String> rejectedHeaders) {
      return tokens.discard(it -> it.headers().equals(rejectedHeaders));
    }
  }

  /** Signs Bedrock requests with the current credentials. */
  record Signing(
      CloudCredentialCache<AwsCredentials> credentials, String region, InstantSource clock)
      implements ProviderAuthenticator {
    @Override
    public Map<String, String> headers(
        ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
        throws CallException {
      return current(credentials)
          .sign(BedrockAdapter.signingName(target), region, target, body, clock.instant());
    }
  }

  private static <T> T current(CloudCredentialCache<T> cache) throws CallException {
    try {
      return cache.get();
    } catch (IdentityException e) {
      String detail = String.valueOf(e.getMessage());
      throw e.isTemporary()
          ? CallException.failed("communication", 503, detail)
          : CallException.unauthenticated(detail);
    }
  }
}
