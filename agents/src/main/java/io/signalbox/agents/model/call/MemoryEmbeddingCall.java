package io.signalbox.agents.model.call;

import io.signalbox.agents.model.pipeline.AttemptDemand;
import io.signalbox.agents.model.pipeline.ModelCall;
import io.signalbox.agents.model.pipeline.ModelCaller;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.provider.RemoteEmbedder;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.model.routing.ModelFallbackRouter.RoutingRequest;
import io.signalbox.agents.model.routing.RoutedResult;
import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One request for the embeddings of memories or documents, whose texts have been inspected. */
record MemoryEmbeddingCall(
    ModelCaller caller, RemoteEmbedder model, ModelPriceTable prices, List<String> texts)
    implements ModelCall<List<float[]>, List<float[]>> {

  @Override
  public RoutingRequest route() {
    return RoutingRequest.direct(
        caller.origin().tenant(), model.qualifiedModel(), caller.leaseUntil());
  }

  @Override
  public AttemptDemand demand(Attempt attempt, Optional<Integer> limit) {
    return new AttemptDemand(
        RemoteEmbedder.bytes(texts), 0, Duration.ofMillis(1), Optional.empty());
  }

  @Override
  public ProviderResult<List<float[]>> send(Attempt attempt, Optional<Integer> limit) {
    return model.send(texts, prices);
  }

  @Override
  public List<float[]> release(RoutedResult<List<float[]>> result) {
    if (!result.last().contact().hasProvider()) {
      ModelAnswer.Failed it = result.last().findFailure().orElseThrow();
      throw MemoryCallGuard.overBudget(it.detail(), it.limited(), it.retryAfter())
          .withCode(it.errorCode());
    }
    return RemoteEmbedder.vectors(result.last());
  }
}
