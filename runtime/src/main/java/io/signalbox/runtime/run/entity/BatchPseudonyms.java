package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The values behind the pseudonyms that one batch restores. A decision cannot wait for the store,
 * so one that has asked for a value which is not loaded is discarded, and made again with it. Only
 * the thread that currently has the batch uses this object.
 */
final class BatchPseudonyms {
  private final Map<String, Optional<String>> loaded = new HashMap<>();
  private final Set<String> missing = new HashSet<>();

  /** Discards a decision that needs the values of these pseudonyms. */
  static final class NotLoadedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotLoadedException() {
      super("The values of some pseudonyms are not loaded.", null, false, false);
    }
  }

  /** A value that is not loaded is empty, so that the decision goes on and names all it needs. */
  Optional<String> find(String pseudonym) {
    Optional<String> value = loaded.get(pseudonym);
    if (value == null) {
      missing.add(pseudonym);
      return Optional.of("");
    }
    return value;
  }

  /** Throws unless every value that was asked for is loaded. */
  void requireLoaded() {
    if (!missing.isEmpty()) {
      throw new NotLoadedException();
    }
  }

  /** Returns the pseudonyms to load, and forgets that they were asked for. */
  Set<String> takeMissing() {
    Set<String> taken = Set.copyOf(missing);
    missing.clear();
    return taken;
  }

  /** Adds the store's answer, which omits the pseudonyms that have no value. */
  void add(Set<String> pseudonyms, Map<String, SensitiveValue> values) {
    pseudonyms.forEach(
        it -> loaded.put(it, Optional.ofNullable(values.get(it)).map(SensitiveValue::value)));
  }

  void clear() {
    loaded.clear();
  }
}
