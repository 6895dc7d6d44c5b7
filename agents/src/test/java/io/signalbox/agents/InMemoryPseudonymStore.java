package io.signalbox.agents;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guardrail.PseudonymStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stores pseudonyms for one test. They are numbered, so every test run gets the same ones. */
public final class InMemoryPseudonymStore implements PseudonymStore {
  private record Key(RunId run, SensitiveValue value) {}

  private final Map<Key, String> names = new HashMap<>();
  private int requests;

  @Override
  public synchronized CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, Collection<SensitiveValue> values) {
    requests++;
    Map<SensitiveValue, String> found = new HashMap<>();
    for (SensitiveValue value : values) {
      String fresh =
          "[%s_%010d]".formatted(value.kind().toUpperCase(Locale.ROOT), names.size() + 1);
      String known = names.putIfAbsent(new Key(run, value), fresh);
      found.put(value, known == null ? fresh : known);
    }
    return CompletableFuture.completedStage(found);
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, CallScope call, Collection<SensitiveValue> values) {
    return assign(call.inJob() ? run : new RunId(run.tenant(), "thread-" + call.thread()), values);
  }

  /** Returns the number of requests for pseudonyms so far. */
  public synchronized int requests() {
    return requests;
  }

  @Override
  public synchronized CompletionStage<Map<String, SensitiveValue>> resolve(
      RunId run, Set<String> pseudonyms) {
    Map<String, SensitiveValue> found = new HashMap<>();
    names.forEach(
        (key, name) -> {
          if (key.run().equals(run) && pseudonyms.contains(name)) {
            found.put(name, key.value());
          }
        });
    return CompletableFuture.completedStage(found);
  }
}
