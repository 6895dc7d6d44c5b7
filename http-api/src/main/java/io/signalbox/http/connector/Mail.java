package io.signalbox.http.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connector.Frame;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Buffers the inbound and outbound frames of one connection. Their memory is reserved from a
 * capacity that all connections share, and is released at the latest when this connection ends.
 */
final class Mail {
  /**
   * This much of each inbound message is not charged, so heartbeats and status frames pass even
   * when the capacity is exhausted.
   */
  private static final int FREE = 64 * 1024;

  private final ActorSystem<?> system;
  private final long longest;
  private final AtomicLong room;
  private final BoundedSourceQueue<Letter> queue;
  private final Source<Letter, NotUsed> queued;
  private long held;
  private boolean over;

  private record Letter(String text, long held) {}

  /**
   * Creates a buffer that queues up to {@code most} outbound frames.
   *
   * @param longest the maximum length of an inbound frame, in characters
   * @param room the remaining capacity of all connections, in characters
   */
  Mail(ActorSystem<?> system, int most, long longest, AtomicLong room) {
    Pair<BoundedSourceQueue<Letter>, Source<Letter, NotUsed>> out =
        Source.<Letter>queue(most).preMaterialize(system);
    this.system = system;
    this.longest = longest;
    this.room = room;
    this.queue = out.first();
    this.queued = out.second();
  }

  /** Queues a frame for sending. Returns false if the buffer is full. */
  boolean say(Frame frame) {
    String text = text(frame);
    long size =
        frame instanceof Frame.Carry ? text.length() : 0; // All other frames are short and rare.
    if (!take(size)) {
      return false;
    }
    if (queue.offer(new Letter(text, size)).isEnqueued()) {
      return true;
    }
    give(size);
    return false;
  }

  /** Closes the connection after the queued frames have been sent. */
  void close() {
    try {
      queue.complete();
    } catch (IllegalStateException _) {
      // Either side may have just closed the connection.
    }
  }

  /** Releases all memory reserved by this connection, which has ended. */
  synchronized void over() {
    over = true;
    room.addAndGet(held);
    held = 0;
  }

  Source<Message, NotUsed> out() {
    return queued.map(this::message);
  }

  /** Reads frames one at a time, each after the previous one has been handled. */
  Sink<Message, CompletionStage<Done>> in(Function<Frame, CompletionStage<Done>> hear) {
    return Flow.of(Message.class)
        .mapAsync(1, this::whole)
        .mapAsync(
            1,
            letter ->
                hear.apply(Json.MAPPER.readValue(letter.text(), Frame.class))
                    .whenComplete((_, _) -> give(letter.held())))
        .toMat(Sink.ignore(), Keep.right());
  }

  private CompletionStage<Letter> whole(Message message) {
    return message
        .asTextMessage()
        .getStreamedText()
        .limitWeighted(longest, part -> (long) part.length())
        .runFold(new StringBuilder(), this::append, system)
        .thenApply(text -> new Letter(text.toString(), counted(text.length())));
  }

  private StringBuilder append(StringBuilder text, String part) {
    if (!take(counted(text.length() + part.length()) - counted(text.length()))) {
      throw new IllegalStateException(
          "Connector messages have reached their memory limit"
              + " (signalbox.http.connectors.frames-limit).");
    }
    return text.append(part);
  }

  private static long counted(int length) {
    return Math.max(0, length - FREE);
  }

  /** Sends a long frame in chunks, and keeps its memory reserved until the last chunk is sent. */
  private Message message(Letter letter) {
    String text = letter.text();
    if (text.length() <= FREE) {
      give(letter.held());
      return TextMessage.create(text);
    }
    return TextMessage.create(
        Source.range(0, (text.length() - 1) / FREE)
            .map(i -> text.substring(i * FREE, Math.min(text.length(), (i + 1) * FREE)))
            .watchTermination((_, done) -> done.whenComplete((_, _) -> give(letter.held()))));
  }

  private synchronized boolean take(long characters) {
    if (over || room.getAndUpdate(it -> it < characters ? it : it - characters) < characters) {
      return false;
    }
    held += characters;
    return true;
  }

  private synchronized void give(long characters) {
    if (!over) {
      held -= characters;
      room.addAndGet(characters);
    }
  }

  private static String text(Frame frame) {
    try {
      return Json.MAPPER.writeValueAsString(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("A connector frame could not be serialized.", e);
    }
  }
}
