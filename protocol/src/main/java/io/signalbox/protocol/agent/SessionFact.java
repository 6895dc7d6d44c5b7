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

/** Something that happened in an agent's session. Facts only gain optional fields. */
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
  /** The key of the message this is about: the key of the run's agent call. */
  String key();

  /** What a model drew. Of a call that was lost with its node only that it was made is known. */
  default Usage drawn() {
    if (this instanceof ModelReplied it) {
      return it.answer().usage();
    }
    return this instanceof ModelAsked it && it.again() ? new Usage(1, 0, 0, 0) : Usage.NONE;
  }

  /**
   * A message for the agent.
   *
   * @param claimed the message where it is kept apart; {@code message} is empty then
   * @param vouched the part of it that somebody trusted wrote; absent where that is all
   * @param guards what looks at the reply, if anything
   * @param origin on whose behalf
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

    /** A message that somebody trusted wrote. */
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

    /** The same with the message in its place, once its value is at hand. */
    public MessageReceived spelt() {
      return claimed
          .map(text -> saying(text.isTextual() ? text.textValue() : text.toString()))
          .orElse(this);
    }

    /** The same with other words. */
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
   * Model call number {@code call} (from 1) is about to be made.
   *
   * @param purpose {@code plan} or {@code summary} where it is not for the reply
   * @param again it was under way when its node ended, and may be paid twice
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

  /** The reply is found; it goes into a conversation or into memory before the run is told. */
  record Concluded(String key, JsonNode result) implements SessionFact {}

  /**
   * A told message could not be handled, and no sender waits to hear so: it stays in the mailbox.
   */
  record Undelivered(String key, @Content String why) implements SessionFact {}

  /**
   * An operator has acted on the mailbox; {@code key} is empty where that is about no one message.
   */
  record Steered(String key, Mailbox.Act act, String by, @Content.Inside Optional<String> message)
      implements SessionFact {}

  /**
   * From here on it remembers what a session, perhaps itself, did after the message {@code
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

  /** The run gets this outcome; kept so that it can be told again. */
  record Replied(String key, Outcome outcome) implements SessionFact {}

  record Abandoned(String key) implements SessionFact {}

  /** All that was said is gone for good, and nothing more will be. */
  record SessionErased(String by, String reason) implements SessionFact {
    @Override
    public String key() {
      return "";
    }
  }
}
