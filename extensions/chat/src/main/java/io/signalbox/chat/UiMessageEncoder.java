package io.signalbox.chat;

import static io.signalbox.chat.UiMessageProtocol.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.chat.ChatTranscript.Answer;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Streams one assistant message as the chunks of the AI SDK, until its turn ends or waits. The
 * chunks build the same parts that the history has.
 */
final class UiMessageEncoder extends FrameEncoder {
  private static final String RESTARTED =
      "The agent has replaced a part of its answer. Resume the stream or load the chat again.";

  private final ChatTranscript transcript;
  private final String turn;
  private final Map<String, ObjectNode> sent = new HashMap<>();
  private Optional<Answer> answer = Optional.empty();
  private boolean isResumed;
  private boolean isInStep;

  private UiMessageEncoder(ChatTranscript transcript, String turn) {
    this.transcript = transcript;
    this.turn = turn;
  }

  /** Streams the turn's newest message from its beginning. */
  static UiMessageEncoder ofTurn(ChatTranscript transcript, String turn) {
    return new UiMessageEncoder(transcript, turn);
  }

  /** Streams all messages of the turn. The SDK accepts several only in a resumed stream. */
  static UiMessageEncoder resuming(ChatTranscript transcript, String turn) {
    UiMessageEncoder encoder = new UiMessageEncoder(transcript, turn);
    encoder.isResumed = true;
    return encoder;
  }

  /** Streams the rest of a message, of which the client has the steps up to these tool calls. */
  static UiMessageEncoder continuing(ChatTranscript transcript, List<String> calls) {
    for (Answer answer : transcript.answers()) {
      for (ChatStep last : answer.steps().reversed()) {
        if (last.visibleCalls().stream().anyMatch(it -> calls.contains(it.id()))) {
          UiMessageEncoder encoder = new UiMessageEncoder(transcript, answer.turn());
          encoder.answer = Optional.of(answer);
          for (ChatStep step : answer.steps().subList(0, answer.steps().indexOf(last) + 1)) {
            encoder.sent.putAll(UiMessageProtocol.parts(step));
          }
          // The client's state of these parts is unknown. If it kept an answered one, the SDK would
          // send its request again without end.
          last.waitsForOthers().forEach(it -> encoder.sent.remove(it.id()));
          var ongoing = last.visibleCalls().stream().filter(it -> !it.waitsForUser());
          ongoing.forEach(
              it ->
                  encoder.sent.put(it.id(), Json.object().set("input", it.request().arguments())));
          return encoder;
        }
      }
    }
    throw ProblemException.invalid(
        "The request has neither a new user message nor an answer to a tool call of this chat.");
  }

  @Override
  List<JsonNode> next() {
    answer =
        answer.or(() -> isResumed ? findAnswerAfter(answer) : transcript.findNewestAnswer(turn));
    if (answer.isPresent() && !encode(answer.get())) {
      return end(error(transcript.findFailure(turn).map(it -> it.message()).orElse(RESTARTED)));
    }
    if (transcript.isAnswering(turn) && answer.equals(transcript.findNewestAnswer(turn))) {
      return take();
    }
    endStep();
    if (isResumed && !answer.equals(transcript.findNewestAnswer(turn))) {
      answer = findAnswerAfter(answer);
      hasStarted = false;
      return next();
    }
    Optional<ChatTranscript.Failure> failure = transcript.findFailure(turn);
    if (failure.isPresent()) {
      return fail(failure.get());
    }
    String reason = transcript.isOpen(turn) ? "tool-calls" : "stop";
    return end(
        transcript.wasStopped(turn) ? typed("abort") : typed("finish").put("finishReason", reason));
  }

  private Optional<Answer> findAnswerAfter(Optional<Answer> previous) {
    List<Answer> all = transcript.answers().stream().filter(it -> it.turn().equals(turn)).toList();
    return all.stream().skip(previous.map(it -> all.indexOf(it) + 1).orElse(0)).findFirst();
  }

  @Override
  List<JsonNode> fail(ChatTranscript.Failure failure) {
    return end(error(failure.message()));
  }

  @Override
  JsonNode notice(String name, JsonNode data) {
    return typed("data-" + name).put("transient", true).set("data", data);
  }

  private static JsonNode error(String text) {
    return typed("error").put("errorText", text);
  }

  private List<JsonNode> end(JsonNode last) {
    hasEnded = true;
    frames.add(last);
    frames.add(TextNode.valueOf("[DONE]"));
    return take();
  }

  /** Returns false if text that was sent is no longer valid. Version 6 cannot take text back. */
  private boolean encode(Answer message) {
    if (!hasStarted) {
      hasStarted = true;
      frames.add(typed("start").put("messageId", message.id()));
    }
    for (ChatStep step : message.steps()) {
      String shown = sent.getOrDefault(step.id(), Json.object()).path("text").asText();
      if (!step.text().startsWith(shown)) {
        // A model that starts again often says the same words.
        return !step.isComplete() && shown.startsWith(step.text());
      }
      UiMessageProtocol.parts(step).forEach(this::encode);
    }
    return true;
  }

  private void encode(String id, ObjectNode part) {
    Optional<ObjectNode> before = Optional.ofNullable(sent.put(id, part));
    if (before.equals(Optional.of(part))) {
      return;
    }
    switch (part.path("type").asText()) {
      case "step-start" -> {
        endStep();
        isInStep = true;
        frames.add(typed("start-step"));
      }
      case "text" -> encodeText(id, before, part);
      case "file" -> frames.add(part.deepCopy().without("filename"));
      case "data-wait", "data-steered", "data-error" -> frames.add(part);
      default -> encodeCall(id, before.orElseGet(Json::object), part);
    }
  }

  private void encodeText(String id, Optional<ObjectNode> before, ObjectNode part) {
    if (before.filter(it -> it.path("state").asText().equals("streaming")).isEmpty()) {
      frames.add(typed("text-start").put("id", id));
    }
    int shown = before.map(it -> it.path("text").asText().length()).orElse(0);
    String delta = part.path("text").asText().substring(shown);
    if (!delta.isEmpty()) {
      frames.add(typed("text-delta").put("id", id).put("delta", delta));
    }
    if (part.path("state").asText().equals("done")) {
      frames.add(typed("text-end").put("id", id));
    }
  }

  private void encodeCall(String id, JsonNode before, ObjectNode part) {
    String state = part.path("state").asText();
    if (!before.path("input").equals(part.path("input")) || state.equals("input-available")) {
      frames.add(
          chunk("tool-input-available", part, "input", "providerExecuted")
              .put("toolName", part.path("type").asText().substring("tool-".length())));
    }
    switch (state) {
      case "approval-requested" ->
          frames.add(
              typed("tool-approval-request")
                  .put("toolCallId", id)
                  .put("approvalId", part.path("approval").path("id").asText()));
      case "output-available" ->
          frames.add(chunk("tool-output-available", part, "output", "providerExecuted"));
      case "output-error" ->
          frames.add(chunk("tool-output-error", part, "errorText", "providerExecuted"));
      default -> {}
    }
  }

  private static ObjectNode chunk(String type, ObjectNode part, String... fields) {
    ObjectNode chunk = typed(type).set("toolCallId", part.path("toolCallId"));
    List.of(fields).forEach(it -> chunk.set(it, part.path(it)));
    return chunk;
  }

  private void endStep() {
    if (isInStep) {
      frames.add(typed("finish-step"));
    }
    isInStep = false;
  }
}
