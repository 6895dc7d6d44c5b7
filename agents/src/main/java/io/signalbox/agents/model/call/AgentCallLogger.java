package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.ModelClient;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent.MessageReceived;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds the model calls of the gateway's own agents to the call log. Methods block. */
public record AgentCallLogger(
    Function<ModelCallRecord, CompletionStage<?>> log, InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(AgentCallLogger.class);
  private static final int CANCELLED = 499;

  /** Returns a client that logs each call that it makes for the message. */
  ModelClient logging(MessageReceived message, ModelClient model) {
    return request -> {
      if (request.agent().model().startsWith("a2a/")) {
        return model.generate(request); // A remote agent is not a model.
      }
      Instant startedAt = clock.instant();
      ModelAnswer answer;
      try {
        answer = model.generate(request);
      } catch (CancellationException e) {
        var _ =
            log.apply(toRecord(message, request, startedAt, new ModelAnswer.Failed(CANCELLED, "")));
        throw e;
      }
      try {
        Blocking.await(log.apply(toRecord(message, request, startedAt, answer)));
      } catch (RefusalException e) {
        // The answer has been paid for, so it is not discarded.
        LOG.warn("The call log lacks a call of run {}: {}", message.run(), e.getMessage());
      }
      return answer;
    };
  }

  private ModelCallRecord toRecord(
      MessageReceived message, ModelRequest request, Instant startedAt, ModelAnswer answer) {
    JsonNode metadata =
        switch (answer) {
          case ModelAnswer.Text it -> it.metadata();
          case ModelAnswer.ToolCalls it -> it.metadata();
          case ModelAnswer.Failed _ -> Json.object();
        };
    Optional<ModelAnswer.Failed> failure =
        answer instanceof ModelAnswer.Failed it ? Optional.of(it) : Optional.empty();
    return new ModelCallRecord(
        UUID.randomUUID().toString(),
        message.callOrigin(),
        Optional.empty(),
        ModelApi.CHAT,
        request.agent().model(),
        new ModelCallRecord.Result(
            failure.map(ModelAnswer.Failed::status).orElse(200),
            failure.flatMap(it -> it.errorCode().asField()),
            startedAt,
            Duration.between(startedAt, clock.instant()),
            Optional.empty(),
            false),
        metadata.path("tokens").isObject()
            ? Json.MAPPER.convertValue(metadata.get("tokens"), TokenUsage.class)
            : TokenUsage.of(answer.usage().inputTokens(), answer.usage().outputTokens()),
        Optional.of(answer.usage().costMicros())
            .filter(_ -> metadata.path("priced").asBoolean(true)));
  }
}
