package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.pipeline.ModelCaller;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.anthropic.AnthropicThreads;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeResult;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.CallBudget;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallRecorder;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Concludes a client's or a workflow's model call. It collects the attempts, has them recorded
 * together with the response, and hands the response to the waiting client. Methods block.
 */
final class ModelCallReport implements ModelCallRecorder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ModelCallReport.class);
  private static final String METADATA_FIELD = "signalbox";

  private final ModelCallContext context;
  private final ModelCaller caller;
  private final ModelCallRecorder recorder;
  private final InstantSource clock;
  private final List<ModelCallRecord> attempts = new ArrayList<>();

  ModelCallReport(ModelCallContext context, ModelCallRecorder recorder, InstantSource clock) {
    this.context = context;
    this.caller = context.caller();
    this.recorder = recorder;
    this.clock = clock;
  }

  ModelCaller caller() {
    return caller;
  }

  @Override
  public void started(List<ModelCallRecord> ifLost) {
    recorder.started(Stream.concat(attempts.stream(), ifLost.stream()).toList());
  }

  @Override
  public void ended(List<ModelCallRecord> ended, Optional<ThreadStore.Response> response) {
    attempts.addAll(ended);
  }

  @Override
  public boolean mayHaveObjections() {
    return recorder.mayHaveObjections();
  }

  @Override
  public Optional<CallBudget> budget() {
    return recorder.budget();
  }

  @Override
  public void analyze(List<LocalToolCall> calls, Runnable addEvidence) {
    recorder.analyze(calls, addEvidence);
  }

  /**
   * Records the attempts of a call that an exception ended, because they may have been paid for.
   */
  @Override
  public void close() {
    if (!attempts.isEmpty()) {
      record(Optional.empty());
    }
  }

  /** Concludes a call that the gateway stopped. */
  Outcome refused(Outcome.Failed refusal) {
    return failed(refusal, Map.of(), Optional.empty());
  }

  Outcome failed(
      Outcome.Failed outcome, Map<String, String> headers, Optional<ProviderFailure> details) {
    endWith(outcome.status(), outcome.errorCode().asField());
    try {
      record(Optional.empty());
    } catch (RefusalException e) {
      // The caller needs the cause of the failure more than it needs this one.
      LOG.warn("The call log lacks the failed call {}: {}", context.call().key(), e.getMessage());
    }
    finish(new ExchangeResult("", headers, ByteString.emptyByteString(), details));
    return outcome;
  }

  /**
   * Concludes an answered call, and returns the result for the journal.
   *
   * @param findings what guardrails found in the response, which is then to be read again
   * @param replyIds the ids by which later transcripts show that the reply is trusted
   */
  ObjectNode succeeded(
      ProviderResult.Answered<ObjectNode> result,
      Map<String, String> headers,
      JsonNode metadata,
      Optional<GuardrailReport> findings,
      Supplier<ModelReply> delivered,
      List<String> replyIds) {
    endWith(200, Optional.empty());
    if (context.reference().isEmpty()) {
      record(Optional.empty());
      ObjectNode body = result.remainder().map(it -> RawJson.scan(it).tree()).orElse(result.body());
      return body.set(METADATA_FIELD, metadata);
    }
    ModelCallReference reference = context.reference().get();
    ClientRequest request = context.request();
    String id = attempts.getLast().id();
    byte[] document = document(result);
    boolean isHeld =
        findings.filter(it -> it.verdict() == GuardrailReport.Verdict.HELD).isPresent();

    // The response is committed first, because the outcome that refers to it is final.
    var kept = Optional.of(document).filter(_ -> reference.keepResponse());
    var ids =
        Stream.concat(clientIds(reference, result.body()).stream(), replyIds.stream()).toList();
    record(Optional.of(new ThreadStore.Response(id, kept, ids, isHeld)));
    // A held response reaches its client through the store, which releases it.
    ByteString rest =
        isHeld
            ? ByteString.emptyByteString()
            : ByteString.fromArrayUnsafe(remainder(result, document, metadata));
    finish(new ExchangeResult(isHeld ? "" : id, headers, rest, Optional.empty()));
    // A job matches its client's requests with the calls as that client got them.
    boolean isInJob = reference.delivery() == ModelCallReference.Delivery.JOB;
    ObjectNode summary =
        summary(isInJob ? delivered.get() : result.reply(), isInJob).set(METADATA_FIELD, metadata);
    var stored =
        new ModelCallReference.StoredResponse(request.api(), reference.stored().thread(), id);
    return stored.addTo(summary);
  }

  /** A stream that began before the provider answered has the id of its exchange. */
  private List<String> clientIds(ModelCallReference reference, JsonNode body) {
    if (reference.api() == ModelApi.ANTHROPIC
        && context.request().body().names().contains(AnthropicThreads.FIELD)) {
      return List.of(body.path("id").asText());
    }
    if (reference.api() != ModelApi.RESPONSES) {
      return List.of();
    }
    var own = Stream.of("resp_" + reference.exchange());
    return Stream.concat(ResponsesHistory.clientIds(body).stream(), own).distinct().toList();
  }

  /** Returns the response body to store. */
  private byte[] document(ProviderResult.Answered<ObjectNode> result) {
    ClientRequest request = context.request();
    if (request.api() == ModelApi.RESPONSES) {
      return RawJson.serialize(ClientCodecs.of(request.api()).withoutEcho(result.body()));
    }
    var whole = result.remainder().filter(_ -> !request.stream());
    return whole.orElseGet(() -> RawJson.serialize(result.body()));
  }

  private byte[] remainder(
      ProviderResult.Answered<ObjectNode> result, byte[] document, JsonNode metadata) {
    ClientRequest request = context.request();
    boolean showsMetadata = request.api() == ModelApi.CHAT || request.api() == ModelApi.EMBEDDINGS;
    return showsMetadata && !request.stream()
        ? RawJson.scan(document).with(METADATA_FIELD, metadata).bytes()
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

  /** Adds an entry for an answer that no model gave. */
  void addOwnAnswer(String model, int status, Optional<String> errorCode) {
    ModelCallRecord.Result result =
        new ModelCallRecord.Result(
            status, errorCode, clock.instant(), Duration.ZERO, Optional.empty(), false);
    attempts.add(caller.entry(model, result, ProviderResult.Consumption.NONE));
  }

  /** Makes the last entry show whether the call succeeded, which the gateway may have decided. */
  private void endWith(int status, Optional<String> errorCode) {
    if (attempts.isEmpty()) {
      addOwnAnswer(context.request().model(), status, errorCode);
    } else if ((status == 200) != (attempts.getLast().result().status() == 200)) {
      ModelCallRecord last = attempts.removeLast();
      ModelCallRecord.Result made = last.result();
      var result =
          new ModelCallRecord.Result(
              status,
              errorCode,
              made.startedAt(),
              made.latency(),
              made.firstToken(),
              made.passthrough());
      var used = new ProviderResult.Consumption(last.usage(), last.costMicros(), last.estimated());
      attempts.add(caller.entry(last.model(), result, used));
    }
  }

  private void record(Optional<ThreadStore.Response> response) {
    List<ModelCallRecord> all = List.copyOf(attempts);
    attempts.clear();
    if (!context.countsTokens()) {
      recorder.ended(all, response);
    }
  }
}
