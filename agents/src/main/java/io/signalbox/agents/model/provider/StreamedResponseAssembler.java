package io.signalbox.agents.model.provider;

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
final class StreamedResponseAssembler implements Flow.Subscriber<String> {
  private final StreamedOutput stream;
  private final StringBuilder text = new StringBuilder();
  private final StreamAssembler assembler;
  private final JsonEventReader events;
  private final ObjectNode error = Json.object();
  private boolean malformed;
  private volatile boolean hasTokens;
  private volatile long lastTokenAt = System.nanoTime();

  StreamedResponseAssembler(StreamedOutput stream, StreamAssembler assembler, long maxCharacters) {
    this.stream = stream;
    this.assembler = assembler;
    this.events = new JsonEventReader(maxCharacters, this::addEvent);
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
        addEvent(ProviderResponse.parseJson(line));
      } else {
        events.readLine(line);
      }
    } catch (JsonProcessingException | SseLimitException _) {
      // Any other line comes from a server that sends a complete response instead of a stream.
      malformed |= !jsonLine;
    }
  }

  private void addEvent(JsonNode chunk) {
    if (!(chunk instanceof ObjectNode event)) {
      return;
    }
    if (event.hasNonNull("error")) {
      error.setAll(event);
      return;
    }
    long before = stream.length();
    boolean hasToolCallDelta = assembler.accept(event, stream);
    // Pings and chunks that contain only the role do not count as tokens.
    if (hasToolCallDelta || stream.length() > before) {
      lastTokenAt = System.nanoTime();
      hasTokens = true;
    }
  }

  @Override
  public void onError(Throwable failure) {} // The HTTP client throws the failure.

  @Override
  public void onComplete() {
    try {
      events.finish();
    } catch (JsonProcessingException _) {
      malformed = true;
    }
  }

  /** Returns whether the stream was malformed or ended early. A partial response is unusable. */
  boolean isIncomplete() {
    return malformed || (assembler.isIncomplete() && !events.isDone() && error.isEmpty());
  }

  /** Returns whether a token has arrived. */
  boolean hasTokens() {
    return hasTokens;
  }

  /** Returns the nanoseconds since the last token, or since the start. */
  long nanosSinceLastToken() {
    return System.nanoTime() - lastTokenAt;
  }

  /**
   * Returns the response as it would be without streaming, or in the form that {@link
   * CompletionChunkMerger} accepts.
   */
  String assemble() {
    ObjectNode response = assembler.response().setAll(error);
    return response.isEmpty() ? text.toString().strip() : response.toString();
  }
}
