package io.signalbox.protocol.memory;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Identifies the owner of memories as {@code KIND:NAME} within a tenant. A search never returns
 * memories from scopes that it did not name.
 */
public record MemoryScope(String tenant, String name) {
  /** The kinds that an agent may give without a name to refer to its own scope of that kind. */
  public static final List<String> RELATIVE_KINDS =
      List.of("session", "agent", "crew", "namespace", "person");

  public static final String KNOWLEDGE = "knowledge:";
  private static final Pattern NAME_PATTERN =
      Pattern.compile("(session|agent|crew|namespace|person|knowledge):[^\\s\\p{Cntrl}*]{1,400}");

  public MemoryScope {
    if (!isValidName(name)) {
      throw RefusalException.invalid(
          "A memory scope must have the form KIND:NAME, where KIND is one of "
              + RELATIVE_KINDS
              + " or knowledge.");
    }
  }

  public static boolean isValidName(String name) {
    return NAME_PATTERN.matcher(name).matches();
  }

  /**
   * Returns the name of a principal's own scope: {@code person:ada} for {@code user:ada}, and names
   * such as {@code person::service:ci} for other principals.
   */
  public static String personalScopeOf(String principal) {
    boolean isUser = principal.matches("user:[^:].*");
    return "person:" + (isUser ? principal.substring("user:".length()) : ":" + principal);
  }

  /**
   * Returns the one whose scope {@code person} a caller uses. A team's services share their end
   * users.
   */
  public static String personOf(Owner owner) {
    return owner.endUser().isEmpty()
        ? owner.principal()
        : OwnedNames.key(new Owner(keeperOf(owner).principal(), owner.team(), owner.endUser()));
  }

  /**
   * Returns the one who keeps the owner's copy of a shared scope: a person, or a team's services.
   */
  public static Owner keeperOf(Owner owner) {
    return owner.isPerson()
        ? Owner.of(owner.principal())
        : owner.team().map(it -> Owner.of("service:" + it)).orElse(Owner.ADMINISTRATORS);
  }

  /** Returns whether the scope is that of an agent, a crew or a namespace. */
  public static boolean isShared(String name) {
    return Stream.of("agent:", "crew:", "namespace:").anyMatch(name::startsWith);
  }

  /**
   * Returns a keeper's copy of a shared scope. The administrators keep the one from before
   * separation.
   */
  public static String copyOf(String name, Owner keeper) {
    return keeper.equals(Owner.ADMINISTRATORS)
        ? OwnedNames.plain(name)
        : OwnedNames.of(name, keeper);
  }

  /** Returns the owner that the scope's name includes, if any. */
  public Optional<Owner> findOwner() {
    if (name.startsWith("person:")) {
      String person = name.substring("person:".length());
      return Optional.of(
          OwnedNames.parseKey(
              person.startsWith(":") ? person.substring(1) : Owner.PERSON_PREFIX + person));
    }
    return OwnedNames.findKey(name).map(OwnedNames::parseKey);
  }

  /**
   * Returns whether this scope is a knowledge collection, which is written only by indexing
   * documents.
   */
  public boolean isKnowledge() {
    return name.startsWith(KNOWLEDGE);
  }

  /**
   * Returns the permission that the principal lacks for this scope, if any.
   *
   * @param action {@code read} or {@code write}
   */
  public Optional<String> missingPermission(String principal, Permissions rights, String action) {
    String permission = "memory:" + (isShared(name) ? OwnedNames.plain(name) : name) + ":" + action;
    boolean own = name.equals(personalScopeOf(principal));
    String needed = name.startsWith("person:") && !own ? "admin:" + permission : permission;
    boolean permitted =
        own
            ? rights.allowsInAnyNamespace(needed)
            : namespace()
                .map(it -> rights.allowsIn(it, needed))
                .orElseGet(() -> rights.allowsInAllNamespaces(needed));
    return permitted ? Optional.empty() : Optional.of(needed);
  }

  /** Returns the scope's namespace. Only {@code namespace:NS} and {@code crew:NS.NAME} have one. */
  public Optional<String> namespace() {
    String[] parts = OwnedNames.plain(name).split("[:.]", 3);
    return parts[0].equals("namespace") || parts[0].equals("crew")
        ? Optional.of(parts[1])
        : Optional.empty();
  }

  /**
   * Returns whether a user's messages to an agent may be trusted in this scope. They are not
   * trusted in scopes shared with other people.
   */
  public static boolean isPersonal(String name) {
    return name.startsWith("person:") || name.startsWith("session:");
  }
}
