package io.signalbox.agents.model;

import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The configuration of one provider.
 *
 * @param needsKey whether a call without an API key would certainly fail
 */
public record Supply(
    ProviderSettings at, Format format, boolean needsKey, Optional<SignIn> signIn) {
  Stream<URI> addresses() {
    return Stream.concat(
        Stream.of(at.baseUrl()), signIn.stream().flatMap(SignIn::trustedEndpoints));
  }
}
