package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.exchange.ExchangeResult;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Concludes a model call: it writes the call log, stores the response, hands the response to the
 * waiting client, and returns the outcome for the journal. Methods block.
 */
record ModelCallReport(ModelCallContext context, ThreadStore threads, InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(ModelCallReport.class);
  private static final String METADATA_FIELD = "signalbox";

  /** Concludes a call that a guardrail stopped. */
  Outcome failed(Outcome.Failed refusal, List<ModelCallAttempts.LoggedAttempt> attempts) {
    return failed(new ModelCallResult.Failed(refusal, Map.of(), Optional.empty()), attempts);
  }

  Outcome failed(ModelCallResult.Failed result, List<ModelCallAttempts.LoggedAttempt> attempts) {
    Outcome.Failed outcome = result.outcome();
    try {
      record(
          endingWith(attempts, outcome.status(), outcome.errorCode().asField()), Optional.empty());
    } catch (RefusalException e) {
      // The caller needs the cause of the failure more than it needs this one.
      LOG.warn("The call log lacks the failed call {}: {}", context.call().key(), e.getMessage());
    }
    finish(
        new ExchangeResult("", result.headers(), ByteString.emptyByteString(), result.details()));
    return outcome;
  }

  /**
   * Concludes an answered call.
   *
   * @param findings what guardrails found in the response, which is then to be read again
   */
  Outcome succeeded(
      ModelCallResult.Answered result,
      List<ModelCallAttempts.LoggedAttempt> attempts,
      Optional<GuardrailReport> findings) {
    List<ModelCallAttempts.LoggedAttempt> logged = endingWith(attempts, 200, Optional.empty());
    if (context.reference().isEmpty()) {
      record(logged, Optional.empty());
      ObjectNode body = result.remainder().map(it -> RawJson.scan(it).tree()).orElse(result.body());
      return new Outcome.Succeeded(body.set(METADATA_FIELD, result.metadata()), result.usage());
    }
    ModelCallReference reference = context.reference().get();
    ClientRequest request = context.request();
    String id = TimeOrderedIds.generate(clock.millis());
    byte[] document = document(result);
    boolean isHeld =
        findings.filter(it -> it.verdict() == GuardrailReport.Verdict.HELD).isPresent();

    // The response is committed first, because the outcome that refers to it is final.
    record(
        logged,
        Optional.of(
            new ThreadStore.Response(
                id,
                Optional.of(document).filter(_ -> reference.keepResponse()),
                clientIds(reference, result.body()),
                isHeld)));
    // A held response reaches its client through the store, which releases it.
    finish(
        new ExchangeResult(
            isHeld ? "" : id,
            result.headers(),
            isHeld
                ? ByteString.emptyByteString()
                : ByteString.fromArrayUnsafe(remainder(result, document)),
            Optional.empty()));
    ModelReply reply =
        findings.isPresent()
            ? ClientResponses.decode(request.api(), result.body())
            : result.reply();
    ObjectNode summary =
        summary(reply, reference.delivery() == ModelCallReference.Delivery.JOB)
            .set(METADATA_FIELD, result.metadata());
    var stored =
        new ModelCallReference.StoredResponse(request.api(), reference.stored().thread(), id);
    return new Outcome.Succeeded(stored.addTo(summary), result.usage());
  }

  /** A stream that began before the provider answered has the id of its exchange. */
  private static List<String> clientIds(ModelCallReference reference, JsonNode body) {
    return reference.api() == ModelApi.RESPONSES
        ? Stream.concat(
                ResponsesHistory.clientIds(body).stream(),
                Stream.of("resp_" + reference.exchange()))
            .distinct()
            .toList()
        : List.of();
  }

  /** Returns the response body to store. */
  private byte[] document(ModelCallResult.Answered result) {
    ClientRequest request = context.request();
    if (request.api() == ModelApi.RESPONSES) {
      return RawJson.serialize(ClientCodecs.of(request.api()).withoutEcho(result.body()));
    }
    return result
        .remainder()
        .filter(_ -> !request.stream())
        .orElseGet(() -> RawJson.serialize(result.body()));
  }

  private byte[] remainder(ModelCallResult.Answered result, byte[] document) {
    ClientRequest request = context.request();
    boolean showsMetadata = request.api() == ModelApi.CHAT || request.api() == ModelApi.EMBEDDINGS;
    return showsMetadata && !request.stream()
        ? RawJson.scan(document).with(METADATA_FIELD, result.metadata()).bytes()
        : result.remainder().orElseGet(() -> ClientResponses.render(request, result.body()));
  }

  /** Returns a chat completion without content. A job matches tool requests with its tool calls. */
  private static ObjectNode summary(ModelReply reply, boolean withToolCalls) {
    ObjectNode summary = Json.object().put("model", reply.model());
    if (withToolCalls && !reply.toolCalls().isEmpty()) {
      ArrayNode calls =
          summary.putArray("choices").addObject().putObject("message").putArray("tool_calls");
      for (ContentBlock.ToolCall it : reply.toolCalls()) {
        calls
            .addObject()
            .put("id", it.id())
            .putObject("function")
            .put("name", it.name())
            .put("arguments", it.arguments());
      }
    }
    if (withToolCalls && reply.finish().reason() == ModelReply.FinishReason.LENGTH) {
      ArrayNode choices = summary.withArrayProperty("choices");
      (choices.isEmpty() ? choices.addObject() : (ObjectNode) choices.get(0))
          .put("finish_reason", "length");
    }
    return summary;
  }

  private void finish(ExchangeResult result) {
    context.channel().ifPresent(it -> it.finish(result));
  }

  /** Adds an entry for the gateway's own answer, unless a model's attempt decided the call. */
  private List<ModelCallAttempts.LoggedAttempt> endingWith(
      List<ModelCallAttempts.LoggedAttempt> attempts, int status, Optional<String> errorCode) {
    if (!attempts.isEmpty() && (status == 200) == (attempts.getLast().result().status() == 200)) {
      return attempts;
    }
    ModelCallRecord.Result result =
        new ModelCallRecord.Result(
            status, errorCode, clock.instant(), Duration.ZERO, Optional.empty(), false);
    if (attempts.isEmpty()) {
      return List.of(
          new ModelCallAttempts.LoggedAttempt(context.request().model(), result, Optional.empty()));
    }
    ModelCallAttempts.LoggedAttempt last = attempts.getLast();
    ModelCallRecord.Result made = last.result();
    List<ModelCallAttempts.LoggedAttempt> changed = new ArrayList<>(attempts);
    changed.set(
        changed.size() - 1,
        new ModelCallAttempts.LoggedAttempt(
            last.model(),
            new ModelCallRecord.Result(
                status,
                errorCode,
                made.startedAt(),
                made.latency(),
                made.firstToken(),
                made.passthrough()),
            last.consumption()));
    return changed;
  }

  private void record(
      List<ModelCallAttempts.LoggedAttempt> attempts, Optional<ThreadStore.Response> response) {
    if (context.countsTokens()) {
      return;
    }
    ModelCallRecord.Origin origin =
        new ModelCallRecord.Origin(
            context.tenant(),
            Optional.of(context.call().run().id()),
            context.origin().owner(),
            context.origin().namespaces().getFirst(),
            Optional.empty(),
            context.request().model(),
            context.reference().map(ModelCallReference::tags).orElse(Map.of()));
    List<ModelCallRecord> records = new ArrayList<>();
    for (ModelCallAttempts.LoggedAttempt it : attempts) {
      boolean isLast = records.size() == attempts.size() - 1;
      records.add(
          new ModelCallRecord(
              response
                  .filter(_ -> isLast)
                  .map(ThreadStore.Response::id)
                  .orElseGet(() -> TimeOrderedIds.generate(it.result().startedAt().toEpochMilli())),
              origin,
              context.reference().map(ModelCallReference::stored),
              context.request().api(),
              it.model(),
              it.result(),
              it.consumption().map(ProviderResult.Consumption::tokens).orElse(TokenUsage.NONE),
              it.consumption()
                  .map(ProviderResult.Consumption::costMicros)
                  .orElse(Optional.of(0L))));
    }
    Blocking.await(threads.record(records, response));
  }
}
