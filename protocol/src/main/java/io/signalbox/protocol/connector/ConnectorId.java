package io.signalbox.protocol.connector;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a connector of a tenant. Several interchangeable processes may share one id. */
public record ConnectorId(String tenant, String name) {
  /** The valid names of a connector and its tenant. */
  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,128}");

  private static final Pattern IDENTITY =
      Pattern.compile("spiffe://[^/]+/tenant/([^/|]+)/connector/([^/|]+)");

  /** Parses the identity in a certificate: {@code spiffe://DOMAIN/tenant/TENANT/connector/NAME}. */
  public static Optional<ConnectorId> of(String identity) {
    Matcher matcher = IDENTITY.matcher(identity);
    return matcher.matches()
            && NAME.matcher(matcher.group(1)).matches()
            && NAME.matcher(matcher.group(2)).matches()
        ? Optional.of(new ConnectorId(matcher.group(1), matcher.group(2)))
        : Optional.empty();
  }

  public String text() {
    return tenant + '|' + name;
  }
}
