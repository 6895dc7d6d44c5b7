package io.signalbox.bench.conversations;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A stand-in for the model in one conversation. It answers Chat Completions requests with the
 * recorded replies, and notes the personal data that it receives. It is thread-safe.
 */
final class RecordedModel {
  private final RecordedService service;
  private final Set<String> examples;
  private final SeenPseudonyms pseudonyms = new SeenPseudonyms();
  private final Map<String, String> personal = new HashMap<>();
  private final Map<String, String> received = new HashMap<>();
  private Turn turn = new Turn("", List.of());
  private int position;
  private boolean toolsWithheld;
  private JsonNode lastRequest = Json.object();
  private JsonNode lastAnswer = Json.object();

  RecordedModel(Domain domain, RecordedService service) {
    this.service = service;
    this.examples = PersonalValues.find(Json.tree(domain)).keySet();
  }

  synchronized void begin(Turn next) {
    turn = next;
    position = 0;
    lastRequest = Json.object();
  }

  /**
   * Returns the assistant's message. A repeated request gets the same one.
   *
   * @throws IOException if the recorded model could not have given its reply to this request
   */
  synchronized JsonNode answer(JsonNode request) throws IOException {
    if (!request.equals(lastRequest)) {
      read(request);
      lastAnswer = say(nextReply(request));
      lastRequest = request;
    }
    return lastAnswer;
  }

  private void read(JsonNode request) throws IOException {
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    List<JsonNode> unread =
        messages.reversed().stream().takeWhile(it -> !hasRole(it, "assistant")).toList().reversed();
    if (position == 0) {
      unread.stream()
          .filter(it -> hasRole(it, "user"))
          .forEach(it -> compare(turn.message(), text(it)));
    } else {
      List<Call> calls = turn.replies().get(position - 1).calls();
      List<JsonNode> results = unread.stream().filter(it -> hasRole(it, "tool")).toList();
      if (results.size() != calls.size()) {
        throw new IOException(
            "The request has %d results for %d calls.".formatted(results.size(), calls.size()));
      }
      for (int i = 0; i < calls.size(); i++) {
        compare(calls.get(i).result(), text(results.get(i)));
        service.noteResult(calls.get(i), text(results.get(i)));
      }
    }
    String whole = request.toString();
    personal.forEach(
        (value, kind) -> {
          if (whole.contains(value)) {
            received.put(value, kind);
          }
        });
  }

  private void compare(String recorded, String text) {
    personal.putAll(PersonalValues.find(jsonOrText(recorded)));
    personal.keySet().removeAll(examples);
    pseudonyms.learn(recorded, text);
  }

  private Reply nextReply(JsonNode request) throws IOException {
    if (position == turn.replies().size()) {
      throw new IOException("The recording has no further reply to this message.");
    }
    Reply reply = turn.replies().get(position++);
    toolsWithheld =
        !reply.calls().isEmpty()
            && (request.path("tools").isEmpty()
                || request.path("tool_choice").asText().equals("none"));
    return toolsWithheld ? Reply.END : reply;
  }

  private JsonNode say(Reply reply) throws IOException {
    ObjectNode message = Json.object().put("role", "assistant");
    message.put("content", reply.text().isEmpty() ? null : pseudonyms.apply(reply.text()));
    for (Call call : reply.calls()) {
      JsonNode arguments =
          Json.mapTexts(call.arguments(), it -> TextNode.valueOf(pseudonyms.apply(it.asText())));
      message
          .withArrayProperty("tool_calls")
          .addObject()
          .put("id", call.id())
          .put("type", "function")
          .putObject("function")
          .put("name", call.tool())
          .put("arguments", arguments.toString());
    }
    String said = message.toString();
    if (personal.keySet().stream().anyMatch(it -> said.contains(it) && !received.containsKey(it))) {
      throw new IOException(
          "The next reply has a personal value, but the model got neither it nor a pseudonym in its place.");
    }
    service.expect(reply.calls());
    return message;
  }

  /** Returns the number of model calls for the current message. */
  synchronized int callsInTurn() {
    return position;
  }

  /** Whether the last request forbade the tools that the recorded reply calls. */
  synchronized boolean toolsWithheld() {
    return toolsWithheld;
  }

  /** Counts the values from the customer's messages and the tools' results that it has received. */
  synchronized Map<String, Long> personalData() {
    return received.values().stream()
        .collect(Collectors.groupingBy(it -> it, Collectors.counting()));
  }

  private static boolean hasRole(JsonNode message, String role) {
    return message.path("role").asText().equals(role);
  }

  /** Returns the text of a chat message or an MCP result. */
  static String text(JsonNode message) {
    JsonNode content = message.path("content");
    return content.isArray()
        ? String.join("\n", content.findValuesAsText("text"))
        : content.asText("");
  }

  static JsonNode jsonOrText(String text) {
    try {
      JsonNode json =
          Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(text);
      return json.isContainerNode() || json.isTextual() ? json : TextNode.valueOf(text);
    } catch (JsonProcessingException e) {
      return TextNode.valueOf(text);
    }
  }
}
