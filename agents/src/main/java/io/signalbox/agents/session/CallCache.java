package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what has been derived from the values of one tool call, so that a step does not repeat
 * the work of the steps before it. Only the session's state refers to it, so it goes with that
 * state. It is never stored, and all instances are equal. Thread-safe.
 */
final class CallCache {
  private static final int MAX_ENTRIES = 16;

  private volatile List<Entry> entries = List.of();

  /** The kind of a derived value. Each kind has one type. */
  enum Kind {
    SIZE,
    ARGUMENT_EXCERPT,
    EXCERPT,
    DIVISION,
    TEXT;

    boolean isLarge() {
      return this == DIVISION || this == TEXT;
    }

    /** Large values are kept only for the one form of the result that the prompt shows. */
    boolean replaces(Kind other) {
      return other.isLarge() && (this == other || this == EXCERPT);
    }
  }

  /** The source is compared by identity. It may be a loaded blob, which must not be retained. */
  private record Entry(Kind kind, WeakReference<JsonNode> source, Object value) {}

  <V> V get(Kind kind, JsonNode source, Function<JsonNode, V> compute) {
    return get(kind, source, _ -> true, compute);
  }

  /** Replaces a value that was computed with other arguments, which {@code applies} rejects. */
  @SuppressWarnings("unchecked") // The kind determines the type.
  <V> V get(Kind kind, JsonNode source, Predicate<V> applies, Function<JsonNode, V> compute) {
    for (Entry it : entries) {
      if (it.kind == kind && it.source.refersTo(source) && applies.test((V) it.value)) {
        return (V) it.value;
      }
    }
    V value = compute.apply(source);
    List<Entry> kept = new ArrayList<>(entries);
    kept.removeIf(it -> kind.replaces(it.kind) || it.source.refersTo(null));
    entries =
        SessionState.appendBounded(
            kept, new Entry(kind, new WeakReference<>(source), value), MAX_ENTRIES);
    return value;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CallCache;
  }

  @Override
  public int hashCode() {
    return 0;
  }

  /** The caches of one turn's calls. All instances are equal too. */
  static final class OfTurn {
    private final Map<String, CallCache> byCallId = new ConcurrentHashMap<>();

    CallCache get(String callId) {
      return byCallId.computeIfAbsent(callId, _ -> new CallCache());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfTurn;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }
}
