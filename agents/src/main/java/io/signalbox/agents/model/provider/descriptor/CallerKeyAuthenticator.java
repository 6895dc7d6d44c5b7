package io.signalbox.agents.model.provider.descriptor;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.llm.wire.CallerKey;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Authenticates each request with its caller's own key or subscription. Such a provider has no key
 * of its own, so a call without the caller's fails instead of being billed to another account.
 */
public record CallerKeyAuthenticator(Optional<CallerKey> key) implements ProviderAuthenticator {
  /** The value of a provider's {@code identity} that selects this authenticator. */
  public static final String IDENTITY = "caller";

  /** Configures a provider of any kind, whose settings may have {@code identity = caller}. */
  public static Optional<ProviderConfig> configure(ProviderDescriptor kind, Config settings) {
    String setting = CloudAuthenticators.SETTING;
    String identity = settings.hasPath(setting) ? settings.getString(setting) : "";
    if (identity.equals(IDENTITY)) {
      Config withoutCredentials =
          ConfigFactory.parseMap(
              kind.credentialKeys().stream().collect(Collectors.toMap(it -> it, _ -> "")));
      return kind.configure(withoutCredentials.withFallback(settings))
          .map(it -> applyTo(it, Optional.empty()));
    }
    if (!identity.isEmpty() && !kind.credentialKeys().contains(setting)) {
      throw new IllegalArgumentException(
          "A provider of the kind %s can have only the identity %s, not \"%s\"."
              .formatted(kind.kind(), IDENTITY, identity));
    }
    return kind.configure(settings);
  }

  /** Returns the provider with this key in place of its own credentials. */
  public static ProviderConfig applyTo(ProviderConfig provider, Optional<CallerKey> key) {
    var authenticator = new CallerKeyAuthenticator(key);
    return new ProviderConfig(
        provider.settings(), provider.adapter(), false, Optional.of(authenticator));
  }

  /** Returns whether the provider is called with its callers' own keys. */
  public static boolean isUsedBy(ProviderConfig provider) {
    return provider.authenticator().orElse(null) instanceof CallerKeyAuthenticator;
  }

  @Override
  public Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
      throws CallException {
    if (key.isEmpty()) {
      throw CallException.unauthenticated(
              "This provider uses each caller's own key, and the request has none for it. Call it in its own API, with your key in the usual header and the gateway's key in the header Signalbox-Key.")
          .withCode(ErrorCode.CALLER_KEY_REFUSED);
    }
    return key.get().headers();
  }
}
