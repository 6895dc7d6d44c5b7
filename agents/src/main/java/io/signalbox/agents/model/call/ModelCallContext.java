package io.signalbox.agents.model.call;

import io.signalbox.agents.model.pipeline.ModelCaller;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.llm.exchange.ExchangeChannel;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.thread.ModelCallIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * One execution of a model call.
 *
 * @param reference absent if the request is part of a workflow's data
 * @param channel absent if no client waits for this execution
 */
record ModelCallContext(
    Perform call,
    MessageOrigin origin,
    ClientRequest request,
    Optional<ModelCallReference> reference,
    Optional<ExchangeChannel> channel) {

  String tenant() {
    return call.run().tenant();
  }

  /** Returns whether the client only asks how many tokens its request has. */
  boolean countsTokens() {
    return reference.filter(ModelCallReference::countsTokens).isPresent();
  }

  /** Returns whether a client gets the reply, and may run the tool calls in it. */
  boolean hasClient() {
    return reference.isPresent() && !countsTokens() && request.api().isConversation();
  }

  /** Returns whether a guardrail must see the whole response before the client gets any of it. */
  boolean inspectsOutput() {
    return call.guards()
        .filter(it -> it.inspects(GuardrailStage.OUTPUT) || it.mayHold(GuardrailStage.ARGUMENTS))
        .isPresent();
  }

  /** Returns the identity of a response that the gateway writes. */
  ResponseIdentity identity(Instant now) {
    return new ResponseIdentity(
        reference.map(ModelCallReference::exchange).orElse(call.key()), request.model(), now);
  }

  ModelCaller caller() {
    var run = Optional.of(call.run().id());
    String namespace = origin.namespaces().getFirst();
    var tags = reference.map(ModelCallReference::tags).orElse(Map.of());
    return new ModelCaller(
        new ModelCallRecord.Origin(
            tenant(), run, origin.owner(), namespace, Optional.empty(), request.model(), tags),
        request.api(),
        reference.map(ModelCallReference::stored),
        ModelCaller.BudgetScopes.of(origin, Optional.empty()),
        ModelCallIds.executionKey(call.key(), call.attempt()),
        call.leaseUntil());
  }

  ModelCallContext withRequest(ClientRequest other) {
    return new ModelCallContext(call, origin, other, reference, channel);
  }

  Optional<JobFacts> job() {
    return Optional.ofNullable(call.arguments().get(JobFacts.FIELD))
        .map(it -> Json.MAPPER.convertValue(it, JobFacts.class));
  }
}
