package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.sse.SseLimitException;
import io.signalbox.protocol.Json;
import java.util.concurrent.Flow;

/**
 * Assembles a streamed response line by line, from the events of OpenAI and Anthropic or the JSON
 * lines of Ollama.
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
      // Any other line comes from a server that sends a complete response instead of a stream.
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
    // Pings and chunks that contain only the role do not count as tokens.
    if (calls || heard.length() > before) {
      lastAt = System.nanoTime();
      speaks = true;
    }
  }

  @Override
  public void onError(Throwable failure) {} // The HTTP client throws the failure.

  @Override
  public void onComplete() {
    try {
      events.finish();
    } catch (JsonProcessingException _) {
      garbled = true;
    }
  }

  /** Returns whether the stream was malformed or ended early. A partial response is unusable. */
  boolean broken() {
    return garbled || (assembler.isIncomplete() && !events.isDone() && error.isEmpty());
  }

  /** Returns whether a token has arrived. */
  boolean speaks() {
    return speaks;
  }

  /** Returns the nanoseconds since the last token, or since the start. */
  long silence() {
    return System.nanoTime() - lastAt;
  }

  /**
   * Returns the response as it would be without streaming, or in the form that {@link Chunks}
   * accepts.
   */
  String joined() {
    ObjectNode whole = assembler.response().setAll(error);
    return whole.isEmpty() ? text.toString().strip() : whole.toString();
  }
}
