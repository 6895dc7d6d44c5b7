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
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.agent.WaitAnswer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The requests and the messages of Vercel's AI SDK, in its major versions 6 and 7. */
final class UiMessageProtocol implements WebChatProtocol {

  @Override
  public WebChatRequest parse(JsonNode body) {
    String session = requiredText(body, "id", "The body");
    Optional<UserMessage> newest =
        WebChatRequest.findNewestMessage(body).map(UiMessageProtocol::parseMessage);
    Map<String, WaitAnswer> results = new LinkedHashMap<>();
    Map<String, Boolean> confirmations = new LinkedHashMap<>();
    for (JsonNode message : body.path("messages")) {
      for (JsonNode part : message.path("parts")) {
        String call = part.path("toolCallId").asText();
        switch (part.path("state").asText()) {
          case "output-available" ->
              results.put(
                  call,
                  new WaitAnswer.Result(
                      part.has("output") ? part.path("output") : Json.MAPPER.nullNode()));
          case "output-error" ->
              results.put(call, new WaitAnswer.Failure(part.path("errorText").asText()));
          case "approval-responded" ->
              confirmations.put(
                  requiredText(part.path("approval"), "id", "An approval"),
                  part.path("approval").path("approved").booleanValue());
          default -> {}
        }
      }
    }
    // The SDK's own edit keeps the message's ID, and names it in messageId.
    boolean regenerates = body.path("trigger").asText().equals("regenerate-message");
    String edited = body.path("messageId").textValue();
    Optional<String> again =
        newest.map(UserMessage::id).filter(it -> regenerates || it.equals(edited));
    JsonNode replaces = body.path(WebChatRequest.REPLACES);
    var tools = parseTools(body);
    var replaced = Optional.ofNullable(replaces.textValue()).or(() -> again);
    var kept = WebChatRequest.keptIds(body, replaces);
    var ignored = WebChatRequest.findIgnored(body);
    return new WebChatRequest(
        session, newest, results, confirmations, Set.of(), tools, replaced, kept, ignored);
  }

  /** assistant-ui sends the page's tools as an object, under their names. */
  private static JsonNode parseTools(JsonNode body) {
    if (body.has(ClientTool.FIELD) || !body.path("tools").isObject()) {
      return body.path(ClientTool.FIELD);
    }
    ArrayNode tools = Json.MAPPER.createArrayNode();
    for (var tool : body.path("tools").properties()) {
      ObjectNode copy = tool.getValue() instanceof ObjectNode it ? it.deepCopy() : Json.object();
      tools.add(copy.retain("description", "parameters").put("name", tool.getKey()));
    }
    return tools;
  }

  private static UserMessage parseMessage(JsonNode message) {
    List<String> texts = new ArrayList<>();
    List<Attachment> files = new ArrayList<>();
    for (JsonNode part : message.path("parts")) {
      switch (requiredText(part, "type", "Each part")) {
        case "text" -> texts.add(requiredText(part, "text", "A text part"));
        case "file" ->
            files.add(
                WebChatRequest.file(
                    Optional.ofNullable(part.path("filename").textValue()),
                    requiredText(part, "mediaType", "A file part"),
                    requiredText(part, "url", "A file part")));
        default ->
            throw ProblemException.invalid(
                "A user message may have only parts of the types text and file.");
      }
    }
    return new UserMessage(
        requiredText(message, "id", "A user message"), String.join("\n\n", texts), files);
  }

  @Override
  public ObjectNode history(ChatTranscript transcript) {
    ObjectNode history = Json.object();
    ArrayNode messages = history.putArray("messages");
    for (ChatTranscript.Entry entry : transcript.entries()) {
      ObjectNode message = messages.addObject().put("id", entry.id());
      ArrayNode parts = message.putArray("parts");
      switch (entry) {
        case Question it -> {
          message.put("role", "user");
          it.files().forEach(file -> parts.add(filePart(file)));
          if (!it.text().isEmpty()) {
            parts.add(typed("text").put("text", it.text()));
          }
        }
        case Answer it -> {
          message.put("role", "assistant");
          it.steps().forEach(step -> parts.addAll(parts(step).values()));
        }
      }
    }
    return history;
  }

  @Override
  public FrameEncoder encoder(JsonNode body, ChatTranscript transcript, Optional<String> turn) {
    return turn.map(key -> UiMessageEncoder.ofTurn(transcript, key))
        .orElseGet(() -> UiMessageEncoder.continuing(transcript, continuedCalls(body)));
  }

  /** Returns the tool calls in the message to which the client appends the response. */
  private static List<String> continuedCalls(JsonNode body) {
    JsonNode messages = body.path("messages");
    var named = messages.valueStream().filter(it -> it.path("id").equals(body.path("messageId")));
    JsonNode continued = named.findFirst().orElseGet(() -> messages.path(messages.size() - 1));
    return continued.path("parts").valueStream().map(it -> it.path("toolCallId").asText()).toList();
  }

  /** Returns the parts of a step, each under a key that is unique in the session. */
  static Map<String, ObjectNode> parts(ChatStep step) {
    Map<String, ObjectNode> parts = new LinkedHashMap<>();
    parts.put(step.id() + "-start", typed("step-start"));
    if (!step.text().isEmpty()) {
      String state = step.isComplete() ? "done" : "streaming";
      parts.put(step.id(), typed("text").put("text", step.text()).put("state", state));
    }
    step.files().forEach(it -> parts.put(step.id() + "-file" + parts.size(), filePart(it)));
    for (Call call : step.visibleCalls()) {
      parts.put(call.id(), toolPart(call));
      String id = call.id() + "-steered";
      call.findOpenWait(Kind.CONFIRMATION)
          .flatMap(ChatStep.Wait::steered)
          .<JsonNode>map(it -> Json.object().put("toolCallId", call.id()).set("steered", it))
          .ifPresent(it -> parts.put(id, typed("data-steered").put("id", id).set("data", it)));
    }
    for (var wait : step.waitsForOthers()) {
      parts.put(wait.id(), typed("data-wait").put("id", wait.id()).set("data", wait.toJson()));
    }
    step.failure()
        .ifPresent(
            it -> parts.put(step.id() + "-error", typed("data-error").set("data", Json.tree(it))));
    return parts;
  }

  /** The SDK runs every call that lacks providerExecuted, so only a call that is due lacks it. */
  private static ObjectNode toolPart(Call call) {
    ObjectNode part =
        typed("tool-" + call.request().tool())
            .put("toolCallId", call.id())
            .put("state", "input-available")
            .put("providerExecuted", call.findOpenWait(Kind.CLIENT).isEmpty())
            .set("input", call.request().arguments());
    call.findOpenWait(Kind.CONFIRMATION)
        .ifPresent(
            it -> part.put("state", "approval-requested").putObject("approval").put("id", it.id()));
    call.output().ifPresent(it -> part.put("state", "output-available").set("output", it));
    call.error().ifPresent(it -> part.put("state", "output-error").put("errorText", it));
    return part;
  }

  private static ObjectNode filePart(Attachment file) {
    ObjectNode part = typed("file").put("mediaType", file.mediaType());
    file.name().ifPresent(it -> part.put("filename", it));
    String prefix = "data:" + file.mediaType() + ";base64,";
    return part.put("url", file.url().orElseGet(() -> prefix + file.data().orElse("")));
  }

  static ObjectNode typed(String type) {
    return Json.object().put("type", type);
  }
}
