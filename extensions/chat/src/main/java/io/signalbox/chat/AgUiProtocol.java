package io.signalbox.chat;

import static io.signalbox.chat.WebChatRequest.requiredText;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.chat.ChatStep.Call;
import io.signalbox.chat.ChatTranscript.Answer;
import io.signalbox.chat.ChatTranscript.Question;
import io.signalbox.chat.WebChatRequest.UserMessage;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.agent.WaitAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The requests and the messages of AG-UI 1.0. */
final class AgUiProtocol implements WebChatProtocol {
  private static final Set<String> MEDIA_PARTS = Set.of("image", "audio", "video");

  @Override
  public WebChatRequest parse(JsonNode body) {
    String session = requiredText(body, "threadId", "The body");
    requiredText(body, "runId", "The body");
    Optional<UserMessage> newest =
        WebChatRequest.findNewestMessage(body).map(AgUiProtocol::parseMessage);
    Map<String, WaitAnswer> results = new LinkedHashMap<>();
    for (JsonNode message : body.path("messages")) {
      if (message.path("role").asText().equals("tool")) {
        results.put(
            requiredText(message, "toolCallId", "A tool message"),
            message.path("error").asText("").isEmpty()
                ? new WaitAnswer.Result(Json.tree(message.get("content")))
                : new WaitAnswer.Failure(message.path("error").asText()));
      }
    }
    Map<String, Boolean> confirmations = new LinkedHashMap<>();
    Set<String> cancellations = new LinkedHashSet<>();
    for (JsonNode entry : body.path("resume")) {
      String wait = requiredText(entry, "interruptId", "Each entry of resume");
      JsonNode approved = entry.path("payload").path("approved");
      if (entry.path("status").asText().equals("cancelled")) {
        cancellations.add(wait);
      } else if (entry.path("status").asText().equals("resolved") && approved.isBoolean()) {
        confirmations.put(wait, approved.booleanValue());
      } else if (!entry.at("/payload/later").booleanValue()) {
        throw ProblemException.invalid(
            "Each entry of resume must have the status cancelled, or the status resolved and a payload whose field approved is true or false, or whose field later is true.");
      }
    }
    JsonNode replaces = body.path("forwardedProps").path(WebChatRequest.REPLACES);
    var tools = parseTools(body);
    var replaced = Optional.ofNullable(replaces.textValue());
    var kept = WebChatRequest.keptIds(body, replaces);
    var ignored = WebChatRequest.findIgnored(body);
    return new WebChatRequest(
        session, newest, results, confirmations, cancellations, tools, replaced, kept, ignored);
  }

  private static JsonNode parseTools(JsonNode body) {
    JsonNode tools = body.path("tools").deepCopy();
    for (JsonNode tool : tools) {
      if (tool instanceof ObjectNode it) {
        it.remove("metadata");
      }
    }
    return tools;
  }

  private static UserMessage parseMessage(JsonNode message) {
    List<String> texts = new ArrayList<>();
    List<Attachment> files = new ArrayList<>();
    if (!message.path("content").isArray()) {
      texts.add(requiredText(message, "content", "A user message"));
    }
    for (JsonNode part : message.path("content")) {
      if (part.path("type").asText().equals("text")) {
        texts.add(requiredText(part, "text", "A text part"));
        continue;
      }
      JsonNode source = part.path("source");
      Optional<String> name = Optional.ofNullable(part.at("/metadata/filename").textValue());
      String type = source.path("mimeType").asText(part.path("type").asText() + "/*");
      String value = requiredText(source, "value", "The source of a file");
      files.add(
          switch (source.path("type").asText()) {
            case "data" -> Attachment.inline(name, type, value);
            case "url" -> WebChatRequest.file(name, type, value);
            default ->
                throw ProblemException.invalid(
                    "The source of a file must have the type data or url.");
          });
    }
    return new UserMessage(
        requiredText(message, "id", "A user message"), String.join("\n\n", texts), files);
  }

  @Override
  public ObjectNode history(ChatTranscript transcript) {
    ObjectNode history = Json.object();
    history.putArray("messages").addAll(messages(transcript, _ -> true));
    // A client refuses to run with unanswered interrupts, so the resumed run reports them instead.
    history
        .putArray("interrupts")
        .addAll(transcript.answeringTurns().isEmpty() ? interrupts(transcript) : List.of());
    return history;
  }

  @Override
  public FrameEncoder encoder(JsonNode body, ChatTranscript transcript, Optional<String> turn) {
    return new AgUiEncoder(
        transcript, body.path("threadId").asText(), body.path("runId").asText(), turn);
  }

  /** Returns the user's messages, and those of the steps that are included. */
  static List<ObjectNode> messages(ChatTranscript transcript, Predicate<ChatStep> isIncluded) {
    List<ObjectNode> messages = new ArrayList<>();
    for (ChatTranscript.Entry entry : transcript.entries()) {
      switch (entry) {
        case Question it -> messages.add(userMessage(it));
        case Answer it ->
            it.steps().stream().filter(isIncluded).forEach(step -> messages.addAll(messages(step)));
      }
    }
    return messages;
  }

