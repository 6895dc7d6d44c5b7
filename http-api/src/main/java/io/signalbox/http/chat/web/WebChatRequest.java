package io.signalbox.http.chat.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.WaitAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The parts of a chat request that may be new. Everything else in the client's copy of the
 * conversation is ignored, because the session's journal is the only history.
 *
 * @param messages the user messages after the last message of the assistant
 * @param results the output of tools by call ID; only a call that waits for the client takes one
 * @param confirmations the user's decisions by wait ID
 * @param cancellations the IDs of the waits that the user gives up
 * @param regenerates whether the client asks for another answer to its last message
 */
record WebChatRequest(
    String session,
    List<UserMessage> messages,
    Map<String, WaitAnswer> results,
    Map<String, Boolean> confirmations,
    Set<String> cancellations,
    List<ClientTool> tools,
    boolean regenerates) {

  /** A message of the user, with the ID that the client gave it. */
  record UserMessage(String id, String text, List<Attachment> files) {}

  /**
   * Returns the message that the response answers. Messages that have not reached the session yet,
   * for example because a request failed, are joined with the last one.
   */
  Optional<UserMessage> newestMessage(Predicate<String> isKnown) {
    if (messages.isEmpty()) {
      return Optional.empty();
    }
    int first = messages.size() - 1;
    while (first > 0 && !isKnown.test(messages.get(first - 1).id())) {
      first--;
    }
    List<UserMessage> unsent = messages.subList(first, messages.size());
    return Optional.of(
        new UserMessage(
            unsent.getLast().id(),
            String.join("\n\n", unsent.stream().map(UserMessage::text).toList()),
            unsent.stream().flatMap(it -> it.files().stream()).toList()));
  }

  /** Returns the user messages at the end of a request's messages, in their order. */
  static List<JsonNode> trailingUserMessages(JsonNode body) {
    if (!body.path("messages").isArray()) {
      throw ProblemException.invalid("The body must have the field messages, which is an array.");
    }
    List<JsonNode> trailing = new ArrayList<>();
    for (JsonNode message : body.path("messages")) {
      switch (requiredText(message, "role", "Each message")) {
        case "user" -> trailing.add(message);
        case "assistant", "tool" -> trailing.clear();
        default -> {}
      }
    }
    return trailing;
  }

  /** Returns a field that must be a string. {@code owner} is the subject of the error message. */
  static String requiredText(JsonNode object, String field, String owner) {
    if (!object.path(field).isTextual()) {
      throw ProblemException.invalid(
          "%s must have the field %s, which is a string.".formatted(owner, field));
    }
    return object.path(field).textValue();
  }

  /** Returns the file at a URL, which holds the bytes itself if it is a data URL. */
  static Attachment file(Optional<String> name, String mediaType, String url) {
    if (!url.startsWith("data:")) {
      return Attachment.linked(name, mediaType, url);
    }
    int comma = url.indexOf(',');
    if (comma < 0 || !url.startsWith(";base64", comma - ";base64".length())) {
      throw ProblemException.invalid("The data URL of a file must be encoded in Base64.");
    }
    return Attachment.inline(name, mediaType, url.substring(comma + 1));
  }
}
