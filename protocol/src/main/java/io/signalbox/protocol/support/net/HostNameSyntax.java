package io.signalbox.protocol.support.net;

import java.util.Optional;

/** Explains why Java finds no host in an address that other programs accept. */
public final class HostNameSyntax {
  private HostNameSyntax() {}

  /**
   * Returns the rule that an address breaks if its host has an underscore, as in Docker Compose.
   */
  public static Optional<String> findUnderscore(String url) {
    String authority = url.matches("(?s)https?://.*") ? url.split("[/?#]", 4)[2] : "";
    return authority.substring(authority.lastIndexOf('@') + 1).contains("_")
        ? Optional.of(
            "must not have an underscore in its host name; give the host an alias with a dash, or use its IP address")
        : Optional.empty();
  }
}
