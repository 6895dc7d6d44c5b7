package io.signalbox.runtime.expression;

import org.jspecify.annotations.Nullable;

/**
 * The names visible at a point in an expression, innermost first. {@code depth} is the number of
 * them that occupy a slot in {@link Env}.
 */
record Names(
    @Nullable Names up, Kind kind, String name, int arity, int depth, @Nullable Routine routine) {
  static final Names NONE = new Names(null, Kind.NOTHING, "", 0, 0, null);

  enum Kind {
    NOTHING,
    VARIABLE,
    /** A filter passed to a function. */
    PARAMETER,
    FUNCTION,
    LABEL
  }

  /** Adds a name that occupies a slot. */
  Names with(Kind next, String called) {
    return new Names(this, next, called, 0, depth + 1, null);
  }

  /** Adds a function. It occupies no slot, because it is the same for every caller. */
  Names with(String called, int parameters, Routine defined) {
    return new Names(this, Kind.FUNCTION, called, parameters, depth, defined);
  }

  @Nullable Names find(Kind wanted, String called) {
    for (Names at = this; at != null; at = at.up) {
      if (at.kind == wanted && at.name.equals(called)) {
        return at;
      }
    }
    return null;
  }

  /** Returns the function or filter parameter that a call refers to. */
  @Nullable Names called(String called, int parameters) {
    for (Names at = this; at != null; at = at.up) {
      if ((at.kind == Kind.FUNCTION || at.kind == Kind.PARAMETER)
          && at.arity == parameters
          && at.name.equals(called)) {
        return at;
      }
    }
    return null;
  }
}
