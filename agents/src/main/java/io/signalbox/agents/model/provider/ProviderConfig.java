package io.signalbox.agents.model.provider;

import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one provider.
 *
 * @param needsKey whether a call without an API key would certainly fail
 */
public record ProviderConfig(
    ProviderSettings settings,
    ProviderFormat format,
    boolean needsKey,
    Optional<ProviderAuthenticator> authenticator) {
  Stream<URI> addresses() {
    return Stream.concat(
        Stream.of(settings.baseUrl()),
        authenticator.stream().flatMap(ProviderAuthenticator::trustedEndpoints));
  }
}
