package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The commands of an agent session. The entity id is {@code tenant|agent|session}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "converse", value = SessionCommand.Converse.class),
  @JsonSubTypes.Type(name = "modelReplied", value = SessionCommand.ModelReplied.class),
  @JsonSubTypes.Type(name = "toolSettled", value = SessionCommand.ToolSettled.class),
  @JsonSubTypes.Type(name = "abandon", value = SessionCommand.Abandon.class),
  @JsonSubTypes.Type(name = "waiting", value = SessionCommand.Waiting.class),
  @JsonSubTypes.Type(name = "withdraw", value = SessionCommand.Withdraw.class),
  @JsonSubTypes.Type(name = "interrupt", value = SessionCommand.Interrupt.class),
  @JsonSubTypes.Type(name = "get", value = SessionCommand.Get.class),
  @JsonSubTypes.Type(name = "getMailbox", value = SessionCommand.GetMailbox.class),
  @JsonSubTypes.Type(name = "steer", value = SessionCommand.Steer.class),
  @JsonSubTypes.Type(name = "continue", value = SessionCommand.Continue.class),
  @JsonSubTypes.Type(name = "listen", value = SessionCommand.Listen.class),
  @JsonSubTypes.Type(name = "awaitNews", value = SessionCommand.AwaitNews.class),
  @JsonSubTypes.Type(name = "wake", value = SessionCommand.Wake.class),
  @JsonSubTypes.Type(name = "erase", value = SessionCommand.Erase.class),
})
public interface SessionCommand extends Sent {
  EntityTypeKey<SessionCommand> KEY = EntityTypeKey.create(SessionCommand.class, "session");

  /**
   * A message from a run to the agent. The run receives the reply as {@code
   * RunCommand.Performed(key, attempt, outcome)}. A repeated key is processed once and answered
   * again.
   *
   * @param tools the current definitions of the allowed tools; the model sees only these
   * @param claimed a blob reference if the message is too large to send; {@code message} is then
   *     empty
   * @param vouched the part of the message that has a trusted author; absent if all of it does
   * @param guards the guardrails that check the message and the reply, if any
   * @param origin on whose behalf the message is sent
   * @param brief the message context, such as the conversation and the sending agent
   */
  record Converse(
      RunId run,
      String key,
      int attempt,
      AgentDefinition agent,
      List<ToolDefinition> tools,
      String message,
      JsonNode data,
      Optional<JsonNode> claimed,
      Optional<String> vouched,
      Optional<AppliedGuardrails> guards,
      Optional<MessageOrigin> origin,
      Optional<MessageContext> brief)
      implements SessionCommand {
    public Converse {
      tools = List.copyOf(tools);
    }

    /** Returns a copy with the text, data and attachments that passed the guardrails. */
    public Converse withCheckedContent(
        String text, JsonNode other, Optional<JsonNode> attachments) {
      return new Converse(
          run,
          key,
          attempt,
          agent,
          tools,
          text,
          other,
          Optional.empty(),
          vouched,
          guards,
          origin,
          brief.map(it -> attachments.map(it::withAttachments).orElse(it)));
    }
  }

  /** The response to model call number {@code call} of the message with this key. */
  record ModelReplied(String key, int call, ModelAnswer answer) implements SessionCommand {}

  /**
   * The outcome of a tool call that the session requested from its run.
   *
   * @param edited the arguments that replaced the requested ones, if an approver changed them
   */
  record ToolSettled(String key, String callId, Outcome outcome, Optional<JsonNode> edited)
      implements SessionCommand {
    @JsonCreator
    public ToolSettled {}

    public ToolSettled(String key, String callId, Outcome outcome) {
      this(key, callId, outcome, Optional.empty());
    }
  }

  /**
   * A run's notice of all the calls that it holds for the message with this key. It replaces the
   * earlier notices of that run, and is sent again when the session repeats a request.
   *
   * @param withdrawn the {@link SessionWait#subject subjects} of the calls that were withdrawn
   * @param outcomes the outcomes of the ended calls of other agents, by their subjects
   * @param version grows with the run's journal, so that the session can ignore an older notice
   */
  record Waiting(
      String key,
      String run,
      List<SessionWait> waits,
      List<String> withdrawn,
      Map<String, Outcome> outcomes,
      long version)
      implements SessionCommand {
    public Waiting {
      waits = List.copyOf(waits);
      withdrawn = List.copyOf(withdrawn);
      outcomes = Map.copyOf(outcomes);
    }
  }

  /** Asks the run that holds a call to withdraw it. The reply comes once that run has decided. */
  record Withdraw(String waitId, String by, ActorRef<Heeded> replyTo) implements SessionCommand {}

  /** Stops the turn that is working, if there is one. Turns that only wait are not affected. */
  record Interrupt(String by, ActorRef<Heeded> replyTo) implements SessionCommand {}

  /**
   * Tells the session that the run no longer needs the reply.
   *
   * @param recordedCalls the ids of all tool calls that the run has recorded for the message. It
   *     will never send another. Absent if the run no longer knows them.
   */
  record Abandon(String key, Optional<List<String>> recordedCalls) implements SessionCommand {
    @JsonCreator
    public Abandon {
      recordedCalls = recordedCalls.map(List::copyOf);
    }

    public Abandon(String key) {
      this(key, Optional.empty());
    }
  }

  record Get(ActorRef<SessionView> replyTo) implements SessionCommand {}

  /**
   * Permanently erases the session's content. The reply gives a reason if that is impossible, for
   * example while a message is being handled.
   *
   * @param deletion present if the rows are to be deleted too
   * @param lastRow if present, the command is refused once the session has a later row
   */
  record Erase(
      String by,
      String reason,
      Optional<JournalDeletion> deletion,
      Optional<Long> lastRow,
      ActorRef<Erased> replyTo)
      implements SessionCommand {}

  /** The result of an erasure. */
  record Erased(Optional<String> refused) implements Sent {}

  /**
   * Makes the session check for pending work. It is ignored if the session has moved past {@code
   * seenAt}.
   */
  record Wake(long seenAt) implements SessionCommand {}

  record GetMailbox(ActorRef<Mailbox> replyTo) implements SessionCommand {}

  /** Asks the session to apply an operator's action to its mailbox. */
  record Steer(SessionEvent.Steered act, ActorRef<Heeded> replyTo) implements SessionCommand {}

  /**
   * Continues from the given message. This forks if the session is new, and rewinds if the message
   * is its own. An empty key means the last message.
   */
  record Continue(MessageContext.MessageRef from, String by, ActorRef<Heeded> replyTo)
      implements SessionCommand {}

  /**
   * The reply to a command of a person. It confirms that the command was journalled, or holds the
   * refusal.
   */
  record Heeded(Optional<Refusal> refused) implements Sent {}

  /** Requests the part of the current response that the model has streamed so far. */
  record Listen(ActorRef<Live> replyTo) implements SessionCommand {}

  /** The streamed output that is not yet in the journal, and the journal's current row count. */
  record Live(long rows, String words, String thoughts) implements Sent {
    /** Returns a short text that changes with each row and each word. */
    public String version() {
      return rows + "-" + words.hashCode() + "-" + thoughts.hashCode();
    }
  }

  /**
   * Requests a reply when a reader that has seen this {@link Live#version} should read again, at
   * the latest after {@code maxWait}. It needs format level 9.
   */
  record AwaitNews(String seen, Duration maxWait, ActorRef<Done> replyTo)
      implements SessionCommand {}
}
