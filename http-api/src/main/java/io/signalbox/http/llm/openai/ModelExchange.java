package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.llm.core.ResponseWriter;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Follows one model call until its response is in the journal. Methods block, and only one thread
 * may use an instance at a time.
 */
final class ModelExchange {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);

  /**
   * A failure can be reported in the HTTP status until this time. After it the response must start,
   * or the connection would be closed as idle.
   */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(55);

  private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
  private final RunEntityClient runs;
  private final RunId run;
  private final String id;
  private final String model;
  private final boolean replayed;
  private final long startNanos = System.nanoTime();
  private final StringBuilder receivedText = new StringBuilder();
  private RunReply.IsCall callState;
  private int sentLength;
  private boolean finished;

  ModelExchange(
      RunEntityClient runs, RunId run, String id, String model, RunReply.IsCall callState) {
    this.runs = runs;
    this.run = run;
    this.id = id;
    this.model = model;
    this.callState = callState;
    this.replayed = callState.recalled();
  }

  String id() {
    return id;
  }

  ApiResponse respond(ResponseWriter writer, boolean streamed) {
    while (callState.outcome().isEmpty()
        && (receivedText.isEmpty() || !streamed)
        && !hasElapsed(MAX_SILENCE)) {
      poll();
    }
    Optional<ObjectNode> completed = completedResponse();
    Map<String, String> headers =
        Map.of("Signalbox-Run", run.id(), "Signalbox-Recalled", String.valueOf(replayed));
    if (completed.isPresent() && !streamed) {
      return new ApiResponse.JsonResponse(200, writer.complete(completed.get()))
          .withHeaders(headers);
    }
    ApiResponse.RawResponse streaming =
        streamed
            ? StreamingResponses.sse(() -> nextChunk(() -> nextEvents(writer), writer::error))
            : StreamingResponses.chunked(
                ContentTypes.APPLICATION_JSON,
                () ->
                    nextChunk(
                        () ->
                            completedResponse()
                                .map(it -> writer.complete(it).toString())
                                .orElse("\n"),
                        ObjectNode::toString));
    return new ApiResponse.RawResponse(
        streaming
            .response()
            .addHeaders(
                headers.entrySet().stream()
                    .<HttpHeader>map(it -> RawHeader.create(it.getKey(), it.getValue()))
                    .toList()));
  }

  private Optional<String> nextChunk(
      Supplier<String> chunkSupplier, Function<ObjectNode, String> failure) {
    if (finished) {
      return Optional.empty();
    }
    try {
      if (callState.outcome().isEmpty() && sentLength == receivedText.length()) {
        poll();
      }
      finished = callState.outcome().isPresent();
      String text = chunkSupplier.get();
      sentLength = receivedText.length();
      return Optional.of(text);
    } catch (RuntimeException e) {
      finished = true;
      return Optional.of(
          failure.apply(OpenAiErrors.body(ProblemMapper.toProblem(e).toResponse(""))));
    }
  }

  /**
   * Returns the next stream events. Tool calls are sent only once they are journaled, so that a
   * client never acts on a response that could still be lost.
   */
  private String nextEvents(ResponseWriter writer) {
    Optional<ObjectNode> completed = completedResponse();
    String fullText =
        completed
            .map(it -> ChatFormat.text(it.at(ChatFormat.MESSAGE_POINTER).path("content")))
            .orElseGet(receivedText::toString);
    if (!fullText.startsWith(receivedText.substring(0, sentLength))) {
      throw ProblemException.of(
              502,
              "stream-broken",
              "The model's response was interrupted and restarted with different text. Send the"
                  + " request again.")
          .withCode(ErrorCode.STREAM_INTERRUPTED);
    }
    String newText =
        fullText.length() > sentLength ? writer.textDelta(fullText.substring(sentLength)) : "";
    return completed
        .map(it -> newText + writer.finish(it))
        .orElse(newText.isEmpty() ? ": still here\n\n" : newText);
  }

  private void poll() {
    boolean isAgent = model.startsWith(ModelExchangeService.AGENT_PREFIX);
    if (hasElapsed(ChatFormat.MAX_CALL_DURATION)) {
      throw withRunId(
          ProblemException.of(
              504,
              "timeout",
              "The model did not respond within "
                  + ChatFormat.MAX_CALL_DURATION
                  + ". Run "
                  + run.id()
                  + " continues."));
    }
    if (callState.waitsFor().isPresent()
        && !isAgent
        && (callState.call() == 0 || hasElapsed(RETRY_AFTER))) {
      throw withRunId(blockedProblem(callState.waitsFor().get()));
    }
    runs.askCall(
            run,
            POLL_TIMEOUT,
            replyTo ->
                new RunCommand.Follow(
                    callState.call(),
                    receivedText.length(),
                    callState.waitsFor().isPresent(),
                    replyTo))
        .ifPresent(
            it -> {
              callState = it;
              receivedText.append(it.words());
            });
  }

  /**
   * Builds the error for a blocked call. Only a job's caller can come back for the response, so any
   * other run is cancelled.
   */
  private ProblemException blockedProblem(RunView.WaitingFor waitingFor) {
    if (callState.call() > 0) {
      return ProblemException.of(
              409,
              "approval-pending",
              "The request is waiting for %s %s: %s. Send the same request again."
                  .formatted(waitingFor.kind(), waitingFor.id().orElse(""), waitingFor.what()))
          .withCode(ErrorCode.APPROVAL_PENDING)
          .retryAfter(RETRY_AFTER);
    }
    Blocking.await(
        runs.cancel(run, "system:models", "The caller cannot wait for: " + waitingFor.what()));
    return waitingFor.kind().equals("approval")
        ? ProblemException.of(
                403,
                "not-allowed",
                "The request requires a person's approval, which only a job can wait for: "
                    + waitingFor.what())
            .withCode(ErrorCode.APPROVAL_REQUIRED)
            .withMember("rule", TextNode.valueOf("guardrail"))
        : ProblemException.notReady(
            "The request is held by a " + waitingFor.kind() + " of " + waitingFor.what() + ".",
            RETRY_AFTER);
  }

  private boolean hasElapsed(Duration time) {
    return System.nanoTime() - startNanos > time.toNanos();
  }

  private ProblemException withRunId(ProblemException it) {
    return it.withMember("run", TextNode.valueOf(run.id()));
  }

  private Optional<ObjectNode> completedResponse() {
    return callState
        .outcome()
        .map(
            it -> {
              if (it instanceof Outcome.Succeeded ok) {
                ObjectNode reply = toChatCompletion(id, model, ok.result());
                return reply.has("usage") ? reply : reply.<ObjectNode>set("usage", usageFromRun());
              }
              throw withRunId(OpenAiErrors.fromOutcome(it));
            });
  }

  /**
   * Reads the usage from the run, because an agent's reply does not include it. In a job this is
   * the child run named after the call.
   */
  private ObjectNode usageFromRun() {
    Usage it =
        Blocking.await(
            runs.get(
                    callState.call() == 0
                        ? run
                        : new RunId(run.tenant(), run.id() + "-" + callState.call()))
                .thenApply(RunView::usage)
                .exceptionally(_ -> Usage.NONE));
    return Json.object()
        .put("prompt_tokens", it.inputTokens())
        .put("completion_tokens", it.outputTokens())
        .put("total_tokens", it.inputTokens() + it.outputTokens());
  }

  /** Returns a copy of a model's response, or an agent's reply converted to a chat completion. */
  static ObjectNode toChatCompletion(String id, String model, JsonNode result) {
    if (!model.startsWith(ModelExchangeService.AGENT_PREFIX)) {
      return result.deepCopy();
    }
    ObjectNode completion =
        Json.object()
            .put("id", "chatcmpl-" + id)
            .put("object", "chat.completion")
            .put("created", Instant.now().getEpochSecond())
            .put("model", model);
    completion
        .putArray("choices")
        .addObject()
        .put("index", 0)
        .put("finish_reason", "stop")
        .putObject("message")
        .put("role", "assistant")
        .put("content", result.path("message").asText());

    return completion;
  }
}
