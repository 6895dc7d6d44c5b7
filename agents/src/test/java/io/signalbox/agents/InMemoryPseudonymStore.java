package io.signalbox.agents;

import com.google.common.collect.Maps;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.guardrail.PseudonymStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** Stores pseudonyms for one test. They are numbered, so every test run gets the same ones. */
public final class InMemoryPseudonymStore implements PseudonymStore {
  private record Key(RunId run, SensitiveValue value) {}

  private final Map<Key, String> names = new HashMap<>();
  private final Map<RunId, Map<String, SensitiveValue>> adopted = new HashMap<>();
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
    return findAll(List.of(run)).thenApply(it -> Maps.filterKeys(it, pseudonyms::contains));
  }

  @Override
  public CompletionStage<Map<SensitiveValue, String>> derive(
      SessionId session, Set<SensitiveValue> values) {
    return assign(new RunId(session.tenant(), "session-" + Sha256.hex(session.text())), values);
  }

  @Override
  public synchronized CompletionStage<Done> adopt(
      RunId run, Map<String, SensitiveValue> pseudonyms, boolean keepValues) {
    if (keepValues) {
      adopted.computeIfAbsent(run, _ -> new HashMap<>()).putAll(pseudonyms);
    }
    return CompletableFuture.completedStage(Done.getInstance());
  }

  @Override
  public synchronized CompletionStage<Map<String, SensitiveValue>> findAll(List<RunId> runs) {
    Map<String, SensitiveValue> found = new HashMap<>();
    runs.forEach(it -> found.putAll(adopted.getOrDefault(it, Map.of())));
    names.forEach(
        (key, name) -> {
          if (runs.contains(key.run())) {
            found.put(name, key.value());
          }
        });
    return CompletableFuture.completedStage(found);
  }
}
