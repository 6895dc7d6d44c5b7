package io.signalbox.runtime.thread;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the requests to a remote embedding model for memory and knowledge to the call log. */
public record EmbeddingCallLogger(ThreadStore threads, CallLog.Pricing pricing, String model)
    implements BiConsumer<MemoryScope, TextEmbeddingModel.RemoteCall> {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddingCallLogger.class);

  /** Blocks until the call is committed. A failure is only logged, so that the vectors are used. */
  @Override
  public void accept(MemoryScope scope, TextEmbeddingModel.RemoteCall call) {
    String qualified = TextEmbeddingModel.qualify(model);
    TokenUsage usage = TokenUsage.of(call.inputTokens(), 0);
    ModelCallRecord entry =
        new ModelCallRecord(
            UUID.randomUUID().toString(),
            new ModelCallRecord.Origin(
                scope.tenant(),
                Optional.empty(),
                call.payer(),
                scope.namespace().orElse(MessageOrigin.SYSTEM_NAMESPACE),
                Optional.empty(),
                model,
                Map.of()),
            Optional.empty(),
            ModelApi.EMBEDDINGS,
            qualified,
            new ModelCallRecord.Result(
                call.status(),
                Optional.empty(),
                call.startedAt(),
                call.latency(),
                Optional.empty(),
                true),
            usage,
            pricing.forTenant(scope.tenant()).costMicros(qualified, usage));
    try {
      Blocking.await(threads.record(List.of(entry), Optional.empty()));
    } catch (RefusalException e) {
      LOG.warn("The call log lacks a call of {}: {}", qualified, e.getMessage());
    }
  }
}
