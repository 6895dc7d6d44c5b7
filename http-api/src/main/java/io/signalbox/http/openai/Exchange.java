package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.runs.Runs;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Events;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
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
final class Exchange {
  private static final Duration LOOK = Duration.ofSeconds(5);

  /**
   * A failure can be reported in the HTTP status until this time. After it the response must start,
   * or the connection would be closed as idle.
   */
  private static final Duration SILENCE = Duration.ofSeconds(55);

  private static final Duration LATER = Duration.ofSeconds(10);
  private final Runs runs;
  private final RunId run;
  private final String id;
  private final String model;
  private final boolean recalled;
  private final long began = System.nanoTime();
  private final StringBuilder heard = new StringBuilder();
  private RunReply.IsCall stand;
  private int told;
  private boolean over;

  Exchange(Runs runs, RunId run, String id, String model, RunReply.IsCall stand) {
    this.runs = runs;
    this.run = run;
    this.id = id;
    this.model = model;
    this.stand = stand;
    this.recalled = stand.recalled();
  }

  String id() {
    return id;
  }

  Answer answer(Telling telling, boolean streamed) {
    while (stand.outcome().isEmpty() && (heard.isEmpty() || !streamed) && !isPast(SILENCE)) {
      look();
    }
    Optional<ObjectNode> done = done();
    Map<String, String> headers =
        Map.of("Signalbox-Run", run.id(), "Signalbox-Recalled", String.valueOf(recalled));
    if (done.isPresent() && !streamed) {
      return new Answer.Document(200, telling.whole(done.get())).withHeaders(headers);
    }
    Answer.Other going =
        streamed
            ? Events.stream(() -> next(() -> events(telling), telling::failure))
            : Events.of(
                ContentTypes.APPLICATION_JSON,
                () ->
                    next(
                        () -> done().map(it -> telling.whole(it).toString()).orElse("\n"),
                        ObjectNode::toString));
    return new Answer.Other(
        going
            .response()
            .addHeaders(
                headers.entrySet().stream()
                    .<HttpHeader>map(it -> RawHeader.create(it.getKey(), it.getValue()))
                    .toList()));
  }

  private Optional<String> next(Supplier<String> piece, Function<ObjectNode, String> failure) {
    if (over) {
      return Optional.empty();
    }
    try {
      if (stand.outcome().isEmpty() && told == heard.length()) {
        look();
      }
      over = stand.outcome().isPresent();
      String text = piece.get();
      told = heard.length();
      return Optional.of(text);
    } catch (RuntimeException e) {
      over = true;
      return Optional.of(failure.apply(OpenAiErrors.body(Problems.of(e).answer(""))));
    }
  }

  /**
   * Returns the next stream events. Tool calls are sent only once they are journaled, so that a
   * client never acts on a response that could still be lost.
   */
  private String events(Telling telling) {
    Optional<ObjectNode> done = done();
    String all =
        done.map(it -> Chat.text(it.at(Chat.MESSAGE).path("content"))).orElseGet(heard::toString);
    if (!all.startsWith(heard.substring(0, told))) {
      throw Problem.of(
              502,
              "stream-broken",
              "No reply",
              "The model's response was interrupted and restarted with different text. Send the"
                  + " request again.")
          .withCode(ErrorCode.STREAM_INTERRUPTED);
    }
    String words = all.length() > told ? telling.words(all.substring(told)) : "";
    return done.map(it -> words + telling.end(it))
        .orElse(words.isEmpty() ? ": still here\n\n" : words);
  }

  private void look() {
    boolean agent = model.startsWith(Exchanges.AGENT);
    if (isPast(Chat.LONGEST)) {
      throw noted(
          Problem.of(
              504,
              "timeout",
              "No reply",
              "The model did not respond within "
                  + Chat.LONGEST
                  + ". Run "
                  + run.id()
                  + " continues."));
    }
    if (stand.waitsFor().isPresent() && !agent && (stand.call() == 0 || isPast(LATER))) {
      throw noted(held(stand.waitsFor().get()));
    }
    runs.call(
            run,
            LOOK,
            to ->
                new RunCommand.Follow(
                    stand.call(), heard.length(), stand.waitsFor().isPresent(), to))
        .ifPresent(
            it -> {
              stand = it;
              heard.append(it.words());
            });
  }

  /**
   * Builds the error for a blocked call. Only a job's caller can come back for the response, so any
   * other run is cancelled.
   */
  private Problem held(RunView.WaitingFor by) {
    if (stand.call() > 0) {
      return Problem.of(
              409,
              "approval-pending",
              "Not yet",
              "The request is waiting for %s %s: %s. Send the same request again."
                  .formatted(by.kind(), by.id().orElse(""), by.what()))
          .withCode(ErrorCode.APPROVAL_PENDING)
          .retryAfter(LATER);
    }
    Patiently.get(runs.cancel(run, "system:models", "The caller cannot wait for: " + by.what()));
    return by.kind().equals("approval")
        ? Problem.of(
                403,
                "not-allowed",
                "Not permitted",
                "The request requires a person's approval, which only a job can wait for: "
                    + by.what())
            .withCode(ErrorCode.APPROVAL_REQUIRED)
            .with("rule", TextNode.valueOf("guardrail"))
        : Problem.notReady(
            "The request is held by a " + by.kind() + " of " + by.what() + ".", LATER);
  }

  private boolean isPast(Duration time) {
    return System.nanoTime() - began > time.toNanos();
  }

  private Problem noted(Problem it) {
    return it.with("run", TextNode.valueOf(run.id()));
  }

  private Optional<ObjectNode> done() {
    return stand
        .outcome()
        .map(
            it -> {
              if (it instanceof Outcome.Succeeded ok) {
                ObjectNode reply = completion(id, model, ok.result());
                return reply.has("usage") ? reply : reply.<ObjectNode>set("usage", drawn());
              }
              throw noted(OpenAiErrors.of(it));
            });
  }

  /**
   * Reads the usage from the run, because an agent's reply does not include it. In a job this is
   * the child run named after the call.
   */
  private ObjectNode drawn() {
    Usage it =
        Patiently.get(
            runs.get(
                    stand.call() == 0
                        ? run
                        : new RunId(run.tenant(), run.id() + "-" + stand.call()))
                .thenApply(RunView::usage)
                .exceptionally(_ -> Usage.NONE));
    return Json.object()
        .put("prompt_tokens", it.inputTokens())
        .put("completion_tokens", it.outputTokens())
        .put("total_tokens", it.inputTokens() + it.outputTokens());
  }

  /** Returns a copy of a model's response, or an agent's reply converted to a chat completion. */
  static ObjectNode completion(String id, String model, JsonNode result) {
    if (!model.startsWith(Exchanges.AGENT)) {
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
