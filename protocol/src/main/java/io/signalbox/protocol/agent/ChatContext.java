package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Optional;

/**
 * What a chat client sends with a message besides its content. It travels in the field {@link
 * #FIELD} of the input of a direct message's run.
 *
 * @param messageId the client's own id of the message, which the session's events repeat
 * @param clientTools the tools that the client runs, as a JSON list of objects with a name, a
 *     description and parameters
 * @param browser whether the reader is an end user with a browser token, who must not learn the
 *     internal details of a call
 */
public record ChatContext(
    Optional<String> messageId,
    Optional<JsonNode> clientTools,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean browser) {
  public static final String FIELD = "chat";
  public static final ChatContext NONE = new ChatContext(Optional.empty(), Optional.empty(), false);

  /** Reads the context from a run's input, which need not have one. */
  public static ChatContext ofInput(JsonNode input) {
    JsonNode chat = input.path(FIELD);
    return new ChatContext(
        Optional.ofNullable(chat.path("messageId").textValue()),
        Optional.ofNullable(chat.get("clientTools")).filter(it -> !it.isEmpty()),
        chat.path("browser").asBoolean());
  }

  /** Adds the context to a run's input, unless it is empty. */
  public void addTo(ObjectNode input) {
    if (!equals(NONE)) {
      input.set(FIELD, Json.tree(this));
    }
  }

  /** Returns the context of the messages that the agent sends to other agents. */
  public ChatContext withoutMessageId() {
    return new ChatContext(Optional.empty(), clientTools, browser);
  }
}
