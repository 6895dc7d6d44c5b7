package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.sse.SseLimitException;
import io.signalbox.protocol.Json;
import java.util.concurrent.Flow;

/**
 * An answer that was asked for as a stream, line by line: the events of OpenAI and Anthropic, the
 * JSON lines of Ollama.
 */
final class Pieces implements Flow.Subscriber<String> {
  private final Utterance heard;
  private final StringBuilder text = new StringBuilder();
  private final StreamAssembler assembler;
  private final JsonEventReader events;
  private final ObjectNode error = Json.object();
  private boolean garbled;
  private volatile boolean speaks;
  private volatile long lastAt = System.nanoTime();

  Pieces(Utterance heard, StreamAssembler assembler, long maxCharacters) {
    this.heard = heard;
    this.assembler = assembler;
    this.events = new JsonEventReader(maxCharacters, this::take);
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(String line) {
    text.append(line).append('\n');
    boolean jsonLine = line.startsWith("{");
    try {
      if (jsonLine) {
        take(Reply.json(line));
      } else {
        events.readLine(line);
      }
    } catch (JsonProcessingException | SseLimitException _) {
      // else one line of a server that answers whole all the same
      garbled |= !jsonLine;
    }
  }

  private void take(JsonNode chunk) {
    if (!(chunk instanceof ObjectNode piece)) {
      return;
    }
    if (piece.hasNonNull("error")) {
      error.setAll(piece);
      return;
    }
    long before = heard.length();
    boolean calls = assembler.accept(piece, heard);
    // pings, and chunks that only name the role, are no tokens
    if (calls || heard.length() > before) {
      lastAt = System.nanoTime();
      speaks = true;
    }
  }

  @Override
  public void onError(Throwable failure) {} // the client throws it

  @Override
  public void onComplete() {
    try {
      events.finish();
    } catch (JsonProcessingException _) {
      garbled = true;
    }
  }

  /** Whether it stopped before its end: half an answer is none. */
  boolean broken() {
    return garbled || (assembler.isIncomplete() && !events.isDone() && error.isEmpty());
  }

  /** Whether a token has come. */
  boolean speaks() {
    return speaks;
  }

  /** Nanoseconds since the last token, or since the beginning. */
  long silence() {
    return System.nanoTime() - lastAt;
  }

  /** As the answer would have been in one piece, or as {@link Chunks} takes it. */
  String joined() {
    ObjectNode whole = assembler.response().setAll(error);
    return whole.isEmpty() ? text.toString().strip() : whole.toString();
  }
}
