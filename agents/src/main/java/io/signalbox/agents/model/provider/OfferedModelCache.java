package io.signalbox.agents.model.provider;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.connection.ProviderDefinition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Remembers the models that stored providers list. A provider is asked at most once a minute, and
 * one that does not answer in time counts as listing none. Thread-safe.
 */
final class OfferedModelCache {
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  private record Key(String tenant, ProviderDefinition provider) {}

  private final Cache<Key, CompletableFuture<List<String>>> lists =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofMinutes(1)).build();

  /** Returns the provider's list. If none is cached, {@code request} runs on a virtual thread. */
  CompletableFuture<List<String>> get(
      String tenant, ProviderDefinition provider, Supplier<List<String>> request) {
    return lists
        .asMap()
        .computeIfAbsent(
            new Key(tenant, provider),
            _ ->
                CompletableFuture.supplyAsync(request, Thread::startVirtualThread)
                    .completeOnTimeout(List.of(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
  }
}
