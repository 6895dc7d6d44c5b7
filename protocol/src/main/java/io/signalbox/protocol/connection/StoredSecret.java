package io.signalbox.protocol.connection;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The current version of a secret that a tenant stored.
 *
 * @param value absent if this node cannot decrypt it
 * @param origins the only origins to which it may be sent; if there are none, it is not bound
 * @param storedBy for a team's secret, the lead who stored it, or else the administrators
 */
public record StoredSecret(
    String version, Optional<SecretValue> value, List<String> origins, Optional<String> storedBy) {
  public StoredSecret {
    origins = List.copyOf(origins);
  }

  /** The kind in the resource table. */
  public static final String KIND = "secret";

  /** With a second pair of dashes, a name could stand for two teams, so it belongs to neither. */
  private static final Pattern OF_TEAM = Pattern.compile("(?!.*-(?=-).*--)team-(.+)--.+");

  /**
   * Returns the team that owns a secret named {@code team-TEAM--NAME}. The name alone decides, so a
   * definition that a team wrote can never come to refer to a secret of the company.
   */
  public static Optional<String> teamOf(String name) {
    return Optional.of(OF_TEAM.matcher(name)).filter(Matcher::matches).map(it -> it.group(1));
  }

  /**
   * Returns the permission that the author of a definition needs to use the secret. It is
   * administrative, so members do not have it.
   */
  public static String permission(String name) {
    return "admin:secret:" + name + ":use";
  }

  /** Returns the name under which the environment supplies a secret, without the prefix. */
  public static String environmentName(String name) {
    return name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
  }
}
