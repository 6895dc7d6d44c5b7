package io.signalbox.agents.model.pipeline;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.provider.TenantPrices;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.StoredRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Remembers the last prompt of each thread, and how much of it a provider has in its cache. A rate
 * limit need not reserve that part again, and a call that ends before its usage is charged for it
 * as cached. It knows only this node's calls. Thread-safe.
 */
public final class CachedPromptTracker {
  private final Cache<List<String>, LastPrompt> prompts =
      CacheBuilder.newBuilder().maximumSize(50_000).expireAfterWrite(Duration.ofMinutes(5)).build();

  private record LastPrompt(long bytes, long tokens, long cachedTokens) {}

  long expectedTokens(ModelCaller caller, String model) {
    var last = find(caller, model).filter(_ -> caller.request().isPresent());
    return last.map(LastPrompt::cachedTokens).orElse(0L);
  }

  /** Notes the input that the provider reported, or improves the estimate of a failed attempt. */
  <T> ProviderResult<T> update(
      ModelCall<T, ?> call, String model, ProviderResult<T> result, TenantPrices prices) {
    TokenUsage usage = result.consumption().orElse(ProviderResult.Consumption.NONE).tokens();
    long bytes = call.promptBytes();
    if (usage.input() > 0 && !usage.assumes(Quantity.INPUT)) {
      var prompt = new LastPrompt(bytes, usage.input(), usage.cachedInput() + usage.cacheWrite());
      keyOf(call.caller(), model).ifPresent(it -> prompts.put(it, prompt));
      return result;
    }
    // A much shorter prompt was compacted or starts anew, so the cache does not have it.
    Optional<LastPrompt> continued =
        find(call.caller(), model).filter(it -> bytes >= it.bytes() / 2);
    if (usage.input() == 0
        || continued.isEmpty()
        || !(result instanceof ProviderResult.Failed<T> failed)) {
      return result;
    }
    LastPrompt last = continued.get();
    long input =
        bytes == 0
            ? usage.input()
            : last.tokens() + PromptProfile.tokens(bytes) - PromptProfile.tokens(last.bytes());
    input = input > 0 ? input : usage.input();
    ModelPriceTable table = prices.forTenant(call.caller().origin().tenant());
    var assumed = usage.assumingInput(input, Math.min(input, last.cachedTokens()));
    return failed.withConsumption(table.charge(model, assumed).asEstimate());
  }

  private Optional<LastPrompt> find(ModelCaller caller, String model) {
    return keyOf(caller, model).map(prompts::getIfPresent);
  }

  /** A hosted agent has no thread, so its calls within one run count as one. */
  private static Optional<List<String>> keyOf(ModelCaller caller, String model) {
    ModelCallRecord.Origin origin = caller.origin();
    var thread = caller.request().map(StoredRequest::thread);
    return thread
        .or(() -> origin.run().flatMap(run -> origin.agent().map(it -> run + "/" + it)))
        .map(it -> List.of(origin.tenant(), it, model));
  }
}
