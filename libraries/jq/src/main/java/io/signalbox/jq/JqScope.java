package io.signalbox.jq;

import org.jspecify.annotations.Nullable;

/**
 * The names visible at a point in an expression, innermost first. {@code depth} is the number of
 * them that occupy a slot in {@link JqEnvironment}.
 */
record JqScope(
    @Nullable JqScope parent,
    Kind kind,
    String name,
    int arity,
    int depth,
    @Nullable JqFunction function) {
  static final JqScope EMPTY = new JqScope(null, Kind.NOTHING, "", 0, 0, null);

  enum Kind {
    NOTHING,
    VARIABLE,
    /** A filter passed to a function. */
    PARAMETER,
    FUNCTION,
    LABEL
  }

  /** Adds a name that occupies a slot. */
  JqScope with(Kind entryKind, String entryName) {
    return new JqScope(this, entryKind, entryName, 0, depth + 1, null);
  }

  /** Adds a function. It occupies no slot, because it is the same for every caller. */
  JqScope with(String entryName, int parameterCount, JqFunction defined) {
    return new JqScope(this, Kind.FUNCTION, entryName, parameterCount, depth, defined);
  }

  @Nullable JqScope find(Kind wanted, String entryName) {
    for (JqScope entry = this; entry != null; entry = entry.parent) {
      if (entry.kind == wanted && entry.name.equals(entryName)) {
        return entry;
      }
    }
    return null;
  }

  /** Returns the function or filter parameter that a call refers to. */
  @Nullable JqScope findCallable(String entryName, int parameterCount) {
    for (JqScope entry = this; entry != null; entry = entry.parent) {
      if ((entry.kind == Kind.FUNCTION || entry.kind == Kind.PARAMETER)
          && entry.arity == parameterCount
          && entry.name.equals(entryName)) {
        return entry;
      }
    }
    return null;
  }
}
