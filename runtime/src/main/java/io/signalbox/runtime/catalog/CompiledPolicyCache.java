package io.signalbox.runtime.catalog;

import io.signalbox.protocol.policy.Policy;
import io.signalbox.runtime.policy.condition.CompiledPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Caches compiled policies by the digest of their text, so that each version is compiled once. */
final class CompiledPolicyCache {
  private static final int MAX_ENTRIES = 1000;

  private final Map<String, CompiledPolicy> compiled = new ConcurrentHashMap<>();

  /** Returns the compiled policy, or nothing if its conditions no longer compile. */
  Optional<CompiledPolicy> compile(String digest, Policy policy) {
    CompiledPolicy cached = compiled.get(digest);
    if (cached != null) {
      return Optional.of(cached);
    }
    Optional<CompiledPolicy> fresh = CompiledPolicy.compile(policy).policy();
    if (compiled.size() >= MAX_ENTRIES) {
      compiled.clear();
    }
    fresh.ifPresent(it -> compiled.put(digest, it));
    return fresh;
  }
}
