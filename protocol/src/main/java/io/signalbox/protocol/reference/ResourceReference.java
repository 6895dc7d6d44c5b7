package io.signalbox.protocol.reference;

import java.util.Optional;

/**
 * One place at which a resource names another one.
 *
 * @param target the named resource, whose name may be a pattern with {@code *}
 * @param pointer the JSON pointer of the place in the definition, as the API shows it
 * @param version the only version of a workflow that satisfies the reference
 */
public record ResourceReference(
    ResourceId target, String pointer, Relation relation, Optional<String> version) {

  /** What a reference means, which decides whether a missing target is reported. */
  public enum Relation {
    /** The target must exist. */
    NEEDS,
    /** A condition compares a value with the name. The target should exist, but is not in use. */
    COMPARES,
    /** The name selects calls by their target, which is a tool or an agent. */
    SELECTS,
    /** The name may stand for the target or for something else, so it is never reported. */
    MENTIONS,
    /** A key or a person has the role, which makes it a usable group of approvers. */
    HOLDS,
    /** The tool comes from the target, and is deleted with it. */
    BELONGS_TO
  }

  /** Returns whether the target's name is a pattern. */
  public boolean isPattern() {
    return target.name().contains("*");
  }
}
