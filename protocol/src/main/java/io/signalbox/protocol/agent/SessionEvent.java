package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.encryption.ErasableContent;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An event in an agent session. Released events may only gain optional fields. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "messageReceived", value = SessionEvent.MessageReceived.class),
  @JsonSubTypes.Type(name = "modelAsked", value = SessionEvent.ModelAsked.class),
  @JsonSubTypes.Type(name = "modelReplied", value = SessionEvent.ModelReplied.class),
  @JsonSubTypes.Type(name = "toolSettled", value = SessionEvent.ToolSettled.class),
  @JsonSubTypes.Type(name = "waitStarted", value = SessionEvent.WaitStarted.class),
  @JsonSubTypes.Type(name = "waitEnded", value = SessionEvent.WaitEnded.class),
  @JsonSubTypes.Type(name = "waitSettled", value = SessionEvent.WaitSettled.class),
  @JsonSubTypes.Type(name = "interrupted", value = SessionEvent.Interrupted.class),
  @JsonSubTypes.Type(name = "replied", value = SessionEvent.Replied.class),
  @JsonSubTypes.Type(name = "concluded", value = SessionEvent.Concluded.class),
  @JsonSubTypes.Type(name = "undelivered", value = SessionEvent.Undelivered.class),
  @JsonSubTypes.Type(name = "steered", value = SessionEvent.Steered.class),
  @JsonSubTypes.Type(name = "continued", value = SessionEvent.Continued.class),
  @JsonSubTypes.Type(name = "abandoned", value = SessionEvent.Abandoned.class),
  @JsonSubTypes.Type(name = "sessionErased", value = SessionEvent.SessionErased.class),
})
public sealed interface SessionEvent {
  /**
   * Returns the key of the message that this event concerns, which is the key of the run's agent
   * call.
   */
  String key();