  private static ObjectNode userMessage(Question question) {
    ObjectNode message = message(question.id(), "user").put("content", question.text());
    if (!question.files().isEmpty()) {
      ArrayNode parts = message.putArray("content");
      parts.addObject().put("type", "text").put("text", question.text());
      question.files().forEach(it -> parts.add(filePart(it)));
    }
    return message;
  }

  private static ObjectNode filePart(Attachment file) {
    String kind = file.mediaType().substring(0, file.mediaType().indexOf('/'));
    ObjectNode part = Json.object().put("type", MEDIA_PARTS.contains(kind) ? kind : "document");
    file.name().ifPresent(it -> part.putObject("metadata").put("filename", it));
    var source = part.putObject("source").put("type", file.url().isPresent() ? "url" : "data");
    source.put("value", file.url().or(file::data).orElse("")).put("mimeType", file.mediaType());
    return part;
  }

  /** Returns a step's assistant message, the results of its calls, and its activities. */
  static List<ObjectNode> messages(ChatStep step) {
    List<ObjectNode> messages = new ArrayList<>();
    ObjectNode assistant = message(step.id(), "assistant");
    if (!step.text().isEmpty()) {
      assistant.put("content", step.text());
    }
    for (Call call : step.visibleCalls()) {
      ObjectNode entry = assistant.withArray("toolCalls").addObject();
      entry.put("id", call.id()).put("type", "function");
      String arguments = call.request().arguments().toString();
      entry.putObject("function").put("name", call.request().tool()).put("arguments", arguments);
      entry.putObject("metadata").put("executedBy", call.request().client() ? "client" : "gateway");
      ObjectNode result = message(call.id() + "-result", "tool").put("toolCallId", call.id());
      call.output()
          .or(() -> call.error().map(it -> Json.object().put("error", it)))
          .map(it -> it.isTextual() ? it.textValue() : it.toString())
          .ifPresent(it -> messages.add(result.put("content", it)));
    }
    if (assistant.has("content") || assistant.has("toolCalls")) {
      messages.addFirst(assistant);
    }
    for (Attachment file : step.files()) {
      messages.add(activity(step.id() + "-file" + messages.size(), "file", filePart(file)));
    }
    step.waitsForOthers().forEach(it -> messages.add(activity(it.id(), "wait", it.toJson())));
    step.failure()
        .ifPresent(it -> messages.add(activity(step.id() + "-error", "error", Json.tree(it))));
    return messages;
  }

  /** Returns the confirmations that are due. A wait for staff is no interrupt: the user goes on. */
  static List<ObjectNode> interrupts(ChatTranscript transcript) {
    List<ObjectNode> interrupts = new ArrayList<>();
    for (ChatStep.Wait wait : transcript.openWaits(Kind.CONFIRMATION)) {
      ObjectNode interrupt = Json.object().put("id", wait.id()).put("reason", "tool_call");
      interrupt.put("message", "Confirm the call of the tool " + wait.tool() + ".");
      wait.call().ifPresent(it -> interrupt.put("toolCallId", it));
      wait.steered().ifPresent(it -> interrupt.putObject("metadata").set("steered", it));
      ObjectNode schema = interrupt.putObject("responseSchema").put("type", "object");
      schema.putObject("properties").putObject("approved").put("type", "boolean");
      // A client must address every interrupt in order to run, also if the user only writes again.
      schema.withObject("/properties/later").put("type", "boolean");
      interrupts.add(interrupt);
    }
    return interrupts;
  }

  private static ObjectNode activity(String id, String type, JsonNode content) {
    return message(id, "activity").put("activityType", type).set("content", content);
  }

  private static ObjectNode message(String id, String role) {
    return Json.object().put("id", id).put("role", role);
  }

  /**
   * Streams one AG-UI run. A snapshot replaces the client's messages, and the events after it carry
   * every change of the conversation until the run's turns have ended or wait.
   */
  static final class AgUiEncoder extends FrameEncoder {
    private final ChatTranscript transcript;
    private final ObjectNode run;
    private final Optional<String> ownTurn;
    private final Set<String> turns = new LinkedHashSet<>();
    private final Map<String, JsonNode> sent = new HashMap<>();
    private final Set<ChatStep> finished = new HashSet<>();
    private final Set<String> openTexts = new LinkedHashSet<>();

    /** Without a turn of its own, the run follows every turn that the agent is answering. */
    AgUiEncoder(ChatTranscript transcript, String thread, String runId, Optional<String> ownTurn) {
      this.transcript = transcript;
      this.run = Json.object().put("threadId", thread).put("runId", runId);
      this.ownTurn = ownTurn;
      ownTurn.ifPresent(turns::add);
    }

