package io.signalbox.agents.tool.support;

import io.signalbox.protocol.support.net.HostNameSyntax;
import java.net.URI;
import java.util.Optional;

/**
 * Parses the configured address of a service. An empty string means that the service is not
 * configured.
 */
public final class BaseUrlParser {
  private BaseUrlParser() {}

  public static Optional<URI> parse(String key, String text) {
    if (text.isBlank()) {
      return Optional.empty();
    }
    var uri = URI.create(text.strip());
    if (uri.getHost() == null
        || !("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))) {
      throw new IllegalArgumentException(
          key
              + " "
              + HostNameSyntax.findUnderscore(uri.toString())
                  .orElse("is not an http or https address")
              + ": "
              + text);
    }
    return Optional.of(uri);
  }
}
