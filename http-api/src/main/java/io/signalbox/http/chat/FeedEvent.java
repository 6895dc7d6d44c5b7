package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.crew.progress.CrewProgressReader;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;

/** An event of a session's feed. The events of different turns can interleave. */
public sealed interface FeedEvent {
  /** Returns the position after this event, from which any node can continue the feed. */
  String cursor();

  /** Returns the key of the turn. It is empty if the event concerns the whole session. */
  String key();

  /** Returns whether no further event of this turn follows. */
  default boolean endsTurn() {
    return this instanceof Reply || this instanceof Abandoned || this instanceof Undelivered;
  }

  /**
   * The session has accepted a message, which begins a turn.
   *
   * @param replaces the ids that a page has for the turns that the message drops
   */
  record Message(
      String cursor,
      String key,
      Optional<String> run,
      Optional<String> messageId,
      String text,
      List<Attachment> files,
      List<String> replaces)
      implements FeedEvent {
    public Message {
      files = List.copyOf(files);
      replaces = List.copyOf(replaces);
    }
  }

  /**
   * A model call begins.
   *
   * @param purpose {@code reply}, {@code plan} or {@code summary}
   * @param again whether the call is repeated because its node stopped
   */
  record Asking(String cursor, String key, String purpose, boolean again) implements FeedEvent {}

  /** The next piece of the agent's text. */
  record Words(String cursor, String key, String text) implements FeedEvent {}

  /** The next piece of the model's reasoning. */
  record Thoughts(String cursor, String key, String text) implements FeedEvent {}

  /** The words and thoughts since the turn's last {@link Asking} are void. */
  record Discard(String cursor, String key) implements FeedEvent {}

  /** The model has requested tool calls. */
  record ToolCalls(String cursor, String key, List<Call> calls) implements FeedEvent {
    public ToolCalls {
      calls = List.copyOf(calls);
    }
  }

  /**
   * A requested call. Its ID is unique only within its turn.
   *
   * @param builtIn whether the tool is the gateway's own, such as a memory search or a handoff
   * @param client whether the sender's client runs the tool, once the call is {@link Waiting} for
   *     it
   */
  record Call(String id, String tool, JsonNode arguments, boolean builtIn, boolean client) {}

  /**
   * A call is held. If the call went to another agent or a crew, {@code tool} and {@code arguments}
   * are those of the call that is held there.
   *
   * @param sent whether the call may already have taken effect, so that it cannot be withdrawn
   * @param steered the values that taint tracking asks the sender to confirm
   */
  record Waiting(
      String cursor,
      String key,
      String callId,
      String waitId,
      String tool,
      SessionWait.Kind kind,
      Optional<String> approvalId,
      Optional<JsonNode> arguments,
      boolean sent,
      Optional<JsonNode> steered)
      implements FeedEvent {}

  /** A call is no longer held. */
  record WaitEnded(String cursor, String key, String callId, String waitId, boolean withdrawn)
      implements FeedEvent {}

  /**
   * The members of a crew who work on the turn now. It replaces the previous event of its kind
   * until the turn ends. It is not journalled and does not move the cursor.
   */
  record Progress(String cursor, String key, List<CrewProgressReader.Speaker> speakers)
      implements FeedEvent {
    public Progress {
      speakers = List.copyOf(speakers);
    }
  }

  /** A call has ended. For the call of another agent, {@code callId} is the ID of its wait. */
  record ToolResult(
      String cursor,
      String key,
      String callId,
      String tool,
      boolean builtIn,
      boolean client,
      Outcome outcome)
      implements FeedEvent {}

  /**
   * An action that was made for the turn has an outcome, possibly after the turn has ended. A later
   * event can replace an unknown outcome.
   *
   * @param actionId the beginning of the IDs of its waits
   * @param own whether it is one of the turn's {@link ToolCalls}
   */
  record Action(
      String cursor,
      String key,
      String actionId,
      String tool,
      JsonNode arguments,
      boolean own,
      Outcome outcome)
      implements FeedEvent {}

  /** The turn has ended. In a chat, the text of a reply has already come as {@link Words}. */
  record Reply(String cursor, String key, Outcome outcome) implements FeedEvent {}

  /** A one-way message has failed and stays in the mailbox. */
  record Undelivered(String cursor, String key, String why) implements FeedEvent {}

  /** The turn has ended because its run no longer needs the reply. */
  record Abandoned(String cursor, String key) implements FeedEvent {}

  /**
   * The session was rewound or forked, and continues after the turn with this key.
   *
   * @param copied the messages and words from which it continues; they replace the history unless
   *     the reader has the turn with this key
   */
  record Continued(String cursor, String key, List<FeedEvent> copied) implements FeedEvent {
    public Continued {
      copied = List.copyOf(copied);
    }
  }

  /** The content of all earlier events was erased. */
  record Erased(String cursor) implements FeedEvent {
    @Override
    public String key() {
      return "";
    }
  }
}
