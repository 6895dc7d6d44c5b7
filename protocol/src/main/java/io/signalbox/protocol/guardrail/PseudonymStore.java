package io.signalbox.protocol.guardrail;

import io.signalbox.protocol.RunId;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Stores the values behind a run's pseudonyms separately from journals and logs, so that they can
 * be erased. A value has one pseudonym within a run and a different one in every other run.
 */
public interface PseudonymStore {
  /** A value to redact, and its kind. */
  record SensitiveValue(String kind, String value) {}

  /**
   * Returns the pseudonym of each value. The pseudonyms are stored by the time the stage completes.
   */
  CompletionStage<Map<SensitiveValue, String>> assign(RunId run, Collection<SensitiveValue> values);

  /**
   * Returns the values behind the pseudonyms. Pseudonyms that do not belong to this run are
   * omitted.
   */
  CompletionStage<Map<String, SensitiveValue>> resolve(RunId run, Set<String> pseudonyms);
}
