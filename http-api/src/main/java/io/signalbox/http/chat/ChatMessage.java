package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A message to an agent or a crew.
 *
 * @param messageId the client's own ID, which makes it harmless to send the message again
 * @param attachments a JSON list of {@link Attachment}
 * @param replaces the ids of the turns that an edited or repeated message drops
 * @param reusesId whether the message has the ID of one that it drops
 */
public record ChatMessage(
    Optional<String> messageId,
    String text,
    Optional<JsonNode> attachments,
    Optional<JsonNode> data,
    List<ClientTool> clientTools,
    List<String> replaces,
    boolean reusesId) {
  private static final Pattern MESSAGE_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");

  public ChatMessage {
    clientTools = List.copyOf(clientTools);
  }

  /** Reads and validates the body of {@code POST …/messages}. */
  public static ChatMessage parse(JsonFieldReader fields) {
    Optional<String> messageId =
        fields.matching(
            "messageId", MESSAGE_ID, "must have 1 to 128 printable ASCII characters and no space");
    Optional<JsonNode> data = fields.any("data");
    Optional<JsonNode> attachments = fields.any(Attachment.FIELD);
    attachments
        .flatMap(Attachment::findMessageError)
        .ifPresent(it -> fields.addError(Attachment.FIELD, it));
    List<Attachment> files = attachments.map(Attachment::listOf).orElse(List.of());
    boolean needsText = files.isEmpty() && data.filter(it -> !it.isEmpty()).isEmpty();
    String text = needsText ? fields.requiredText("content") : fields.text("content").orElse("");
    List<ClientTool> clientTools = ClientTool.parse(fields);
    fields.validate();
    return new ChatMessage(messageId, text, attachments, data, clientTools, List.of(), false);
  }

  /** Returns the message in the place of these turns. */
  public ChatMessage replacing(List<String> turns, boolean withSameId) {
    return new ChatMessage(
        messageId, text, attachments, data, clientTools, List.copyOf(turns), withSameId);
  }

  /** Builds the input of {@code ask-agent}. A browser token fixes the data of its messages. */
  public ObjectNode toInput(ApiCall call, String agent, String session) {
    if (call.browser().isPresent()) {
      requireFitForBrowser();
    }
    ObjectNode input = Json.object().put("agent", agent).put("message", text);
    input.put("session", session);
    input.set(
        "data", call.browser().map(BrowserGrant::data).or(() -> data).orElseGet(Json::object));
    attachments.ifPresent(it -> input.set(Attachment.FIELD, it));
    Optional<JsonNode> tools = Optional.of(Json.tree(clientTools)).filter(it -> !it.isEmpty());
    ChatContext.of(messageId, tools).replacing(replaces).addTo(input);
    return input;
  }

  private void requireFitForBrowser() {
    if (data.filter(it -> !it.isObject() || !it.isEmpty()).isPresent()) {
      throw ProblemException.notOwner(
          "A message with a browser token cannot have data. Give the data to the token instead.");
    }
    if (attachments.map(Attachment::listOf).orElse(List.of()).stream()
        .anyMatch(it -> it.url().isPresent())) {
      throw ProblemException.notOwner(
          "A message with a browser token cannot link to a file. Send the file's content instead.");
    }
  }

  /** Returns whether an earlier run's input has this message's content. */
  boolean hasContentOf(JsonNode earlier, JsonNode input, boolean isFromBrowser) {
    // The data of a browser token can change when the token is renewed.
    return Stream.of("message", Attachment.FIELD, "data")
        .filter(it -> !it.equals("data") || !isFromBrowser)
        .allMatch(
            it ->
                JsonDigest.of(Json.object().set(it, earlier.get(it)))
                    .equals(JsonDigest.of(Json.object().set(it, input.get(it)))));
  }
}
