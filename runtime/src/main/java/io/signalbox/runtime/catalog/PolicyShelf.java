package io.signalbox.runtime.catalog;

import io.signalbox.protocol.policy.Policy;
import io.signalbox.runtime.policy.CompiledPolicy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Caches compiled policies by the digest of their text, so that each version is compiled once. */
final class PolicyShelf {
  private static final int KEPT = 1000;

  private final Map<String, CompiledPolicy> compiled = new ConcurrentHashMap<>();

  /** Returns the compiled policy, or nothing if its conditions no longer compile. */
  Optional<CompiledPolicy> compiled(String digest, Policy policy) {
    CompiledPolicy known = compiled.get(digest);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<CompiledPolicy> fresh = CompiledPolicy.compile(policy).policy();
    if (compiled.size() >= KEPT) {
      compiled.clear();
    }
    fresh.ifPresent(it -> compiled.put(digest, it));
    return fresh;
  }
}
