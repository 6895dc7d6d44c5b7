package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * The one to whom a stored thing belongs, and who pays for it.
 *
 * @param principal for example {@code user:carol} or {@code service:support/chatbot}
 * @param team the team that pays
 * @param endUser the name of somebody for whom the principal acted; it is private to the team
 * @param causedBy the people behind a run that none of them requested under their own name
 */
public record Owner(
    String principal,
    Optional<String> team,
    Optional<String> endUser,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CausingPerson> causedBy) {
  /** The prefix of the principals that are people. */
  public static final String PERSON_PREFIX = "user:";

  /** Owns everything for which no principal is recorded. No credential has this principal. */
  public static final Owner ADMINISTRATORS = of("administrators");

  @JsonCreator
  public Owner {
    causedBy = List.copyOf(Objects.requireNonNullElse(causedBy, List.of()));
  }

  /** Creates an owner of work that no other person caused. */
  public Owner(String principal, Optional<String> team, Optional<String> endUser) {
    this(principal, team, endUser, List.of());
  }

  /** Returns the same owner for work that these people caused. */
  public Owner withCausedBy(List<CausingPerson> people) {
    return new Owner(principal, team, endUser, people);
  }

  /** Returns only the one to whom the work belongs. */
  public Owner withoutCauses() {
    return withCausedBy(List.of());
  }

  /** Returns the owner that follows from a principal alone. Only a service then has a team. */
  public static Owner of(String principal) {
    return new Owner(principal, TeamNames.of(principal), Optional.empty());
  }

  /** Returns the principal of a person, whose name may be written with or without the prefix. */
  public static String person(String name) {
    return name.startsWith(PERSON_PREFIX) ? name : PERSON_PREFIX + name;
  }

  /**
   * Returns the form in which principals are compared. The letter case of a person's address makes
   * no difference. Any other name keeps its case, because an issuer's subjects depend on it.
   */
  public static String normalize(String principal) {
    return principal.startsWith(PERSON_PREFIX) && principal.contains("@")
        ? principal.toLowerCase(Locale.ROOT)
        : principal;
  }

  /** Returns whether both names stand for the same principal. */
  public static boolean isSame(String one, String other) {
    return normalize(one).equals(normalize(other));
  }

  /** Returns whether one of the names stands for the principal. */
  public static boolean isAmong(String principal, Collection<String> names) {
    return names.stream().map(Owner::normalize).anyMatch(normalize(principal)::equals);
  }

  /** Returns whether the owner is a person, whose content is private even within its team. */
  @JsonIgnore
  public boolean isPerson() {
    return principal.startsWith(PERSON_PREFIX);
  }

  /** Returns the same principal and team, without the end user and the causes. */
  public Owner withoutEndUser() {
    return new Owner(principal, team, Optional.empty());
  }
}
