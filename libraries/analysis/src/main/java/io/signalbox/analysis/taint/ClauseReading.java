package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A pure function that is applied once to a clause. Every call of an agent is compared with the
 * same instructions, so their clauses are read many times. An instance must be a constant, because
 * it is the key of its results, and its function must not use another one.
 */
record ClauseReading<T>(Function<Clause, T> function) {

  /** The results for one clause. Equal clauses give equal results, so all count as equal. */
  static final class Results {
    private final Map<ClauseReading<?>, Object> byReading = new ConcurrentHashMap<>(4);

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Results;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  @SuppressWarnings("unchecked")
  T of(Clause clause) {
    return (T) clause.readings().byReading.computeIfAbsent(this, _ -> function.apply(clause));
  }
}