    @Override
    List<JsonNode> next() {
      if (ownTurn.isEmpty()) {
        turns.addAll(transcript.answeringTurns());
      }
      if (!hasStarted) {
        hasStarted = true;
        add("RUN_STARTED").setAll(run);
        snapshot(it -> it.isComplete() && !ownTurn.equals(Optional.of(it.turn())));
      } else if (unfinishedSteps().stream().anyMatch(this::isReplaced)) {
        snapshot(it -> it.isComplete() && sent.containsKey(it.id()) && !isReplaced(it));
      }
      for (ChatStep step : unfinishedSteps()) {
        AgUiProtocol.messages(step).forEach(it -> encode(it, step.isComplete()));
        if (!transcript.isOpen(step.turn())) {
          finished.add(step);
        }
      }
      if (turns.stream().anyMatch(transcript::isAnswering)) {
        return take();
      }
      var failure = turns.stream().flatMap(it -> transcript.findFailure(it).stream()).findFirst();
      return failure.map(this::fail).orElseGet(this::finish);
    }

    /** A step whose turn has ended cannot change, so it is encoded only once. */
    private List<ChatStep> unfinishedSteps() {
      var steps = transcript.answers().stream().flatMap(it -> it.steps().stream());
      return steps.filter(it -> !finished.contains(it)).toList();
    }

    private boolean isReplaced(ChatStep step) {
      return !step.text().startsWith(sentMessage(step.id()).path("content").asText());
    }

    private JsonNode sentMessage(String id) {
      return sent.getOrDefault(id, Json.object());
    }

    /** The steps that the snapshot leaves out are streamed after it from their beginning. */
    private void snapshot(Predicate<ChatStep> isIncluded) {
      endTexts();
      List<ObjectNode> messages = AgUiProtocol.messages(transcript, isIncluded);
      add("MESSAGES_SNAPSHOT").putArray("messages").addAll(messages);
      sent.clear();
      finished.clear();
      messages.forEach(it -> sent.put(it.path("id").asText(), it));
    }

    private void encode(ObjectNode message, boolean isComplete) {
      String id = message.path("id").asText();
      JsonNode before = sentMessage(id);
      sent.put(id, message);
      if (message.path("role").asText().equals("assistant")) {
        encodeText(
            id, before.path("content").asText(), message.path("content").asText(), isComplete);
        message.path("toolCalls").forEach(it -> encodeCall(id, it, before.path("toolCalls")));
      } else if (!message.equals(before)) {
        boolean isResult = message.has("toolCallId");
        String type = isResult ? "TOOL_CALL_RESULT" : "ACTIVITY_SNAPSHOT";
        add(type).put("messageId", id).setAll(message.deepCopy().remove(List.of("id", "role")));
      }
    }

    private void encodeText(String id, String shown, String text, boolean isComplete) {
      if (text.length() > shown.length()) {
        if (openTexts.add(id)) {
          add("TEXT_MESSAGE_START").put("messageId", id).put("role", "assistant");
        }
        String delta = text.substring(shown.length());
        add("TEXT_MESSAGE_CONTENT").put("messageId", id).put("delta", delta);
      }
      if (isComplete && openTexts.remove(id)) {
        add("TEXT_MESSAGE_END").put("messageId", id);
      }
    }

    private void encodeCall(String message, JsonNode call, JsonNode sentCalls) {
      if (sentCalls.valueStream().anyMatch(it -> it.path("id").equals(call.path("id")))) {
        return;
      }
      String id = call.path("id").asText();
      add("TOOL_CALL_START")
          .put("toolCallId", id)
          .put("toolCallName", call.at("/function/name").asText())
          .put("parentMessageId", message)
          .set("metadata", call.path("metadata"));
      add("TOOL_CALL_ARGS").put("toolCallId", id).set("delta", call.at("/function/arguments"));
      add("TOOL_CALL_END").put("toolCallId", id);
    }

    private List<JsonNode> finish() {
      endTexts();
      hasEnded = true;
      ObjectNode outcome = add("RUN_FINISHED").<ObjectNode>setAll(run).putObject("outcome");
      List<ObjectNode> interrupts = AgUiProtocol.interrupts(transcript);
      if (!interrupts.isEmpty()) {
        outcome.put("type", "interrupt").putArray("interrupts").addAll(interrupts);
      } else if (turns.stream().anyMatch(transcript::wasStopped)) {
        outcome.put("type", "cancelled");
      } else {
        outcome.put("type", "success");
        transcript.openWaits(Kind.CLIENT).stream()
            .filter(it -> ownTurn.map(it.turn()::equals).orElse(true))
            .flatMap(it -> it.call().stream())
            .forEach(it -> outcome.withArray("pendingToolCallIds").add(it));
      }
      return take();
    }

    @Override
    List<JsonNode> fail(ChatTranscript.Failure failure) {
      if (!hasStarted) {
        add("RUN_STARTED").setAll(run);
      }
      endTexts();
      hasEnded = true;
      add("RUN_ERROR").put("message", failure.message()).put("code", failure.code());
      return take();
    }

    @Override
    JsonNode notice(String name, JsonNode data) {
      return Json.object().put("type", "CUSTOM").put("name", name).set("value", data);
    }

    private void endTexts() {
      openTexts.forEach(it -> add("TEXT_MESSAGE_END").put("messageId", it));
      openTexts.clear();
    }

    private ObjectNode add(String type) {
      ObjectNode event = Json.object().put("type", type);
      frames.add(event);
      return event;
    }
  }
}
