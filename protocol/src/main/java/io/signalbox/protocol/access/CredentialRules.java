package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.StoredSecret;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides who may put a credential into a definition, and which definitions may send it. A
 * credential is a secret from any source, a credential in the settings or a data source. Its name
 * alone decides, so the rules also hold for a name that is defined later or only on a connector.
 * All methods are pure.
 */
public record CredentialRules(List<CredentialReservation> reservations) {
  public CredentialRules {
    reservations = List.copyOf(reservations);
  }

  /** Returns the names of the credentials that the calls of a tool use. */
  public static List<String> namesIn(JsonNode toolConfig) {
    // Only these references select a field. In the others, a dot is part of the name.
    Stream<String> withFields =
        texts(toolConfig.at("/reach/secrets").valueStream()).map(it -> it.split("\\.", 2)[0]);
    var references =
        Stream.of("/authentication", "/tls", "/reach/authentication", "/reach/tls")
            .flatMap(it -> toolConfig.at(it).findValues("use").stream());
    Stream<String> whole =
        texts(Stream.concat(Stream.of(toolConfig.at("/credential/secret")), references));
    return Stream.of(configuredNamesIn(toolConfig).stream(), whole, withFields)
        .flatMap(it -> it)
        .distinct()
        .toList();
  }

  /** Returns the credential and the data source of the settings that a tool names. */
  public static List<String> configuredNamesIn(JsonNode toolConfig) {
    return texts(Stream.of(toolConfig.path("credential"), toolConfig.path("datasource"))).toList();
  }

  private static Stream<String> texts(Stream<JsonNode> values) {
    return values.filter(JsonNode::isTextual).map(JsonNode::textValue).filter(it -> !it.isEmpty());
  }

  /** Returns whether the principal may reserve the credential. */
  public static boolean isOwner(Principal principal, String name) {
    return principal.rights().allowsInAllNamespaces(CredentialReservation.PERMISSION)
        || Teams.leadsTeamOfSecret(name, principal);
  }

  /** Returns whether an author may use the credential in a definition that has no namespace. */
  public static boolean mayUse(Permissions rights, Set<String> roles, String name) {
    return rights.allowsInAllNamespaces(StoredSecret.permission(name))
        || Teams.isInTeamOfSecret(name, roles);
  }

  /** Returns whether the reservation names the tool. */
  public static boolean allows(CredentialReservation reservation, String tool) {
    return reservation.tools().stream().anyMatch(it -> GlobPattern.matches(it, tool));
  }

  public Optional<CredentialReservation> findReservation(String name) {
    return reservations.stream().filter(it -> it.covers(name)).findFirst();
  }

  /** Returns a reservation that keeps the tool from using one of its credentials. */
  public Optional<CredentialReservation> findExcluding(String tool, JsonNode config) {
    return reservations.stream()
        .filter(it -> !allows(it, tool) && namesIn(config).stream().anyMatch(it::covers))
        .findFirst();
  }

  /**
   * Returns why the author may not save a definition with the credential. Only the owner may use a
   * reserved one, because another author could point a named tool at any operation.
   */
  public Optional<Denial> checkAuthor(Principal author, String name) {
    if (!mayUse(author.rights(), author.roles(), name)) {
      String permission = StoredSecret.permission(name);
      return Optional.of(
          new Denial(
              permission,
              "A definition can use the secret, credential or data source '%s' only if its author has the permission %s. Ask an administrator for it, or have a lead store a secret named team-TEAM--NAME."
                  .formatted(name, permission)));
    }
    String reason = "Only its owner may save a definition with a reserved credential. ";
    return reservations.stream()
        .filter(it -> it.covers(name) && !isOwner(author, it.name()))
        .findFirst()
        .map(it -> new Denial(CredentialReservation.PERMISSION, reason + it.describe()));
  }

  /** The permission that an author lacks, and the message that explains it. */
  public record Denial(String permission, String detail) {}
}
