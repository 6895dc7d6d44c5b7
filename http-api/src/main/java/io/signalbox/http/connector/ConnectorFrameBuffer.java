package io.signalbox.http.connector;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.common.base.Splitter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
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
final class ConnectorFrameBuffer {
  /** A frame wraps a tool's result, which the connector has read within the usual limits. */
  private static final JsonFactory FRAMES =
      JsonFactory.builder()
          .streamReadConstraints(
              UntrustedJson.limits(
                  UntrustedJson.MAX_DEPTH + 16,
                  2 * UntrustedJson.MAX_TOKENS,
                  StreamReadConstraints.DEFAULT_MAX_STRING_LEN))
          .build();

  /**
   * This much of each inbound message is not charged, so heartbeats and status frames pass even
   * when the capacity is exhausted.
   */
  private static final int UNCHARGED_LENGTH = 64 * 1024;

  private final ActorSystem<?> system;
  private final long maxFrameLength;
  private final AtomicLong sharedCapacity;
  private final BoundedSourceQueue<BufferedFrame> queue;
  private final Source<BufferedFrame, NotUsed> queued;
  private long reserved;
  private boolean closed;

  private record BufferedFrame(String serialize, long reserved) {}

  /**
   * Creates a buffer that queues up to {@code queueSize} outbound frames.
   *
   * @param maxFrameLength the maximum length of an inbound frame, in characters
   * @param sharedCapacity the remaining capacity of all connections, in characters
   */
  ConnectorFrameBuffer(
      ActorSystem<?> system, int queueSize, long maxFrameLength, AtomicLong sharedCapacity) {
    Pair<BoundedSourceQueue<BufferedFrame>, Source<BufferedFrame, NotUsed>> out =
        Source.<BufferedFrame>queue(queueSize).preMaterialize(system);
    this.system = system;
    this.maxFrameLength = maxFrameLength;
    this.sharedCapacity = sharedCapacity;
    this.queue = out.first();
    this.queued = out.second();
  }

  /** Queues a frame for sending. Returns false if the buffer is full. */
  boolean send(ConnectorFrame frame) {
    String text = serialize(frame);
    // All other frames are short and rare.
    long size = frame instanceof ConnectorFrame.Carry ? text.length() : 0;
    if (!tryReserve(size)) {
      return false;
    }
    if (queue.offer(new BufferedFrame(text, size)).isEnqueued()) {
      return true;
    }
    release(size);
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
  synchronized void releaseAll() {
    closed = true;
    sharedCapacity.addAndGet(reserved);
    reserved = 0;
  }

  Source<Message, NotUsed> outbound() {
    return queued.map(this::toMessage);
  }

  /** Reads frames one at a time, each after the previous one has been handled. */
  Sink<Message, CompletionStage<Done>> inbound(
      Function<ConnectorFrame, CompletionStage<Done>> handler) {
    return Flow.of(Message.class)
        .mapAsync(1, this::readMessage)
        .mapAsync(
            1,
            it ->
                handler.apply(parse(it.serialize())).whenComplete((_, _) -> release(it.reserved())))
        .toMat(Sink.ignore(), Keep.right());
  }

  private static ConnectorFrame parse(String text) throws IOException {
    try (JsonParser parser = FRAMES.createParser(text)) {
      return Json.MAPPER.readValue(parser, ConnectorFrame.class);
    }
  }

  private CompletionStage<BufferedFrame> readMessage(Message message) {
    return message
        .asTextMessage()
        .getStreamedText()
        .limitWeighted(maxFrameLength, part -> (long) part.length())
        .runFold(new StringBuilder(), this::append, system)
        .thenApply(text -> new BufferedFrame(text.toString(), chargedLength(text.length())));
  }

  private StringBuilder append(StringBuilder text, String part) {
    if (!tryReserve(chargedLength(text.length() + part.length()) - chargedLength(text.length()))) {
      throw new IllegalStateException(
          "Connector messages have reached their memory limit"
              + " (signalbox.http.connectors.frames-limit).");
    }
    return text.append(part);
  }

  private static long chargedLength(int length) {
    return Math.max(0, length - UNCHARGED_LENGTH);
  }

  /** Sends a long frame in chunks, and keeps its memory reserved until the last chunk is sent. */
  private Message toMessage(BufferedFrame buffered) {
    String text = buffered.serialize();
    if (text.length() <= UNCHARGED_LENGTH) {
      release(buffered.reserved());
      return TextMessage.create(text);
    }
    return TextMessage.create(
        Source.from(Splitter.fixedLength(UNCHARGED_LENGTH).split(text))
            .watchTermination(
                (_, done) -> done.whenComplete((_, _) -> release(buffered.reserved()))));
  }

  private synchronized boolean tryReserve(long characters) {
    if (closed
        || sharedCapacity.getAndUpdate(it -> it < characters ? it : it - characters) < characters) {
      return false;
    }
    reserved += characters;
    return true;
  }

  private synchronized void release(long characters) {
    if (!closed) {
      reserved -= characters;
      sharedCapacity.addAndGet(characters);
    }
  }

  private static String serialize(ConnectorFrame frame) {
    try {
      return Json.MAPPER.writeValueAsString(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("A connector frame could not be serialized.", e);
    }
  }
}