  /**
   * Returns the model usage that this event records. A call that was lost with its node counts as
   * one call without tokens.
   */
  default Usage consumedUsage() {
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
      @ErasableContent String message,
      JsonNode data,
      Optional<JsonNode> claimed,
      @ErasableContent.Elements Optional<String> vouched,
      Optional<AppliedGuardrails> guards,
      Optional<MessageOrigin> origin,
      Optional<MessageContext> brief)
      implements SessionEvent {
    @JsonCreator
    public MessageReceived {
      tools = List.copyOf(tools);
    }

    /** Returns a copy with the message inline. The blob must have been loaded. */
    public MessageReceived withResolvedMessage() {
      return claimed
          .map(text -> withMessage(text.isTextual() ? text.textValue() : text.toString()))
          .orElse(this);
    }

    /** Returns the origin under which the model calls for this message are logged. */
    public ModelCallRecord.Origin callOrigin() {
      var namespace = origin.flatMap(it -> it.namespaces().stream().findFirst());
      Owner payer = origin.map(MessageOrigin::owner).orElseGet(() -> Owner.of("unknown"));
      String home = namespace.orElse(MessageOrigin.SYSTEM_NAMESPACE);
      var agentName = Optional.of(agent.name());
      return new ModelCallRecord.Origin(
          run.tenant(), Optional.of(run.id()), payer, home, agentName, agent.model(), Map.of());
    }

    /** Returns the {@link ChatContext#turnId ids} of the turns that this message drops. */
    public List<String> replacedTurns() {
      return MessageContext.replacedTurns(brief);
    }

    /** Returns whether this message drops the turn with that key. */
    public boolean replaces(String turn) {
      return !replacedTurns().isEmpty() && replacedTurns().contains(ChatContext.turnId(turn));
    }

    /** Returns a copy with these instructions and tools. */
    MessageReceived with(MessageDefinition definition) {
      return new MessageReceived(
          key,
          run,
          attempt,
          agent.withInstructions(definition.instructions()),
          definition.tools(),
          message,
          data,
          claimed,
          vouched,
          guards,
          origin,
          brief);
    }

    /** Returns a copy with another message text. */
    public MessageReceived withMessage(String newMessage) {
      return new MessageReceived(
          key,
          run,
          attempt,
          agent,
          tools,
          newMessage,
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
   * @param compaction how the prompt shrinks before this call
   */
  record ModelAsked(
      String key,
      int call,
      Optional<String> purpose,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean again,
      Optional<ContextCompaction> compaction)
      implements SessionEvent {
    @JsonCreator
    public ModelAsked {}

    public ModelAsked(String key, int call, Optional<String> purpose, boolean again) {
      this(key, call, purpose, again, Optional.empty());
    }
  }

  /**
   * The reply is ready. It is written to a conversation or to memory before the run receives it.
   */
  record Concluded(String key, JsonNode result) implements SessionEvent {}

  /**
   * A one-way message could not be handled. It stays in the mailbox because no sender waits for the
   * error.
   */
  record Undelivered(String key, @ErasableContent String why) implements SessionEvent {}

  /**
   * An operator paused, resumed or stepped the session's mailbox, or edited or dropped a message in
   * it. {@code key} is empty if the action concerns no single message.
   */
  record Steered(
      String key, Mailbox.Act act, String by, @ErasableContent.Elements Optional<String> message)
      implements SessionEvent {}

  /**
   * The session took over the state that a session, possibly itself, had after the message {@code
   * through}. A long history takes several events, which are written together.
   *
   * @param appends whether the turns in {@code past} follow those of the previous event
   * @param more whether another part follows
   */
  record Continued(
      SessionId from,
      String through,
      String by,
      JsonNode past,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean appends,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean more)
      implements SessionEvent {
    @JsonCreator
    public Continued {}

    @Override
    public String key() {
      return "";
    }
  }

  /** A model call has ended. */
  record ModelReplied(String key, int call, ModelAnswer answer) implements SessionEvent {}

  /**
   * A tool call has ended.
   *
   * @param edited the arguments that replaced the requested ones, if an approver changed them
   */
  record ToolSettled(String key, String callId, Outcome outcome, Optional<JsonNode> edited)
      implements SessionEvent {
    @JsonCreator
    public ToolSettled {}

    public ToolSettled(String key, String callId, Outcome outcome) {
      this(key, callId, outcome, Optional.empty());
    }
  }

  /**
   * The run holds a tool call. Journal format 7.
   *
   * @param version the version of the run's notice
   */
  record WaitStarted(SessionWait held, long version) implements SessionEvent {
    @Override
    public String key() {
      return held.key();
    }
  }

  /**
   * A call no longer waits. Every wait has this event, before its call or its turn ends. Journal
   * format 7.
   *
   * @param withdrawn whether the run has withdrawn the call, which will never be made
   * @param byAgent whether the model of a later turn asked for that, and so tells the user
   */
  record WaitEnded(
      String key,
      String callId,
      String waitId,
      long version,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean withdrawn,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean byAgent)
      implements SessionEvent {}

  /**
   * A call that was made for the turn has an outcome, possibly after the turn has ended. Without
   * {@code action}, it is another agent's call that had waited for the sender, and only the outcome
   * of a client tool has a result. Journal format 7.
   *
   * @param waitId the id of the wait; with {@code action}, the {@link SessionWait#subject subject}
   *     of the call, which no wait of release 0.4 matches
   * @param action present for an action, whose unknown outcome a later event can replace
   */
  record WaitSettled(String key, String waitId, Outcome outcome, Optional<ActionCall> action)
      implements SessionEvent {}

  /**
   * The call of an action.
   *
   * @param edited the arguments with which it was made, if they are not the requested ones
   * @param own whether the session's own agent requested it
   * @param sensitive whether its run has read sensitive data
   */
  record ActionCall(
      String tool, JsonNode arguments, Optional<JsonNode> edited, boolean own, boolean sensitive) {}

  /**
   * A caller stopped the turn, which ends as soon as none of its calls is executing. Journal format
   * 7.
   *
   * @param replaced whether an edited message has dropped the turn from the history
   */
  record Interrupted(
      String key, String by, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replaced)
      implements SessionEvent {}

  /**
   * The outcome for the run. It is stored so that it can be sent again.
   *
   * @param keepsFailure whether the turn failed and stays in the history; older events lack it
   */
  record Replied(
      String key,
      Outcome outcome,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsFailure)
      implements SessionEvent {
    /** Is stored without a code, because earlier versions recognise exactly this value. */
    public static final Outcome.Failed SUPERSEDED =
        new Outcome.Failed(
            "runtime", 409, "a newer message has interrupted this one", Optional.empty());

    @JsonCreator
    public Replied {}

    public Replied(String key, Outcome outcome) {
      this(key, outcome, !(outcome instanceof Outcome.Succeeded));
    }

    /** Returns the outcome as runs and clients get it. */
    public Outcome reportedOutcome() {
      return outcome.equals(SUPERSEDED) ? SUPERSEDED.withCode(ErrorCode.INTERRUPTED) : outcome;
    }
  }

  /**
   * The run no longer needs the reply.
   *
   * @param keepsFailure whether the turn stays in the history; older events lack it
   */
  record Abandoned(String key, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsFailure)
      implements SessionEvent {
    @JsonCreator
    public Abandoned {}

    public Abandoned(String key) {
      this(key, true);
    }
  }

  /**
   * The session's content was permanently erased. The session accepts no more messages, unless it
   * is reusable.
   *
   * @param deletion present if the earlier rows are deleted too
   */
  record SessionErased(String by, String reason, Optional<JournalDeletion> deletion)
      implements SessionEvent {
    @JsonCreator
    public SessionErased {}

    /** Returns whether the session keeps its key and starts again without a history. */
    public boolean leavesSessionUsable() {
      return deletion.equals(Optional.of(JournalDeletion.REUSABLE));
    }

    @Override
    public String key() {
      return "";
    }
  }
}
