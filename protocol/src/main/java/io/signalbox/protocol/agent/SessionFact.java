package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.seal.Content;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;

/** An event in an agent session. Released events may only gain optional fields. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "messageReceived", value = SessionFact.MessageReceived.class),
  @JsonSubTypes.Type(name = "modelAsked", value = SessionFact.ModelAsked.class),
  @JsonSubTypes.Type(name = "modelReplied", value = SessionFact.ModelReplied.class),
  @JsonSubTypes.Type(name = "toolSettled", value = SessionFact.ToolSettled.class),
  @JsonSubTypes.Type(name = "replied", value = SessionFact.Replied.class),
  @JsonSubTypes.Type(name = "concluded", value = SessionFact.Concluded.class),
  @JsonSubTypes.Type(name = "undelivered", value = SessionFact.Undelivered.class),
  @JsonSubTypes.Type(name = "steered", value = SessionFact.Steered.class),
  @JsonSubTypes.Type(name = "continued", value = SessionFact.Continued.class),
  @JsonSubTypes.Type(name = "abandoned", value = SessionFact.Abandoned.class),
  @JsonSubTypes.Type(name = "sessionErased", value = SessionFact.SessionErased.class),
})
public sealed interface SessionFact {
  /**
   * Returns the key of the message that this event concerns, which is the key of the run's agent
   * call.
   */
  String key();

  /**
   * Returns the model usage that this event records. A call that was lost with its node counts as
   * one call without tokens.
   */
  default Usage drawn() {
    if (this instanceof ModelReplied it) {
      return it.answer().usage();
    }
    return this instanceof ModelAsked it && it.again() ? new Usage(1, 0, 0, 0) : Usage.NONE;
  }

  /**
   * The agent received a message.
   *
   * @param claimed the message if it is stored as a blob; {@code message} is then empty
   * @param vouched the part of the message that has a trusted author; absent if all of it does
   * @param guards the guardrails that check the reply, if any
   * @param origin on whose behalf the message was sent
   */
  record MessageReceived(
      String key,
      RunId run,
      int attempt,
      AgentDefinition agent,
      List<ToolDefinition> tools,
      @Content String message,
      JsonNode data,
      Optional<JsonNode> claimed,
      @Content.Inside Optional<String> vouched,
      Optional<Guards> guards,
      Optional<Origin> origin,
      Optional<Brief> brief)
      implements SessionFact {
    @JsonCreator
    public MessageReceived {
      tools = List.copyOf(tools);
    }

    /** Creates the event for a fully trusted message. */
    public MessageReceived(
        String key,
        RunId run,
        int attempt,
        AgentDefinition agent,
        List<ToolDefinition> tools,
        String message,
        JsonNode data,
        Optional<JsonNode> claimed) {
      this(
          key,
          run,
          attempt,
          agent,
          tools,
          message,
          data,
          claimed,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    /** Returns a copy with the message inline. The blob must have been loaded. */
    public MessageReceived spelt() {
      return claimed
          .map(text -> saying(text.isTextual() ? text.textValue() : text.toString()))
          .orElse(this);
    }

    /** Returns a copy with another message text. */
    public MessageReceived saying(String words) {
      return new MessageReceived(
          key,
          run,
          attempt,
          agent,
          tools,
          words,
          data,
          Optional.empty(),
          vouched,
          guards,
          origin,
          brief);
    }
  }

  /**
   * Model call number {@code call}, counted from 1, is about to be made.
   *
   * @param purpose {@code plan} or {@code summary} if the call does not produce the reply
   * @param again whether the call was in flight when its node stopped, and so may be billed twice
   */
  record ModelAsked(
      String key,
      int call,
      Optional<String> purpose,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean again)
      implements SessionFact {
    @JsonCreator
    public ModelAsked {}

    public ModelAsked(String key, int call) {
      this(key, call, Optional.empty(), false);
    }
  }

  /**
   * The reply is ready. It is written to a conversation or to memory before the run receives it.
   */
  record Concluded(String key, JsonNode result) implements SessionFact {}

  /**
   * A one-way message could not be handled. It stays in the mailbox because no sender waits for the
   * error.
   */
  record Undelivered(String key, @Content String why) implements SessionFact {}

  /**
   * An operator acted on the mailbox. {@code key} is empty if the action concerns no single
   * message.
   */
  record Steered(String key, Mailbox.Act act, String by, @Content.Inside Optional<String> message)
      implements SessionFact {}

  /**
   * The session took over the state that a session, possibly itself, had after the message {@code
   * through}.
   */
  record Continued(SessionId from, String through, String by, JsonNode past)
      implements SessionFact {
    @Override
    public String key() {
      return "";
    }
  }

  record ModelReplied(String key, int call, ModelAnswer answer) implements SessionFact {}

  record ToolSettled(String key, String callId, Outcome outcome) implements SessionFact {}

  /** The outcome for the run. It is stored so that it can be sent again. */
  record Replied(String key, Outcome outcome) implements SessionFact {}

  record Abandoned(String key) implements SessionFact {}

  /** The session's content was permanently erased, and the session accepts no more messages. */
  record SessionErased(String by, String reason) implements SessionFact {
    @Override
    public String key() {
      return "";
    }
  }
}
