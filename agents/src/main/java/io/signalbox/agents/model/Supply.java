package io.signalbox.agents.model;

import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One provider as the configuration has it.
 *
 * @param needsKey whether asking without one is pointless
 */
public record Supply(
    ProviderSettings at, Format format, boolean needsKey, Optional<SignIn> signIn) {
  Stream<URI> addresses() {
    return Stream.concat(
        Stream.of(at.baseUrl()), signIn.stream().flatMap(SignIn::trustedEndpoints));
  }
}
