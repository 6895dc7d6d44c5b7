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
public record Rights(List<Set<Grant>> sets) {
  /** The permissions of an administrator. */
  public static final Rights ALL =
      new Rights(List.of(Set.of(Grant.ORDINARY, Grant.ADMINISTRATION)));

  public Rights {
    sets = sets.stream().map(Set::copyOf).toList();
  }

  /** Returns the permissions that both allow. */
  public Rights and(Rights other) {
    return new Rights(Stream.concat(sets.stream(), other.sets.stream()).distinct().toList());
  }

  /** Returns whether each set allows the permission in at least one namespace. */
  public boolean anywhere(String permission) {
    return all(grant -> grant.covers(permission));
  }

  public boolean within(String namespace, String permission) {
    return all(grant -> grant.covers(permission, namespace));
  }

  /** Returns whether the permission is allowed in every namespace. */
  public boolean everywhere(String permission) {
    return all(grant -> grant.everywhere(permission));
  }

  /** Returns the same permissions as a single set in which any one grant suffices. */
  public Set<Grant> simplified() {
    if (sets.isEmpty()) {
      return Set.of();
    }
    Overlap overlap = new Overlap();
    Set<Grant> held = sets.getFirst();
    for (Set<Grant> other : sets.subList(1, sets.size())) {
      Set<Grant> both = new HashSet<>();
      held.forEach(one -> other.forEach(it -> both.addAll(one.and(it, overlap))));
      held = both;
    }
    return held;
  }

  private boolean all(Predicate<Grant> covering) {
    return !sets.isEmpty() && sets.stream().allMatch(set -> set.stream().anyMatch(covering));
  }
}
