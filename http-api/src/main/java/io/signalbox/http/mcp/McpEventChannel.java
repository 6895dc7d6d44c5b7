package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.mcp.McpSessionCommand.Frame;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * One event stream of an MCP session. It numbers its messages and buffers the latest ones, so that
 * a disconnected reader can resume.
 */
final class McpEventChannel {
  private final String id;
  private final int capacity;
  private final Deque<Frame.Event> events = new ArrayDeque<>();
  private long seq;
  private boolean finished;
  private boolean cancelled;
  private Optional<ActorRef<Frame>> reader = Optional.empty();

  McpEventChannel(String id, int capacity) {
    this.id = id;
    this.capacity = capacity;
  }

  String id() {
    return id;
  }

  boolean isFinished() {
    return finished;
  }

  boolean hasReader() {
    return reader.isPresent();
  }

  boolean isReader(ActorRef<Frame> it) {
    return reader.filter(it::equals).isPresent();
  }

  /** Attaches a reader and ends the stream of the previous one. */
  void attach(ActorRef<Frame> sink) {
    reader.ifPresent(it -> it.tell(new Frame.End()));
    reader = Optional.of(sink);
  }

  /** Sends an empty event, so that the reader has an ID to resume from before the first message. */
  void prime() {
    add(Optional.empty());
  }

  void send(JsonNode message) {
    add(Optional.of(message));
  }

  /** Resends the buffered events after the given sequence number. */
  void replay(long after) {
    reader.ifPresent(
        sink -> {
          for (Frame.Event event : events) {
            if (sequenceOf(event.id()) > after) {
              sink.tell(event);
            }
          }
          if (finished) {
            disconnectReader();
          }
        });
  }

  /** Notes that the client has cancelled the request, and ignores all later events. */
  void cancel() {
    cancelled = true;
  }

  void finish() {
    finished = true;
    disconnectReader();
  }

  /** Ends the reader's stream. Later events are buffered until it reconnects. */
  void disconnectReader() {
    reader.ifPresent(it -> it.tell(new Frame.End()));
    reader = Optional.empty();
  }

  /** Removes a reader that has disconnected. */
  void onReaderLost() {
    reader = Optional.empty();
  }

  private void add(Optional<JsonNode> data) {
    Frame.Event event = new Frame.Event(id + "-" + seq++, data, cancelled);
    events.addLast(event);
    if (events.size() > capacity) {
      events.removeFirst();
    }
    reader.ifPresent(it -> it.tell(event));
  }

  /** Returns the sequence number of an event ID of the form {@code STREAM-NUMBER}. */
  static long sequenceOf(String event) {
    try {
      return Long.parseLong(event.substring(event.lastIndexOf('-') + 1));
    } catch (NumberFormatException _) {
      return -1;
    }
  }

  /** Returns whether an event ID belongs to the stream of one request. */
  static boolean isOfCall(String event) {
    return event.startsWith("c");
  }

  /** Returns the stream part of an event ID. */
  static String streamIdOf(String event) {
    int dash = event.lastIndexOf('-');
    return dash < 0 ? event : event.substring(0, dash);
  }
}
