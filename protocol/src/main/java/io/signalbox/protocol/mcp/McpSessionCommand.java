package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.access.Principal;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The commands of an MCP client session, which may be on any node. Its entity id is {@code
 * tenant|session}. Sessions exist only in memory. If their node stops, the client receives 404 and
 * starts a new session.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "open", value = McpSessionCommand.Open.class),
  @JsonSubTypes.Type(name = "look", value = McpSessionCommand.Look.class),
  @JsonSubTypes.Type(name = "abilities", value = McpSessionCommand.Abilities.class),
  @JsonSubTypes.Type(name = "listen", value = McpSessionCommand.Listen.class),
  @JsonSubTypes.Type(name = "begin", value = McpSessionCommand.Begin.class),
  @JsonSubTypes.Type(name = "resume", value = McpSessionCommand.Resume.class),
  @JsonSubTypes.Type(name = "finish", value = McpSessionCommand.Finish.class),
  @JsonSubTypes.Type(name = "cancelled", value = McpSessionCommand.Cancelled.class),
  @JsonSubTypes.Type(name = "answered", value = McpSessionCommand.Answered.class),
  @JsonSubTypes.Type(name = "tell", value = McpSessionCommand.Tell.class),
  @JsonSubTypes.Type(name = "ask", value = McpSessionCommand.Ask.class),
  @JsonSubTypes.Type(name = "setLevel", value = McpSessionCommand.SetLevel.class),
  @JsonSubTypes.Type(name = "close", value = McpSessionCommand.Close.class),
})
public interface McpSessionCommand extends Sent {
  EntityTypeKey<McpSessionCommand> KEY = EntityTypeKey.create(McpSessionCommand.class, "mcp");

  /** Opens the session. */
  record Open(
      Principal by, String version, JsonNode capabilities, JsonNode client, ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /** Checks that the session exists and belongs to the caller. */
  record Look(Principal by, ActorRef<Reply> replyTo) implements McpSessionCommand {}

  /**
   * Requests the client's capabilities and the metadata of the run's request. It does not keep the
   * session alive.
   */
  record Abilities(Optional<String> run, ActorRef<Reply> replyTo) implements McpSessionCommand {}

  /**
   * Opens a stream for server messages. If an event id is given, resumes that event's stream after
   * it.
   */
  record Listen(Principal by, Optional<String> after, ActorRef<Frame> sink, ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /**
   * Begins a request that a run executes, and opens the stream for its messages.
   *
   * @param progress the client's progress token
   * @param essence the parts that a retry must repeat, if the request can be retried
   * @param meta the request's {@code _meta}
   */
  record Begin(
      Principal by,
      JsonNode request,
      Optional<JsonNode> progress,
      Optional<JsonNode> essence,
      Optional<JsonNode> meta,
      ActorRef<Frame> sink,
      ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /**
   * Repeats a request of the stateless protocol revision with the input that it needed.
   *
   * @param run the run that executes the request
   * @param state the state that the client was asked to return
   * @param responses the responses, by the keys of the input requests
   */
  record Resume(
      Principal by,
      String run,
      String state,
      JsonNode request,
      JsonNode essence,
      JsonNode responses,
      ActorRef<Frame> sink,
      ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /** Sends the response to a request, which ends its stream. */
  record Finish(String run, JsonNode response) implements McpSessionCommand {}

  /** The client cancelled the request. The reply names its run. */
  record Cancelled(Principal by, JsonNode request, ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /** The client's response to a request of the server. */
  record Answered(Principal by, JsonNode response, ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /** Sends a notification to the client in the stream of the request that the run executes. */
  record Tell(Optional<String> run, String method, JsonNode params) implements McpSessionCommand {}

  /**
   * Sends a request to the client. The reply is the client's response or an error from the session.
   */
  record Ask(
      Optional<String> run,
      String method,
      JsonNode params,
      Duration patience,
      ActorRef<ClientReply> replyTo)
      implements McpSessionCommand {}

  /** Sets the minimum level of the log messages that the client receives. */
  record SetLevel(Principal by, String level, ActorRef<Reply> replyTo)
      implements McpSessionCommand {}

  /** Closes the session. */
  record Close(Principal by, ActorRef<Reply> replyTo) implements McpSessionCommand {}

  /** The replies of a session. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "reply")
  @JsonSubTypes({
    @JsonSubTypes.Type(name = "there", value = Reply.There.class),
    @JsonSubTypes.Type(name = "begun", value = Reply.Begun.class),
    @JsonSubTypes.Type(name = "gone", value = Reply.Gone.class),
    @JsonSubTypes.Type(name = "busy", value = Reply.Busy.class),
  })
  sealed interface Reply extends Sent {
    /**
     * The session exists, with this protocol version and these client capabilities. Only {@link
     * Abilities} gets the metadata.
     */
    record There(String version, JsonNode capabilities, Optional<JsonNode> meta) implements Reply {}

    /** The run with this id must execute the request. */
    record Begun(String run, String version, JsonNode capabilities) implements Reply {}

    /** The caller has no such session. */
    record Gone() implements Reply {}

    /** The session is at its capacity. */
    record Busy(String why) implements Reply {}
  }

  /** A message of a stream, or its end. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "frame")
  @JsonSubTypes({
    @JsonSubTypes.Type(name = "event", value = Frame.Event.class),
    @JsonSubTypes.Type(name = "end", value = Frame.End.class),
  })
  sealed interface Frame extends Sent {
    /**
     * A stream event. An event without data only gives the client a position from which to resume.
     *
     * @param cancelled whether the client has cancelled the stream's request, and so ignores the
     *     event
     */
    record Event(
        String id,
        Optional<JsonNode> data,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cancelled)
        implements Frame {}

    record End() implements Frame {}
  }

  /** The client's response to a server request. */
  record ClientReply(Optional<JsonNode> result, Optional<JsonNode> error) implements Sent {}
}
