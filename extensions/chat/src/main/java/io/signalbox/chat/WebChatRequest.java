package io.signalbox.chat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.WaitAnswer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The parts of a chat request that may be new. Everything else in the client's copy of the
 * conversation is ignored, because the session's journal is the only history.
 *
 * @param message the user message that ends the conversation. An earlier one is never sent, because
 *     the session may have refused it or may still get it.
 * @param results the output of tools by call ID; only a call that waits for the client takes one
 * @param confirmations the user's decisions by wait ID
 * @param cancellations the IDs of the waits that the user gives up
 * @param tools the client tools of the message, which are not validated yet
 * @param replaces the ID of the message that the new one replaces, which may be its own
 * @param kept the IDs of the client's messages, unless it says itself which one it replaces
 * @param ignored the fields that have content for the model, which it does not get
 */
record WebChatRequest(
    String session,
    Optional<UserMessage> message,
    Map<String, WaitAnswer> results,
    Map<String, Boolean> confirmations,
    Set<String> cancellations,
    JsonNode tools,
    Optional<String> replaces,
    List<String> kept,
    List<String> ignored) {

  static final String REPLACES = "replaces";

  /** A message of the user, with the ID that the client gave it. */
  record UserMessage(String id, String text, List<Attachment> files) {}

  /** Returns whether the request declines or gives up a wait, and sends no new message. */
  boolean stops() {
    return message.isEmpty() && (!cancellations.isEmpty() || confirmations.containsValue(false));
  }

  /** Returns the last user message, unless a message of the assistant follows it. */
  static Optional<JsonNode> findNewestMessage(JsonNode body) {
    if (!body.path("messages").isArray()) {
      throw ProblemException.invalid("The body must have the field messages, which is an array.");
    }
    Optional<JsonNode> newest = Optional.empty();
    for (JsonNode message : body.path("messages")) {
      switch (requiredText(message, "role", "Each message")) {
        case "user" -> newest = Optional.of(message);
        case "assistant", "tool" -> newest = Optional.empty();
        default -> {}
      }
    }
    return newest;
  }

  /**
   * Returns the IDs of the messages, or none if the client has given {@code replaces}, even null.
   */
  static List<String> keptIds(JsonNode body, JsonNode replaces) {
    var messages = body.path("messages").valueStream().filter(_ -> replaces.isMissingNode());
    return messages.map(it -> it.path("id").asText()).toList();
  }

  /** Names the fields and roles with which a page tries to instruct the model. */
  static List<String> findIgnored(JsonNode body) {
    Stream<String> roles = body.path("messages").valueStream().map(it -> it.path("role").asText());
    return Stream.concat(
            Stream.of("system", "context", "state")
                .filter(it -> !body.path(it).isEmpty() || !body.path(it).asText("").isEmpty()),
            roles.filter(Set.of("system", "developer")::contains))
        .distinct()
        .toList();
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
