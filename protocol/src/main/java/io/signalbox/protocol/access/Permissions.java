package io.signalbox.protocol.access;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The permissions of a principal, which are those that every one of the grant sets allows. There
 * are several sets if a key is narrower than its holder, or if a principal acts on behalf of
 * another.
 */
public record Permissions(List<Set<Grant>> sets) {
  /** The permissions of an administrator. */
  public static final Permissions ALL =
      new Permissions(List.of(Set.of(Grant.ORDINARY, Grant.PROVIDER_TOOLS, Grant.ADMINISTRATION)));

  public Permissions {
    sets = sets.stream().map(Set::copyOf).toList();
  }

  /** Returns the permissions that both allow. */
  public Permissions intersect(Permissions other) {
    return new Permissions(Stream.concat(sets.stream(), other.sets.stream()).distinct().toList());
  }

  /** Returns whether each set allows the permission in at least one namespace. */
  public boolean allowsInAnyNamespace(String permission) {
    return allSetsAllow(grant -> grant.covers(permission));
  }

  /** Returns whether each set allows at least one of the permissions in at least one namespace. */
  public boolean allowsAnyOf(List<String> permissions) {
    return allSetsAllow(grant -> permissions.stream().anyMatch(grant::covers));
  }

  public boolean allowsIn(String namespace, String permission) {
    return allSetsAllow(grant -> grant.covers(permission, namespace));
  }

  /** Returns whether the permission is allowed in every namespace. */
  public boolean allowsInAllNamespaces(String permission) {
    return allSetsAllow(grant -> grant.coversAllNamespaces(permission));
  }

  /** Returns the patterns of the namespaces in which the permission is allowed. */
  public List<String> namespacesOf(String permission) {
    return simplified().stream().filter(it -> it.covers(permission)).map(Grant::namespace).toList();
  }

  /** Returns whether these permissions allow everything that the others allow. */
  public boolean includes(Permissions other) {
    // A pattern that matches the text of another pattern matches all that the other one matches.
    return equals(other)
        || other.simplified().stream().allMatch(it -> allowsIn(it.namespace(), it.permission()));
  }

  /** Returns the same permissions as a single set in which any one grant suffices. */
  public Set<Grant> simplified() {
    if (sets.isEmpty()) {
      return Set.of();
    }
    GlobIntersection overlap = new GlobIntersection();
    Set<Grant> result = sets.getFirst();
    for (Set<Grant> other : sets.subList(1, sets.size())) {
      Set<Grant> intersection = new HashSet<>();
      result.forEach(one -> other.forEach(it -> intersection.addAll(one.intersect(it, overlap))));
      result = intersection;
    }
    return result;
  }

  private boolean allSetsAllow(Predicate<Grant> covering) {
    return !sets.isEmpty() && sets.stream().allMatch(set -> set.stream().anyMatch(covering));
  }
}
