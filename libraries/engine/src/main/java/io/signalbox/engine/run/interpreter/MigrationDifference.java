package io.signalbox.engine.run.interpreter;

import java.util.Optional;

/**
 * A point where a new definition differs from a run's history.
 *
 * @param pointer the task's JSON pointer
 * @param was what happened
 * @param now what the new definition would have done
 */
public record MigrationDifference(String pointer, String was, String now) {
  static Optional<MigrationDifference> differs(String pointer, String was, String now) {
    return Optional.of(new MigrationDifference(pointer, was, now));
  }
}
